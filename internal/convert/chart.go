package convert

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// chartKeys are values that only one of the charts has.
var chartKeys = map[Chart][]string{
	Bitnami: {"clustering", "extraPlugins", "plugins", "communityPlugins", "extraConfiguration", "configuration", "advancedConfiguration",
		"memoryHighWatermark", "loadDefinition", "resourcesPreset", "volumePermissions", "podAntiAffinityPreset", "nodeAffinityPreset",
		"networkPolicy", "ldap", "extraSecrets", "extraDeploy", "sidecars", "initContainers", "ulimitNofiles", "containerPorts",
		"extraEnvVarsSecret", "extraEnvVarsCM", "onlineSchedulers", "maxAvailableSchedulers", "auth.tls", "auth.existingPasswordSecret",
		"auth.existingErlangSecret", "auth.securePassword", "service.ports", "service.nodePorts", "global.security", "global.storageClass",
		"global.defaultStorageClass", "image.pullPolicy", "image.pullSecrets", "ingress.hostname", "metrics.prometheusRule"},
	CloudPirates: {"config", "peerDiscoveryK8sPlugin", "managementPlugin", "additionalPlugins", "installPlugins", "queueBalancing",
		"definitions", "customScripts", "extraObjects", "gatewayAPI", "initContainer", "auth.enabled", "auth.existingSecret",
		"auth.existingPasswordKey", "service.amqpPort", "service.managementPort", "image.imagePullPolicy", "ingress.className"},
}

// DetectChart tells the chart of values in JSON by the keys that only it has; "" if that is not clear.
func DetectChart(values []byte) Chart {
	root, _ := parse("", values) // what is not a map has no keys
	return detectChart(root)
}

func detectChart(values *node) Chart {
	count := func(chart Chart) int {
		return len(slices.DeleteFunc(slices.Clone(chartKeys[chart]), func(key string) bool { return values.get(key) == nil }))
	}
	switch bitnami, pirates := count(Bitnami), count(CloudPirates); {
	case bitnami > pirates, strings.Contains(values.get("image.repository").text(), "bitnami"):
		return Bitnami
	case pirates > bitnami:
		return CloudPirates
	}
	return ""
}

// fromChart reads the values of a chart, or those of a dependency in a parent chart.
func fromChart(root *node, options Options, known passwords) (*conversion, error) {
	values, doubtful, err := chartLevel(root, options.ValuesKey)
	if err != nil {
		return nil, err
	}
	chart := cmp.Or(options.Chart, detectChart(values), detectChart(doubtful))
	if chart == "" {
		return nil, fmt.Errorf("%s has no value that identifies the chart: if it has chart values, pass --chart %s or --chart %s",
			root.source, Bitnami, CloudPirates)
	}
	name, release := cmp.Or(values.get("nameOverride").text(), "rabbitmq"), cmp.Or(options.Release, "rabbitmq")
	service := release
	if !strings.Contains(release, name) {
		service += "-" + name
	}
	service = cmp.Or(values.get("fullnameOverride").text(), service)
	service = strings.TrimSuffix(service[:min(len(service), 63)], "-")
	c := newConversion(root.source, service, values.get("namespaceOverride").text(), options, known)
	c.helm, c.roots = true, []*node{root}
	c.old.selector = map[string]string{labelName: name, labelInstance: release}
	c.old.labels, c.old.objects = c.old.selector, chartObjects(values, service, release)
	c.carry("the address of the old cluster", values.get("nameOverride"), values.get("fullnameOverride"), values.get("namespaceOverride"))
	if options.Release == "" && !values.get("fullnameOverride").set() {
		c.remark(Action, "release", "the old Service and Secret are assumed to be named %s: if not, pass --release", service)
	}
	c.otherLevel(root, values, doubtful)
	c.commonValues(values, root.get("global"))
	if chart == Bitnami {
		c.bitnami(values, root.get("global"))
	} else {
		c.cloudPirates(values, root.get("global"))
	}
	return c, nil
}

// commonValues are those that both charts have.
func (c *conversion) commonValues(v, global *node) {
	c.replicas(v.get("replicaCount"))
	c.metadata(v.get("commonLabels"), v.get("commonAnnotations"))
	c.podMetadata(v.get("commonLabels"), nil)
	c.podMetadata(v.get("podLabels"), v.get("podAnnotations"))
	c.pullSecrets(global.get("imagePullSecrets"))
	c.serviceMetadata(v.get("service"))
	c.service(v.get("service"))
	c.placement(v)
	c.tolerations(v.get("tolerations"))
	c.affinity(func(key string) *node { return v.get("affinity." + key) })
	c.volumes(v.get("extraVolumes"))
	c.rabbitMounts(v.get("extraVolumeMounts"))
	c.readEnv(v.get("extraEnvVars"))
	c.pluginDirectories()
	c.chartUser(v, global)
	c.note(Redundant, v.get("metrics.enabled"), "Warren always serves Prometheus metrics, on port 15692; "+
		"spec.network.policy.monitoring admits scrapers of other namespaces")
	for _, path := range []string{"ingress", "gatewayAPI.httpRoute", "diagnosticMode", "volumePermissions", "serviceBindings",
		"persistentVolumeClaimRetentionPolicy", "metrics.prometheusRule"} {
		c.enabled(v.get(path), false)
	}
	for _, key := range []string{"affinity", "nodeSelector", "podLabels", "podAnnotations", "topologySpreadConstraints", "extraVolumes",
		"extraVolumeMounts", "extraEnvVars", "sidecars", "initContainers"} {
		if c.templated(v.get(key)) {
			c.note(NotCarried, v.get(key), noHelm)
		}
	}
}

// enabled reports whether a block of values is switched on, and accounts for the whole block if it is not.
func (c *conversion) enabled(block *node, byDefault bool) bool {
	on := block.get("enabled").on(byDefault)
	if !on {
		c.note(Redundant, block, "it is not enabled")
	}
	return on
}

func (c *conversion) chartStorage(persistence, class *node) {
	if on := persistence.get("enabled"); !on.on(true) {
		c.ephemeral(on)
		return
	}
	c.carry("spec.storage", persistence.get("enabled"))
	c.storage(persistence.get("size"), class, "8Gi")
}

func (c *conversion) chartWatermark(block *node) {
	if c.enabled(block, false) {
		c.settingOr("vm_memory_high_watermark."+cmp.Or(block.get("type").text(), "relative"), block.get("value"), "0.4")
		c.carry("spec.memory.highWatermark", block.get("enabled"), block.get("type"))
	}
}

// chartLogin finds the default user: its name is in the values, and its password in a Secret.
func (c *conversion) chartLogin(auth *node, defaultUser string, secret, key *node, defaultKey string) {
	user := auth.get("username")
	c.old.user = origin{literal: defaultUser, known: defaultUser}
	if user.set() {
		c.old.user = c.username(user.text(), user)
	}
	c.old.password = fromSecret(c.old.service, defaultKey)
	switch {
	case c.templated(secret):
		c.old.password = origin{}
	case secret.set():
		c.old.password = fromSecret(secret.text(), cmp.Or(key.text(), defaultKey))
	}
	c.carry("spec.admin.secretRef", user, auth.get("password"), secret, key)
}

// oldPort reads a port of the old Service, which the ClusterSplit connects to.
func (c *conversion) oldPort(into *string, n *node) {
	switch port := c.integer(n, "the address of the old cluster"); {
	case port == nil:
	case fmt.Sprint(*port) != *into:
		c.movePort(n.text(), portNumber(&node{value: *into}))
		*into = fmt.Sprint(*port)
		c.note(Changed, n, ownPorts)
	}
}
