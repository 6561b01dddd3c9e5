package advise

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	// maxDocuments bounds the objects in one remedy, and maxMigrated the queues in one QueueMigration.
	maxDocuments = 10
	maxMigrated  = 500
	// maxName is the limit of AMQP names.
	maxName = 255
)

// patch is a remedy that changes the spec of the WorkloadCluster. Other clusters get the text only.
func (c *check) patch(spec, text string) Remedy {
	if c.target.Cluster == "" {
		return Remedy{Text: text}
	}
	patch := `{"spec":` + spec + `}`
	command := []string{"kubectl", "patch", "workloadcluster", c.target.Cluster}
	if c.target.Namespace != "" {
		command = append(command, "-n", c.target.Namespace)
	}
	return Remedy{Text: text + " For this WorkloadCluster, apply the patch.", Patch: patch,
		Command: shell.Command(append(command, "--type", "merge", "-p", patch)...)}
}

// rollingPatch is a patch that changes the pods.
func (c *check) rollingPatch(spec, text string) Remedy {
	remedy := c.patch(spec, text)
	if remedy.Patch != "" {
		remedy.Text += " It restarts the nodes one at a time; a queue without replicas is unavailable while its node restarts."
	}
	return remedy
}

// largerLimit is a patch of one resource limit.
func (c *check) largerLimit(resource, limit, text string) Remedy {
	remedy := c.rollingPatch(fmt.Sprintf(`{"resources":{"limits":{%q:%q}}}`, resource, limit), text)
	if remedy.Patch != "" {
		remedy.Text += " Check first that the larger pods fit on your Kubernetes nodes: requests default to the limits."
	}
	return remedy
}

func (c *check) source() v1alpha1.SplitSource {
	if c.target.Cluster != "" {
		return v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: c.target.Cluster}}
	}
	return v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: c.target.Secret}}
}

// document renders one object, named after the rule and its spec. It is empty if the spec has characters that a terminal would
// interpret or hide.
func document[Spec any](c *check, kind string, spec Spec) string {
	type metadata struct {
		Name      string `json:"name"`
		Namespace string `json:"namespace,omitempty"`
	}
	body, err := json.Marshal(spec)
	if err != nil || !printable(string(body)) {
		return ""
	}
	text, err := yaml.Marshal(struct {
		APIVersion string          `json:"apiVersion"`
		Kind       string          `json:"kind"`
		Metadata   metadata        `json:"metadata"`
		Spec       json.RawMessage `json:"spec"`
	}{v1alpha1.GroupVersion.String(), kind, metadata{c.rule.name + "-" + digest(string(body)), c.target.Namespace}, body})
	if err != nil || !printable(strings.ReplaceAll(string(text), "\n", "")) {
		return ""
	}
	return string(text)
}

func digest(text string) string { return fmt.Sprintf("%.4x", sha256.Sum256([]byte(text))) }

func printable(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) || r == unicode.ReplacementChar })
}

// manifest collects the documents of a remedy, and counts the queues that they cover.
type manifest struct {
	documents []string
	covered   int
}

func (m *manifest) full() bool { return len(m.documents) == maxDocuments }

func (m *manifest) add(document string, queues int) {
	if document != "" {
		m.documents, m.covered = append(m.documents, document), m.covered+queues
	}
}

func (m *manifest) remedy(text string, queues int) Remedy {
	if m.covered > 0 && m.covered < queues {
		text += fmt.Sprintf(" The manifest covers %d of %d queues.", m.covered, queues)
	}
	return Remedy{Text: text, Manifest: strings.Join(m.documents, "---\n")}
}

// groups splits a list by a key, the largest group first.
func groups[T any](list []T, keyOf func(T) string) (out [][]T) {
	position := map[string]int{}
	for _, item := range list {
		i, known := position[keyOf(item)]
		if !known {
			i, position[keyOf(item)], out = len(out), len(out), append(out, nil)
		}
		out[i] = append(out[i], item)
	}
	slices.SortStableFunc(out, func(a, b []T) int { return len(b) - len(a) })
	return out
}

// edit changes a QueuePolicy, and the keys that it inherits from the policy which it overrides.
type edit func(spec *v1alpha1.QueuePolicySpec, definition map[string]any)

