package convert

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const repeatsWarren = "Warren sets the same"

// maxLines is twice what spec.config holds. It bounds the work, since each line is checked against the others.
const maxLines = 512

// applyLines gives each line of rabbitmq.conf its place: a field of its own, spec.config, or a Secret.
func (c *conversion) applyLines() {
	c.dropOverridden()
	if len(c.lines) > maxLines {
		for _, l := range c.lines[maxLines:] {
			c.note(Blocker, l.from, "the configuration has more than %d settings", maxLines)
		}
		c.lines = c.lines[:maxLines]
	}
	c.renameKeys()
	c.anonymousMQTT()
	c.applyLogin()
	c.applyTLS()
	c.applyDefinitions()
	c.applyWatermark()
	c.applyDiskLimit()
	c.applyPartitions()
	for _, l := range c.lines {
		if l.key == "management.path_prefix" {
			c.old.pathPrefix = l.plain()
		}
		c.applyLine(l)
	}
	c.checkPairs()
	c.checkLogins()
}

var (
	formationKey = regexp.MustCompile(`^(cluster_formation|autocluster|cluster_nodes)\.`)
	portKey      = regexp.MustCompile(`^listeners\.|^(management|prometheus)\.(tcp|ssl|listener)\.port$`)
	// fileKey has a path as its value.
	fileKey   = regexp.MustCompile(`(file|[._]dir|\.directory|\.crl_sources\..*\.path|\.signing_keys\.[^.]+)$`)
	secretKey = regexp.MustCompile(`^[\w.-]+$`)
)

func (c *conversion) applyLine(l line) {
	switch {
	case desired.Repeats(c.cluster, l.key, l.plain()) || c.can.LeaderLocatorConfig == (broker.ConfigLine{Key: l.key, Value: l.plain()}):
		c.note(Redundant, l.from, repeatsWarren)
	case l.key == "cluster_name":
		c.note(Changed, l.from, "the cluster is named %s, after the WorkloadCluster", c.cluster.Name)
	case formationKey.MatchString(l.key):
		c.note(NotCarried, l.from, "Warren forms the cluster and names its nodes")
	case c.missingVariable(l):
		c.note(NotCarried, l.from, "it refers to a variable that the new pods do not have, and a node would not start with it: "+
			"add the variable to spec.env, and the line to spec.config")
	case c.applyListener(l):
	case fileKey.MatchString(l.key) && strings.HasPrefix(l.plain(), "/") && c.mountOf(l.plain()) == nil:
		c.note(NotCarried, l.from, "the new pods do not have this path: mount it with spec.pod.volumes and spec.pod.volumeMounts, "+
			"and add the line to spec.config")
	default:
		c.keepLine(l)
	}
}

// keepLine carries a line that Warren's own validation accepts.
func (c *conversion) keepLine(l line) {
	c.enableOwner(l)
	unchecked := len(c.spec.UncheckedPlugins) > 0 && !broker.IsConfigKey(l.key)
	if fault := c.lineFault(l, unchecked); fault != "" {
		c.note(NotCarried, l.from, "%s", fault)
		return
	}
	if unchecked {
		c.note(Action, l.from, "RabbitMQ does not have this key, so it is marked as unchecked: a node starts with it only if one of "+
			"spec.uncheckedPlugins defines it")
	}
	if !c.passwords.secretLine(l.key, l.plain()) && c.can.ConfigFault(l.key, nil, true) == "" {
		c.spec.Config = append(c.spec.Config, v1alpha1.ConfigLine{Key: l.key, Value: l.value, Unchecked: unchecked})
		c.note(Carried, l.from, "spec.config")
		return
	}
	entry, from := l.key, valueOf(l.from)
	if !secretKey.MatchString(entry) {
		entry, from = fmt.Sprintf("%d.conf", len(c.sourced.Lines)+1), origin{manual: "the whole line " + l.from.path}
	}
	name := c.store("settings", entry, from)
	if len(c.sourced.Lines) == 0 {
		c.spec.ConfigFrom = append(c.spec.ConfigFrom, v1alpha1.ConfigSource{SecretRef: &v1alpha1.LocalReference{Name: name}})
	}
	source := &c.spec.ConfigFrom[len(c.spec.ConfigFrom)-1]
	source.Unchecked = source.Unchecked || unchecked
	c.sourced.Lines = append(c.sourced.Lines, broker.ConfigLine{Key: l.key, Value: l.value})
	c.note(Carried, l.from, "spec.configFrom, in Secret %s", name)
}

