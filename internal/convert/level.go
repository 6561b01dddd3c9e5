package convert

import (
	"fmt"
	"slices"
	"strings"
)

// TopLevel is the Options.ValuesKey of values that belong to the RabbitMQ chart itself.
const TopLevel = "."

var (
	// brokerKeys are values of a RabbitMQ chart that the chart of an application does not have.
	brokerKeys = []string{"clustering", "extraPlugins", "communityPlugins", "memoryHighWatermark", "loadDefinition", "extraConfiguration",
		"advancedConfiguration", "ulimitNofiles", "onlineSchedulers", "auth.erlangCookie", "auth.existingErlangSecret",
		"auth.existingPasswordSecret", "auth.securePassword", "peerDiscoveryK8sPlugin", "managementPlugin", "additionalPlugins",
		"installPlugins", "queueBalancing", "config.memoryHighWatermark", "config.extraConfiguration", "config.advancedConfiguration"}
	// commonKeys are values that a RabbitMQ chart and a parent chart may both have.
	commonKeys = []string{"replicaCount", "auth", "persistence", "resources", "resourcesPreset", "image", "service", "fullnameOverride",
		"nameOverride", "metrics", "ingress", "nodeSelector", "affinity", "tolerations"}
)

func hasAny(values *node, keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return values.get(key) != nil })
}

func ofBroker(values *node) bool {
	return hasAny(values, brokerKeys...) || strings.HasSuffix(values.get("image.repository").text(), "rabbitmq")
}

// subchart is the map that may hold the values of RabbitMQ as a dependency: the one named rabbitmq, or else the only one that has such
// values under an alias.
func subchart(root *node) *node {
	if nested := root.get("rabbitmq"); len(nested.entries()) > 0 {
		return nested
	}
	aliases := slices.DeleteFunc(root.entries(), func(n *node) bool { return n.key == "config" || !ofBroker(n) })
	if len(aliases) != 1 || ofBroker(root) {
		return nil
	}
	return aliases[0]
}

// chartLevel finds the values of the RabbitMQ chart. If both levels may have them, it guesses, and returns the lower one as doubtful.
func chartLevel(root *node, key string) (values, doubtful *node, err error) {
	nested := subchart(root)
	top := ofBroker(root)
	switch {
	case key != "" && key != TopLevel:
		if values = root.get(key); values == nil || values.fields == nil {
			return nil, nil, fmt.Errorf("--values-key: %s has no map of values at %q", root.source, key)
		}
		return values, nil, nil
	case key == TopLevel || nested == nil:
		return root, nil, nil
	case !top && (!hasAny(root, commonKeys...) || hasAny(nested, "enabled") || root.get("image.repository").set()):
		return nested, nil, nil
	case !hasAny(nested, commonKeys...) && (top || !ofBroker(nested)):
		return root, nil, nil
	case top:
		return root, nested, nil
	}
	return nested, nested, nil
}

// otherLevel accounts for the values that the RabbitMQ chart does not read.
func (c *conversion) otherLevel(root, values, doubtful *node) {
	if doubtful != nil {
		c.remark(Blocker, "values", "both the top level and the key %[1]s have values of the chart, which reads only one of them: pass "+
			"--values-key %[1]s if RabbitMQ is a dependency of another chart, and --values-key %[2]s if it is not", doubtful.key, TopLevel)
	}
	for _, level := range []*node{values, values.get("rabbitmq")} {
		if level != root && !hasAny(values, "auth") && hasAny(level, "username", "password", "existingPasswordSecret") {
			c.remark(Blocker, level.path, "it has a login in the layout of chart 6, which later charts ignore: move it below auth if the "+
				"cluster runs with it, or else remove it, and convert again")
		}
	}
	c.note(NotCarried, first(values.get("rabbitmq")), "the chart does not read this key, so the old cluster ran without these values: "+
		"move those that you want up one level, and convert again")
	if values == root {
		return
	}
	for _, other := range root.entries() {
		if other.key != "global" && !other.has(func(n *node) bool { return n == values }) {
			c.note(NotCarried, other, "it is not a value of the RabbitMQ chart")
		}
	}
	c.note(Redundant, values.get("enabled"), "it is a switch of the parent chart")
}
