package convert

import (
	"cmp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// fromOperator reads a RabbitmqCluster of the RabbitMQ Cluster Operator.
func fromOperator(root *node, options Options, known passwords) *conversion {
	name := root.get("metadata.name").text()
	c := newConversion(root.source, name, root.get("metadata.namespace").text(), options, known)
	c.roots = []*node{root}
	c.old.selector = map[string]string{labelName: name}
	c.old.labels = map[string]string{labelName: name, labelComponent: "rabbitmq", "app.kubernetes.io/part-of": "rabbitmq"}
	c.old.objects = []string{name + "-default-user", name + "-erlang-cookie", name + "-server-conf", name + "-plugins-conf"}
	c.old.partitions, c.old.diskLimit, c.old.headroom = "pause_minority", "2G", true
	c.startAdoption(root)
	c.identity(root, "the WorkloadCluster "+c.cluster.Name)
	c.allowedNamespaces(root.get("metadata.annotations").field(allowedNamespacesKey))
	c.metadata(root.get("metadata.labels"), root.get("metadata.annotations"))

	spec := root.get("spec")
	set := spec.get("override.statefulSet.spec")
	pod := set.get("template.spec")
	rabbit, sidecars := named(pod.get("containers"), "rabbitmq")
	c.operatorImage(c.winner(rabbit.get("image"), spec.get("image")), root.get("metadata.annotations").field("rabbitmq.com/version"))
	c.replicas(c.winner(set.get("replicas"), spec.get("replicas")))
	c.operatorResources(spec.get("resources"), rabbit.get("resources"))
	c.operatorStorage(spec.get("persistence"), set.get("volumeClaimTemplates"))
	c.gracePeriod(c.winner(pod.get("terminationGracePeriodSeconds"), spec.get("terminationGracePeriodSeconds")))
	c.pullSecrets(spec.get("imagePullSecrets"))
	c.pullSecrets(pod.get("imagePullSecrets"))

	c.serviceMetadata(spec.get("service"))
	c.serviceMetadata(spec.get("override.service.metadata"))
	c.service(spec.get("service"), spec.get("override.service.spec"))
	c.ports, c.containerPorts = spec.get("override.service.spec.ports").list(), rabbit.get("ports").list()

	c.podMetadata(set.get("template.metadata.labels"), set.get("template.metadata.annotations"))
	c.placement(pod)
	if s := &c.spec.Scheduling; len(s.SpreadAcross) > 0 { // the operator merges them with its own
		s.SpreadAcross = appendNew(s.SpreadAcross, corev1.LabelTopologyZone)
	}
	c.tolerations(c.winner(pod.get("tolerations"), spec.get("tolerations")))
	c.affinity(func(key string) *node { return c.winner(pod.get("affinity."+key), spec.get("affinity."+key)) })

	c.volumes(pod.get("volumes"))
	c.rabbitMounts(rabbit.get("volumeMounts"))
	setup, initContainers := named(pod.get("initContainers"), "setup-container")
	c.operatorUser(pod, rabbit, setup)
	c.spec.Pod.InitContainers = c.containers(initContainers, "spec.pod.initContainers")
	c.spec.Pod.Containers = c.containers(sidecars, "spec.pod.containers")
	c.carry("the container of RabbitMQ", rabbit.get("name"))

	c.operatorLogin(spec.get("secretBackend"))
	c.operatorTLS(spec)
	c.operatorConfig(spec.get("rabbitmq"), rabbit)
	return c
}

// identity accounts for the fields that every object has.
func (c *conversion) identity(object *node, to string) {
	c.carry(to, object.get("apiVersion"), object.get("kind"), object.get("metadata.name"), object.get("metadata.namespace"))
}

// named separates the item with a name from the others.
func named(list *node, name string) (found *node, others []*node) {
	for _, item := range list.list() {
		if found == nil && item.get("name").text() == name {
			found = item
		} else {
			others = append(others, item)
		}
	}
	return found, others
}

func (c *conversion) operatorImage(image, running *node) {
	version := cmp.Or(versionOf(imageTag(image.text())), versionOf(running.text()))
	c.chooseVersion(version, first(image, running), broker.NewestLine)
	if image.text() != "" {
		c.keepImage(image.text(), image)
	}
}

// operatorResources merges those of the spec and of the container's override. An empty map in the spec means none.
func (c *conversion) operatorResources(own, override *node) {
	byDefault := size{"1", "2Gi", "2", "2Gi"}
	if own != nil && own.fields != nil {
		byDefault = size{}
	}
	merged := &node{fields: map[string]*node{}}
	for _, group := range []string{"requests", "limits"} {
		merged.fields[group] = &node{fields: map[string]*node{}}
		for _, name := range []string{"cpu", "memory"} {
			merged.fields[group].fields[name] = c.winner(override.get(group+"."+name), own.get(group+"."+name))
		}
	}
	c.resources(merged, byDefault)
}

func (c *conversion) operatorStorage(persistence, claims *node) {
	var claim *node
	for _, item := range claims.list() {
		if name := item.get("metadata.name"); name.text() == "persistence" {
			claim = item.get("spec")
			c.carry("spec.storage", name)
		}
	}
	class := persistence.get("storageClassName")
	if claim.get("storageClassName").set() {
		class = c.winner(claim.get("storageClassName"), class)
	}
	c.storage(c.winner(claim.get("resources.requests.storage"), persistence.get("storage")), class, "10Gi")
}

// operatorLogin finds the default user. The operator's Secret has the one of additionalConfig too, and is deleted with the cluster.
func (c *conversion) operatorLogin(backend *node) {
	c.old.fixedLogin = true
	secret := c.old.service + "-default-user"
	external := backend.get("externalSecret.name")
	if name := c.name(external, "spec.admin.secretRef"); name != "" {
		secret = name
		c.spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: name}}
		c.note(Action, external, "check that this Secret has the keys username and password: Warren does not read default_user.conf")
	}
	if !backend.get("vault.defaultUserPath").set() {
		c.old.user, c.old.password = fromSecret(secret, "username"), fromSecret(secret, "password")
		c.old.user.generated = !external.set()
	}
}

