// Package offer compares what a client uses on its present cluster with what the next one offers: logins, TLS and settings. It is pure.
//
// The plan of a split compares the clients that are connected when it is made, and a cutover compares again before it switches them.
package offer

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Offer is what one cluster offers its clients. It has password hashes and values of Secrets, so it is never stored or logged.
type Offer struct {
	Capabilities broker.Capabilities
	Plugins      []string

	// Config has the known settings of rabbitmq.conf by key. If it is Complete, any other key has its default.
	Config   map[string]Setting
	Complete bool
	// Advanced is the text of advanced.config, of which Config has only some settings.
	Advanced string

	// Logins are its internal users; nil if they were not read.
	Logins map[string]broker.Login
	// Administrator is Warren's login on a WorkloadCluster. Its password is empty if it is unknown.
	Administrator broker.User
	// Withheld is a user that the split may not copy from this cluster.
	Withheld string
	// StandIns are the tags that a copied administrator gets on this cluster.
	StandIns []string

	TLS TLS
}

const fieldAdvanced = "advancedConfig"

// Setting is the value of a key.
type Setting struct {
	Value string
	// Secret: it comes from a Secret, so it is neither shown nor copied.
	Secret bool
	// Field of the WorkloadCluster that sets it; "" for config.
	Field string
}

// Of returns what the spec of a WorkloadCluster shows. sources are the objects that it references, and may be empty.
func Of(c *v1alpha1.WorkloadCluster, can broker.Capabilities, sources desired.Sources) *Offer {
	out := &Offer{Capabilities: can, Plugins: c.Spec.AllPlugins(), Config: map[string]Setting{}, Complete: allRead(c, sources),
		Administrator: broker.User{Name: desired.AdminUser}, StandIns: StandIns(c, c.Namespace)}
	if c.Spec.TLS != nil {
		out.TLS = TLS{Enabled: true, Required: c.Spec.TLS.Required}
	}

	// Each of these replaces the ones before it, as on a node.
	for _, line := range slices.Concat(c.Status.KeptConfig, c.Spec.Config) {
		out.set(line.Key, Setting{Value: line.Value})
	}
	if c.Spec.Connections != nil {
		for _, line := range tuning.Decide(c.Spec).Lines {
			out.set(line.Key, Setting{Value: line.Value, Field: "connections"})
		}
	}
	for _, source := range sources.Config {
		lines, _ := desired.SourceLines(c.Spec, can, []desired.Source{source}) // the cluster's status reports the faults
		for _, line := range lines {
			value, _, _ := strings.Cut(line.Value, "#")
			out.set(line.Key, Setting{Value: strings.Trim(value, " \t'"), Secret: source.Secret, Field: "configFrom"})
		}
	}
	out.addAdvanced(c, sources.Advanced)
	return out
}

func allRead(c *v1alpha1.WorkloadCluster, sources desired.Sources) bool {
	referenced := len(c.Spec.ConfigFrom)
	if c.Spec.AdvancedConfigFrom != nil {
		referenced++
	}

	all := slices.Concat(sources.Config, sources.Advanced)
	return len(all) == referenced && !slices.ContainsFunc(all, func(s desired.Source) bool { return !s.Found })
}

func (o *Offer) addAdvanced(c *v1alpha1.WorkloadCluster, sources []desired.Source) {
	referenced, _ := desired.Sources{Advanced: sources}.Read(c.Spec, o.Capabilities)
	o.Advanced = cmp.Or(c.Spec.AdvancedConfig, referenced.Advanced)
	secret := len(sources) > 0 && sources[0].Secret

	for _, setting := range broker.AdvancedLines(o.Advanced) {
		maps.DeleteFunc(o.Config, func(key string, _ Setting) bool { return strings.HasPrefix(key, setting.Key+".") })
		for _, line := range setting.Lines {
			o.set(line.Key, Setting{Value: line.Value, Secret: secret, Field: fieldAdvanced})
		}
	}
}

// keysBelow returns the keys that begin with a prefix, sorted.
func (o *Offer) keysBelow(prefix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(o.Config)), func(key string) bool { return !strings.HasPrefix(key, prefix) })
}

// valuesBelow returns the values of those keys.
func (o *Offer) valuesBelow(prefix string) (values []string) {
	for _, key := range o.keysBelow(prefix) {
		values = append(values, o.Config[key].Value)
	}
	return values
}
