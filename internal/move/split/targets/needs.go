// Package targets decides how the WorkloadClusters of a split follow their templates, and which of their settings the split needs. It is
// pure.
package targets

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// neededKeys make a target accept the declarations and messages that the source has accepted.
var neededKeys = []string{broker.RelaxedRedeclarationKey, broker.PermitKey("transient_nonexcl_queues"), broker.KeyMessageSize}

// RecordNeeds annotates the target of a class with those of its settings that a plan needs. It records only what the cluster has, so it
// restarts no pod, and it drops no earlier need.
func RecordNeeds(c *v1alpha1.WorkloadCluster, class v1alpha1.SplitClass, plan *split.Plan) error {
	needs := desired.NeedsOf(c)
	if c.Annotations[v1alpha1.AnnotationSplitNeeds] == "" && class.Target.Template != nil {
		needs = inherited(c, class.Target.Template)
	}

	var forRelays v1alpha1.WorkloadCluster
	plan.AddPlugins(&forRelays)
	for _, name := range c.Spec.AllPlugins() {
		if slices.Contains(forRelays.Spec.Plugins, name) && !slices.Contains(needs.Plugins, name) {
			needs.Plugins = append(needs.Plugins, name)
		}
	}

	for _, line := range c.Spec.Config {
		recorded := desired.ConfigValue(needs.Config, line.Key) != ""
		if slices.Contains(neededKeys, line.Key) && line.Value != "false" && !recorded {
			needs.Config = append(needs.Config, line)
		}
	}

	if len(needs.Config)+len(needs.Plugins) == 0 && class.Target.Template == nil {
		return nil
	}
	return annotate(c, v1alpha1.AnnotationSplitNeeds, needs)
}

// inherited returns the protocols and settings that a cluster got from the source when it was created. A stored plan does not list them,
// and the source may be gone, so they are those of that kind which the template lacks.
func inherited(c *v1alpha1.WorkloadCluster, template *v1alpha1.ClusterTemplate) (needs desired.Needs) {
	var own v1alpha1.WorkloadClusterSpec
	_ = json.Unmarshal(template.Spec.Raw, &own) // Follow reports an invalid template

	for _, name := range c.Spec.Plugins {
		servesProtocol := len(broker.ProtocolsOf([]string{name})) > 0
		if servesProtocol && !slices.Contains(own.Plugins, name) {
			needs.Plugins = append(needs.Plugins, name)
		}
	}

	for _, line := range c.Spec.Config {
		if offer.Copied(line.Key) && desired.ConfigValue(own.Config, line.Key) == "" {
			needs.Config = append(needs.Config, line)
		}
	}
	return needs
}

// contradicts reports whether a line makes the broker reject something that the wanted value lets it accept.
func contradicts(line v1alpha1.ConfigLine, wanted string) bool {
	if line.Key != broker.KeyMessageSize {
		return wanted == "true" && line.Value == "false"
	}

	size, sizeErr := strconv.ParseInt(line.Value, 10, 64)
	least, leastErr := strconv.ParseInt(wanted, 10, 64)
	return sizeErr == nil && leastErr == nil && size < least
}

// Overridden describes the lines of a cluster that contradict its recorded needs.
func Overridden(c *v1alpha1.WorkloadCluster) (found []string) {
	needs := desired.NeedsOf(c)
	for _, line := range c.Spec.Config {
		if needed := desired.ConfigValue(needs.Config, line.Key); contradicts(line, needed) {
			found = append(found, fmt.Sprintf("WorkloadCluster %s sets %s = %s instead of %s", c.Name, line.Key, line.Value, needed))
		}
	}
	return found
}

func annotate[T desired.Needs | applied](c *v1alpha1.WorkloadCluster, key string, value T) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode annotation %s: %w", key, err)
	}

	metav1.SetMetaDataAnnotation(&c.ObjectMeta, key, string(text))
	return nil
}