func (c *conversion) operatorTLS(spec *node) {
	tls := spec.get("tls")
	secret, ca := tls.get("secretName"), tls.get("caSecretName")
	vault := spec.get("secretBackend.vault.tls.pkiIssuerPath").set()
	if !secret.set() && !vault {
		return
	}
	c.enableTLS(secret)
	if secret.set() {
		c.old.ca = fromSecret(first(ca, secret).text(), "ca.crt")
	}
	if name := c.name(ca, "spec.tls.caSecretRef"); name != "" {
		c.spec.TLS.CASecretRef = &v1alpha1.LocalSecretReference{Name: name}
		c.note(Action, ca, "check that its ca.crt also covers the new certificate: Warren verifies the nodes against it")
	}
	if ca.set() || vault {
		c.addLine("ssl_options.verify", "verify_peer", c.implied("default ssl_options.verify"))
	}
	closed := tls.get("disableNonTLSListeners")
	c.spec.TLS.Required, c.old.tlsOnly = closed.on(false), closed.on(false)
	c.carry("spec.tls.required", closed)
}

func (c *conversion) operatorConfig(config, rabbit *node) {
	c.readConf(config.get("additionalConfig"))
	for i, l := range c.lines { // the operator reads them as an INI file, which drops double quotes around a value
		if len(l.value) > 2 && strings.Count(l.value, `"`) == 2 && l.value == `"`+strings.Trim(l.value, `"`)+`"` {
			c.lines[i].value = strings.Trim(l.value, `"`)
		}
	}
	c.advancedConfig(config.get("advancedConfig"))
	c.inetConfig(config.get("erlangInetConfig"))
	c.readEnvConf(config.get("envConfig"))
	c.readEnv(rabbit.get("env"))
	c.pluginDirectories()
	c.plugins(config.get("additionalPlugins"))
	for _, source := range rabbit.get("envFrom").list() {
		if source.get("prefix").set() {
			c.note(NotCarried, source, "spec.envFrom adds no prefix: rename the entries")
		} else {
			c.envFrom(source.get("secretRef.name"), source.get("configMapRef.name"))
		}
	}
}
