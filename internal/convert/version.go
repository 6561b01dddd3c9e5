package convert

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func imageTag(image string) string {
	name, _, _ := strings.Cut(image, "@")
	_, tag, _ := strings.Cut(name[strings.LastIndex(name, "/")+1:], ":")
	return tag
}

func versionOf(tag string) *broker.Version {
	tag, _, _ = strings.Cut(tag, "@")
	if version, err := broker.ParseVersion(tag); err == nil {
		return &version
	}
	return nil
}

// chooseVersion sets the version of the new cluster: that of the options, else the old one, else assumed. from is the field that has
// the old version, or that should have it.
func (c *conversion) chooseVersion(old *broker.Version, from *node, assumed string) {
	c.old.version = old
	chosen := cmp.Or(versionOf(c.options.Version), old, versionOf(assumed))
	c.spec.Version = chosen.String()
	if c.can, c.unsupported = broker.CapabilitiesOf(*chosen); c.unsupported != nil {
		nearest := broker.NewestLine
		if tooOld(*chosen) {
			nearest = broker.OldestLine
		}
		c.can, _ = broker.CapabilitiesOf(*versionOf(nearest)) // the rest of the report is still of use
	}
	from = cmp.Or(from, c.implied("version"))
	switch {
	case old != nil && tooOld(*old):
		c.note(Blocker, from, "RabbitMQ %s is not supported: Warren runs %s to %s, and a ClusterSplit reads from %[2]s on. "+
			"Upgrade the old cluster to %[2]s first, and convert again", old, broker.OldestLine, broker.NewestLine)
	case c.unsupported != nil:
		c.note(Blocker, from, "%v; choose one with --rabbitmq-version", c.unsupported)
	case c.options.Version != "" && old != nil && old.Line() != chosen.Line():
		c.note(Changed, from, "the new cluster runs RabbitMQ %s instead of %s: read its release notes, and the findings of the "+
			"ClusterSplit's plan", chosen, old)
	case c.options.Version != "" || old != nil:
		c.carry("spec.version", from)
	case from.key != "":
		c.note(Blocker, from, "the tag has no RabbitMQ version such as 4.1: pass the version that runs with --rabbitmq-version")
	default:
		c.note(Changed, from, "the input has no RabbitMQ version, so %s is assumed: "+
			"pass the one that runs with --rabbitmq-version", assumed)
	}
}

func tooOld(v broker.Version) bool {
	oldest := versionOf(broker.OldestLine)
	return cmp.Or(cmp.Compare(v.Major, oldest.Major), cmp.Compare(v.Minor, oldest.Minor)) < 0
}

// keepImage carries an image that has the layout of the official one, and a tag that stands for the chosen version.
func (c *conversion) keepImage(image string, from ...*node) {
	tagged, chosen := versionOf(imageTag(image)), versionOf(c.spec.Version)
	moving := tagged == nil && officialImage.MatchString(image) && !strings.Contains(image, "@") // such as latest
	if moving || strings.Contains(image, "bitnami") || (tagged != nil && !agree(*tagged, *chosen)) {
		for _, n := range from {
			c.note(Changed, first(n), "the new cluster runs the official image of RabbitMQ %s: set spec.image for your own", chosen)
		}
		return
	}
	c.spec.Image = image
	if tagged != nil && *tagged == *chosen {
		c.spec.Version = "" // so that an upgrade changes one field
	}
	c.carry("spec.image", from...)
}

func agree(a, b broker.Version) bool {
	return a.Line() == b.Line() && (a.Patch < 0 || b.Patch < 0 || a.Patch == b.Patch)
}

var officialImage = regexp.MustCompile(`^(docker\.io/)?(library/)?rabbitmq([:@]|$)`)

func (c *conversion) customImage() bool {
	return c.spec.Image != "" && !officialImage.MatchString(c.spec.Image)
}

var (
	ownPlugins = []string{"rabbitmq_management", "rabbitmq_peer_discovery_k8s", "rabbitmq_prometheus"}
	pluginName = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
)

// plugins carries a list of plugins, or a string with spaces or commas between them.
func (c *conversion) plugins(list *node) {
	if text := list.text(); !c.templated(list) {
		for _, word := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(", \t\r\n", r) }) {
			list.part(cmp.Or(pluginName.FindString(word), "a word"), word)
		}
	} else {
		c.note(NotCarried, list, noHelm)
	}
	for _, n := range list.list() {
		switch name := n.text(); {
		case !pluginName.MatchString(name):
			c.note(NotCarried, n, "it is not the name of a plugin")
		case slices.Contains(ownPlugins, name):
			c.note(Redundant, n, "Warren always enables this plugin")
		case c.can.PluginFault(name) == "":
			c.enable(name)
			c.carry("spec.plugins", n)
		case c.customImage() || len(c.spec.PluginsFrom) > 0:
			c.spec.UncheckedPlugins = appendNew(c.spec.UncheckedPlugins, name)
			c.carry("spec.uncheckedPlugins", n)
		default:
			c.note(NotCarried, n, "the official image of RabbitMQ %s has no plugin %s. %s", c.can.Version, name, noPlugins)
		}
	}
}

func (c *conversion) enable(plugin string) { c.spec.Plugins = appendNew(c.spec.Plugins, plugin) }

func appendNew(list []string, item string) []string {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