// change is an edit for one queue. Changes with the same variant have the same edit.
type change struct {
	queue   *queue
	variant string
	edit    edit
}

// override renders QueuePolicies that name the queues exactly. A wider pattern could change the dead-letter routing of other queues.
func (c *check) override(changes []change, text string) Remedy {
	var m manifest
	for _, group := range groups(changes, func(ch change) string { return ch.queue.policyKey() + ch.variant }) {
		var queues []*queue
		for _, ch := range group {
			queues = append(queues, ch.queue)
		}
		c.overrideByName(&m, queues, group[0].edit)
	}
	return m.remedy(text, len(changes))
}

func (q *queue) policyKey() string { return q.VHost + "\x00" + q.Policy + "\x00" }

// overrideByName takes queues that have the same policy.
func (c *check) overrideByName(m *manifest, queues []*queue, edit edit) {
	var names []string
	for _, q := range queues {
		if printable(q.Name) {
			names = append(names, q.Name)
		}
	}
	for _, pattern := range topology.ExactPatterns(names) {
		if covered, _ := topology.ExactNames(pattern); !m.full() {
			m.add(c.queuePolicy(queues[0], pattern, edit), len(covered))
		}
	}
}

// queuePolicy overrides the policy that applies to q. RabbitMQ never merges policies, so it repeats that policy's keys.
// It is empty if the operator would reject it.
func (c *check) queuePolicy(q *queue, pattern string, edit edit) string {
	base := valueOf(c.policies[key{q.VHost, q.Policy}])
	if base.Name != q.Policy || base.Priority >= math.MaxInt32-1 || base.Priority < math.MinInt32 {
		return ""
	}
	source := c.source()
	spec := v1alpha1.QueuePolicySpec{
		ClusterRef: source.ClusterRef, ConnectionSecretRef: source.ConnectionSecretRef, VHost: q.VHost, Pattern: pattern,
		Priority: int32(base.Priority + 1), Replication: v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationNone},
	}
	definition := map[string]any{}
	maps.Copy(definition, base.Definition)
	maps.DeleteFunc(definition, func(key string, _ any) bool { return !c.Capabilities.KnowsPolicyKey(key) })
	edit(&spec, definition)
	spec.AcceptMirrorAll = definition["ha-mode"] == "all" || definition["ha-mode"] == "nodes"
	if raw, err := json.Marshal(definition); err == nil && len(definition) > 0 {
		spec.Definition = &runtime.RawExtension{Raw: raw}
	}
	_, err := policy.Render(&v1alpha1.QueuePolicy{Spec: spec}, c.Capabilities)
	if err != nil || pattern == "" || len(pattern) > topology.MaxPattern || len(valueOf(spec.DeadLetter).Queue) > maxName {
		return ""
	}
	return document(c, "QueuePolicy", spec)
}

// nextPriorityTaken reports whether a policy one priority above base applies to a queue that base matches.
func (c *check) nextPriorityTaken(base *broker.Policy) bool {
	matcher := topology.NewMatcher(base.Pattern)
	return slices.ContainsFunc(c.queues, func(q *queue) bool {
		applied := c.policies[key{q.VHost, q.Policy}]
		if q.VHost != base.VHost || applied == nil || applied.Priority != base.Priority+1 {
			return false
		}
		matches, known := matcher.Match(q.Name)
		return matches || !known
	})
}

// mirrorTwice overrides each policy with ha-mode: all, for its whole pattern unless that would conflict with another policy.
func (c *check) mirrorTwice(queues []*queue) Remedy {
	twice := func(spec *v1alpha1.QueuePolicySpec, definition map[string]any) {
		delete(definition, "ha-mode")
		delete(definition, "ha-sync-mode")
		spec.Replication.Mode = v1alpha1.HATwo
		spec.QuorumDecision = &v1alpha1.QuorumDecision{By: c.After.Totals.At.UTC().AddDate(1, 0, 0).Format(time.DateOnly)}
		spec.Rollout = &v1alpha1.RolloutSpec{BatchSize: 20}
	}
	var m manifest
	for _, group := range groups(queues, (*queue).policyKey) {
		switch base := c.policies[key{group[0].VHost, group[0].Policy}]; {
		case base == nil || base.Definition["ha-mode"] != "all" || m.full(): // an operator policy can set ha-mode too
		case c.nextPriorityTaken(base):
			c.overrideByName(&m, group, twice)
		default:
			m.add(c.queuePolicy(group[0], cmp.Or(base.Pattern, ".*"), twice), len(group))
		}
	}
	return m.remedy("Keep two copies (ha-mode: exactly, ha-params: 2), or three for queues that must survive two failures. "+
		"When the rollout is complete, remove the ha-* keys from the previous policy, or delete it if nothing else uses it.", len(queues))
}