// lineFault is why Warren would reject the line, wherever it stands. It quotes no value.
func (c *conversion) lineFault(l line, unchecked bool) string {
	probe := c.cluster.DeepCopy()
	probe.Spec.Config, probe.Spec.ConfigFrom = nil, []v1alpha1.ConfigSource{{Unchecked: unchecked}}
	source := desired.Source{Secret: true, Data: map[string]string{l.key: l.value}}
	lines, faults := desired.SourceLines(probe.Spec, c.can, []desired.Source{source})
	if len(faults) > 0 {
		return strings.TrimPrefix(faults[0], "configFrom: "+source.String()+": ")
	}
	for _, fault := range desired.LockoutFaults(probe, desired.Sourced{Lines: lines}) {
		if strings.HasPrefix(fault, l.key+" ") {
			return fault
		}
	}
	return ""
}

// enableOwner enables the plugin that a line belongs to or names for logins: a rabbitmq.conf has no list of plugins, and charts enable
// some by default.
func (c *conversion) enableOwner(l line) {
	prefix, _, _ := strings.Cut(l.key, ".")
	owner := "rabbitmq_" + strings.Replace(prefix, "auth_", "auth_backend_", 1)
	if c.lineFault(l, false) != "" && c.can.SecretConfigFault(l.key, append(c.spec.AllPlugins(), owner), false) == "" {
		c.enableFor(l.key, owner)
	}
	c.enableFor(l.key, loginPlugin(l.key, l.plain()))
}

func (c *conversion) enableFor(key, plugin string) {
	if c.can.PluginFault(plugin) == "" && !slices.Contains(slices.Concat(ownPlugins, c.spec.Plugins), plugin) {
		c.enable(plugin)
		c.remark(Changed, "plugin "+plugin, "added to spec.plugins, because %s needs it", key)
	}
}

func (c *conversion) applyPartitions() {
	const key = "cluster_partition_handling"
	l := c.takeLine(key)
	if l.from == nil {
		l = line{key, c.old.partitions, c.implied("partition handling")}
	}
	switch {
	case l.value == "":
	case !c.can.PartitionHandling:
		c.note(Redundant, l.from, "it has no effect in RabbitMQ %s", c.can.Version)
	case desired.Repeats(c.cluster, key, l.plain()):
		c.note(Redundant, l.from, repeatsWarren)
	case c.spec.Nodes() == 1:
		c.note(Redundant, l.from, "it has no effect on one node")
	default:
		c.note(Changed, l.from, "Warren uses autoheal for two nodes and pause_minority otherwise")
	}
}

var (
	erlangComment = regexp.MustCompile(`(?m)[ \t]*%.*$`)
	erlangText    = regexp.MustCompile(`["'$]|<<|\[\s*\d+\s*,\s*\d+\s*,`)
)

// advancedConfig is printed only if it has nothing but atoms and numbers: any string may be a password, whatever its key.
func (c *conversion) advancedConfig(n *node) {
	text := strings.TrimSpace(erlangComment.ReplaceAllString(n.text(), ""))
	switch {
	case text == "":
		return
	case c.templated(n):
		c.unread(n, noHelm)
		return
	case erlangText.MatchString(text) || secretWord.MatchString(text) || c.passwords.in(text):
		c.spec.AdvancedConfigFrom = secretSource(c.store("advanced", "advanced.config", valueOf(n)))
		c.sourced.Advanced = n.text()
		c.carry("spec.advancedConfigFrom", n)
		for _, fault := range c.can.SecretAdvancedFaults(n.text()) {
			c.note(Blocker, n, "%s", fault)
		}
	default:
		c.spec.AdvancedConfig = text + "\n"
		c.carry("spec.advancedConfig", n)
	}
}

func secretSource(name string) *v1alpha1.Source {
	return &v1alpha1.Source{SecretRef: &v1alpha1.LocalReference{Name: name}}
}