// toQuorum converts queues in place, with one QueueMigration for each vhost.
func (c *check) toQuorum(queues []*queue) Remedy {
	var m manifest
	for _, group := range groups(queues, func(q *queue) string { return q.VHost }) {
		spec := v1alpha1.QueueMigrationSpec{Source: c.source(), VHost: group[0].VHost, Strategy: v1alpha1.StrategyShovel}
		for _, q := range group {
			if q.permanent() && q.Arguments["x-max-priority"] == nil && printable(q.Name) && len(spec.Queues) < maxMigrated {
				spec.Queues = append(spec.Queues, v1alpha1.MigratedQueue{Name: q.Name, Type: v1alpha1.SplitToQuorum})
			}
		}
		if len(spec.Queues) > 0 && !m.full() {
			m.add(document(c, "QueueMigration", spec), len(spec.Queues))
		}
	}
	return m.remedy("Convert the queues to quorum queues; priority, transient and auto-delete queues cannot be converted. "+
		"A QueueMigration needs the shovel plugins, closes all connections of the vhost's users, "+
		"and waits for spec.approved: true."+c.beforeQuorumQueues()+" It is blocked while RabbitMQ would reject clients that declare "+
		"a quorum queue without a type: "+c.Capabilities.RedeclarationAdvice()+"; or set spec.clientsDeclareQuorum: true if no application does.",
		len(queues))
}

// simpleLabel matches the prefixes that can name a class and its WorkloadCluster as they are.
var simpleLabel = regexp.MustCompile(`^[a-z][a-z0-9]{0,29}$`)

// split moves each class to a new cluster, and leaves all other queues on the source.
func (c *check) split(classes []class) Remedy {
	// More nodes would add no copy to the classic queues of a single node, and old releases would drop their messages during a restart.
	replicas := 3
	if len(c.After.Nodes) == 1 {
		replicas = 1
	}
	template := fmt.Sprintf(`{"replicas":%d,"version":%q}`, replicas, c.Capabilities.Version.Line())
	spec := v1alpha1.ClusterSplitSpec{Source: c.source(), UnassignedQueues: v1alpha1.UnassignedLeave}
	for _, one := range classes {
		name := one.name
		if !simpleLabel.MatchString(name) || name == "old" || name == c.target.Cluster {
			name = "class-" + digest(one.name)
		}
		spec.Classes = append(spec.Classes, v1alpha1.SplitClass{
			Name: name, Queues: []string{"^" + regexp.QuoteMeta(one.name) + "([" + classSeparators + "]|$)"},
			QueueType: v1alpha1.SplitToClassic, PeakRate: new(int64(one.peak)),
			Target: v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: []byte(template)}}},
		})
	}
	return Remedy{
		Text: "Move the bursty queues to a cluster of their own. Size the template first. " +
			"A ClusterSplit only plans until you set approvedPlan." + c.beforeRelays(classes),
		Manifest: document(c, "ClusterSplit", spec),
	}
}

// beforeRelays names the step without which the plan of a split would be blocked.
func (c *check) beforeRelays(classes []class) string {
	dropsLinkedMessages := func(q *queue) bool {
		moves := slices.ContainsFunc(classes, func(one class) bool { return one.name == ClassOf(q.Name) })
		return moves && q.permanent() && q.Type == broker.Classic && !q.mirrored()
	}
	if c.Capabilities.HidesBindings && len(c.After.Nodes) > 1 && slices.ContainsFunc(c.queues, dropsLinkedMessages) {
		return " First mirror these queues or upgrade RabbitMQ: this release drops messages for an unmirrored queue while its node is down."
	}
	return ""
}
