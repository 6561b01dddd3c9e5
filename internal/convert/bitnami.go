package convert

import (
	"cmp"
	"fmt"
	"net/url"
	"path"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// bitnamiLine is the RabbitMQ series of the chart's last public release.
const bitnamiLine = "4.1"

var bitnamiPresets = map[string]size{
	"none":    {},
	"nano":    {"100m", "128Mi", "150m", "192Mi"},
	"micro":   {"250m", "256Mi", "375m", "384Mi"},
	"small":   {"500m", "512Mi", "750m", "768Mi"},
	"medium":  {"500m", "1Gi", "750m", "1536Mi"},
	"large":   {"1", "2Gi", "1500m", "3Gi"},
	"xlarge":  {"1", "3Gi", "3", "6Gi"},
	"2xlarge": {"1", "3Gi", "6", "12Gi"},
}

func (c *conversion) bitnami(v, global *node) {
	tag := first(v.get("image.tag"))
	c.chooseVersion(versionOf(cmp.Or(tag.text(), c.options.AppVersion)), tag, bitnamiLine)
	for _, n := range []*node{v.get("image.registry"), v.get("image.repository"), v.get("image.digest"), global.get("imageRegistry")} {
		c.note(NotCarried, first(n), "Warren needs the layout of the official image: set spec.image to use a mirror of that")
	}
	c.remark(Changed, "image", "the new cluster runs the official image, which ignores the variables that only Bitnami's scripts read")
	c.pullSecrets(v.get("image.pullSecrets"))
	c.bitnamiResources(v)
	c.chartStorage(v.get("persistence"),
		c.winner(global.get("storageClass"), v.get("persistence.storageClass"), global.get("defaultStorageClass")))
	c.gracePeriod(v.get("terminationGracePeriodSeconds"))
	if count := c.integer(c.winner(v.get("onlineSchedulers"), v.get("maxAvailableSchedulers")), "spec.erlang.schedulers"); count != nil {
		c.schedulers(*count)
	}
	c.bitnamiAffinity(v)
	c.bitnamiNetworkPolicy(v.get("networkPolicy"))
	c.spec.Pod.InitContainers = c.containers(v.get("initContainers").list(), "spec.pod.initContainers")
	c.spec.Pod.Containers = c.containers(v.get("sidecars").list(), "spec.pod.containers")
	c.downloadPlugins(v.get("communityPlugins"))
	c.bitnamiPorts(v)
	c.bitnamiIngress(v.get("ingress"))
	c.envFrom(v.get("extraEnvVarsSecret"), v.get("extraEnvVarsCM"))
	for _, key := range []string{"plugins", "extraPlugins", "metrics.plugins"} {
		c.plugins(v.get(key))
	}
	auth := v.get("auth")
	c.chartLogin(auth, "user", auth.get("existingPasswordSecret"), auth.get("existingSecretPasswordKey"), "rabbitmq-password")
	c.bitnamiConfig(v)
	c.bitnamiDefinitions(v)
}

func (c *conversion) bitnamiPorts(v *node) {
	const metricsPort = "9419"
	c.ports, c.containerPorts = v.get("service.extraPorts").list(), v.get("extraContainerPorts").list()
	c.oldPort(&c.old.amqpPort, c.winner(v.get("service.ports.amqp"), v.get("service.port")))
	c.oldPort(&c.old.managementPort, c.winner(v.get("service.ports.manager"), v.get("service.managerPort")))
	c.movePort(metricsPort, desired.PortPrometheus)
	c.standardPorts(v, desired.PortAMQP, "containerPorts.amqp")
	c.standardPorts(v, desired.PortAMQPS, "containerPorts.amqpTls", "service.ports.amqpTls")
	c.standardPorts(v, desired.PortManagement, "containerPorts.manager")
	c.standardPorts(v, desired.PortPrometheus, "containerPorts.metrics", "service.ports.metrics")
	if annotations := v.get("metrics.podAnnotations"); v.get("metrics.enabled").on(false) {
		c.podMetadata(nil, annotations)
	} else {
		c.note(Redundant, annotations, "metrics are not enabled")
	}
}

func (c *conversion) bitnamiResources(v *node) {
	name := v.get("resourcesPreset")
	preset, known := bitnamiPresets[cmp.Or(name.text(), "micro")]
	switch {
	case v.get("resources").set():
		c.note(Redundant, name, overridden)
	case !known:
		c.note(Blocker, name, "the chart has no such preset")
	case name == nil:
		c.remark(Changed, "resources", "those of the chart's default preset, micro, are assumed; older charts set none")
	default:
		c.carry("spec.resources", name)
	}
	c.resources(v.get("resources"), preset)
}

// bitnamiAffinity reads the presets, which the chart ignores if affinity is set.
func (c *conversion) bitnamiAffinity(v *node) {
	apart, nodes := v.get("podAntiAffinityPreset"), v.get("nodeAffinityPreset")
	if v.get("affinity").set() {
		c.note(Redundant, apart, overridden)
		c.note(Redundant, nodes, overridden)
		return
	}
	if apart.text() == "hard" {
		c.spec.Scheduling.HostAntiAffinity = v1alpha1.PlacementRequired
	}
	c.carry("spec.scheduling.hostAntiAffinity", apart)
	const to = "spec.scheduling.affinity"
	mode := nodes.get("type")
	if mode.text() != "hard" && mode.text() != "soft" {
		return
	}
	c.carry(to, mode)
	term := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{
		Key: c.name(nodes.get("key"), to), Operator: corev1.NodeSelectorOpIn, Values: decodeList[string](c, nodes.get("values"), to),
	}}}
	affinity := &corev1.NodeAffinity{}
	if mode.text() == "hard" {
		affinity.RequiredDuringSchedulingIgnoredDuringExecution = &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}}
	} else {
		affinity.PreferredDuringSchedulingIgnoredDuringExecution = []corev1.PreferredSchedulingTerm{{Weight: 1, Preference: term}}
	}
	c.spec.Scheduling.Affinity = &corev1.Affinity{NodeAffinity: affinity}
}

// bitnamiNetworkPolicy keeps a cluster closed that admitted only some clients.
func (c *conversion) bitnamiNetworkPolicy(policy *node) {
	const to = "spec.network.policy"
	if !policy.get("enabled").on(true) {
		c.note(Changed, policy, "Warren creates a NetworkPolicy that admits all clients: set spec.network.policy.mode to None for none")
		return
	}
	c.carry(to, policy.get("enabled"), policy.get("allowExternal"))
	if policy.get("allowExternal").on(true) {
		return
	}
	selector := func(key string) *metav1.LabelSelector {
		var set map[string]string
		if c.stringMap(&set, policy.get(key), to, noKey); set == nil {
			return nil
		}
		return &metav1.LabelSelector{MatchLabels: set}
	}
	access := v1alpha1.NetworkAccess{Allow: v1alpha1.AllowListed}
	if c.carry(to, policy.get("addExternalClientAccess")); policy.get("addExternalClientAccess").on(true) {
		clients := &metav1.LabelSelector{MatchLabels: map[string]string{c.old.service + "-client": "true"}}
		access.From = append(access.From, v1alpha1.NetworkPeer{PodSelector: clients})
	}
	if pods := selector("ingressPodMatchLabels"); pods != nil {
		access.From = append(access.From, v1alpha1.NetworkPeer{PodSelector: pods})
	}
	if namespaces := selector("ingressNSMatchLabels"); namespaces != nil {
		pods := selector("ingressNSPodMatchLabels")
		access.From = append(access.From, v1alpha1.NetworkPeer{NamespaceSelector: namespaces, PodSelector: pods})
	}
	c.spec.Network.Policy = v1alpha1.NetworkPolicySpec{Clients: access, Management: access, Monitoring: v1alpha1.MonitoringAccess(access)}
	c.remark(Action, "old NetworkPolicy", "let Warren's operator and the new pods reach the old cluster's AMQP and management ports")
}

// bitnamiConfig collects the lines that the chart's template renders, in its order.
func (c *conversion) bitnamiConfig(v *node) {
	c.old.partitions = "autoheal"
	switch on := v.get("clustering.enabled"); {
	case on.on(true):
	case c.spec.Nodes() == 1:
		c.note(Redundant, on, "it has no effect on one node")
	default:
		c.note(Action, on, "the old pods are separate brokers, and the new ones form one cluster: a ClusterSplit moves the queues of one")
	}
	c.setting("cluster_name", v.get("clustering.name"))
	c.setting("cluster_partition_handling", v.get("clustering.partitionHandling"))
	if locator := c.winner(v.get("queue_master_locator"), v.get("queue_leader_locator")); locator.text() == "client-local" {
		c.setting(c.can.LeaderLocatorConfig.Key, locator)
	} else {
		c.note(Redundant, locator, "Warren balances the leaders of new queues")
	}
	if own := v.get("configuration"); strings.Contains(own.text(), "extraConfiguration") {
		c.readTemplate(own, func(line *node) {
			line.path = own.path // one note for all
			c.note(Action, line, "its templates and conditional lines are taken for the chart's own, whose values are converted: "+
				"if you changed them, add the result to extraConfiguration, and convert again")
		})
	} else if own.set() {
		c.readConf(own)
		c.remark(Changed, "configuration", "it replaced the chart's template; values that only that template reads are converted anyway")
	}
	c.readConf(v.get("extraConfiguration"))
	for _, key := range []string{"configurationExistingSecret", "extraConfigurationExistingSecret"} {
		c.unread(first(v.get(key)), "the Secret was not read: save its rabbitmq.conf to a file, and pass that in place of this field")
	}
	if name := c.name(v.get("advancedConfigurationExistingSecret"), "spec.advancedConfigFrom"); name != "" {
		c.spec.AdvancedConfigFrom = secretSource(name)
		c.note(Redundant, first(v.get("advancedConfiguration")), overridden)
	} else {
		c.advancedConfig(v.get("advancedConfiguration"))
	}
	if tls := v.get("auth.tls"); c.enabled(tls, false) {
		c.enableTLS(tls.get("enabled"), tls.get("autoGenerated"), tls.get("existingSecret"), tls.get("existingSecretFullChain"),
			tls.get("caCertificate"), tls.get("serverCertificate"), tls.get("serverKey"))
		c.settingOr("ssl_options.verify", tls.get("sslOptionsVerify"), "verify_peer")
		c.settingOr("ssl_options.fail_if_no_peer_cert", tls.get("failIfNoPeerCert"), "true")
	}
	if ldap := v.get("ldap"); c.enabled(ldap, false) {
		c.bitnamiLDAP(ldap)
	}
	c.chartWatermark(v.get("memoryHighWatermark"))
	if tcp := v.get("tcpListenOptions"); c.enabled(tcp, true) {
		c.carry("spec.config", tcp.get("enabled"))
		for _, key := range []string{"backlog", "nodelay", "keepalive", "linger.timeout"} {
			c.setting("tcp_listen_options."+key, tcp.get(key))
		}
		c.setting("tcp_listen_options.linger.on", tcp.get("linger.lingerOn"))
	}
}

func (c *conversion) bitnamiLDAP(ldap *node) {
	c.enable("rabbitmq_auth_backend_ldap")
	c.addLine("auth_backends.1.authn", "ldap", ldap.get("enabled"))
	authorizer, port, tls := "internal", "389", ldap.get("tls")
	if ldap.get("authorisationEnabled").on(false) {
		authorizer = "ldap"
	}
	c.addLine("auth_backends.1.authz", authorizer, cmp.Or(ldap.get("authorisationEnabled"), ldap.get("enabled")))
	c.addLine("auth_backends.2", "internal", ldap.get("enabled"))
	if c.enabled(tls, false) {
		port = "636"
		c.bitnamiLDAPTLS(tls)
	}
	servers := 0
	if address, err := url.Parse(ldap.get("uri").text()); err == nil && address.Hostname() != "" {
		servers, port = 1, cmp.Or(address.Port(), port)
		c.addLine("auth_ldap.servers.1", address.Hostname(), ldap.get("uri"))
	}
	for i, server := range ldap.get("servers").list() {
		c.setting(fmt.Sprint("auth_ldap.servers.", servers+i+1), server)
	}
	c.settingOr("auth_ldap.port", ldap.get("port"), port)
	c.setting("auth_ldap.user_dn_pattern", c.winner(ldap.get("user_dn_pattern"), ldap.get("userDnPattern")))
	c.setting("auth_ldap.dn_lookup_base", ldap.get("basedn"))
	c.setting("auth_ldap.dn_lookup_attribute", ldap.get("uidField"))
	c.setting("auth_ldap.dn_lookup_bind.user_dn", ldap.get("binddn"))
	c.setting("auth_ldap.dn_lookup_bind.password", ldap.get("bindpw"))
}

func (c *conversion) bitnamiLDAPTLS(tls *node) {
	start := tls.get("startTls").on(false)
	c.addLine("auth_ldap.use_ssl", fmt.Sprint(!start), tls.get("enabled"))
	c.addLine("auth_ldap.use_starttls", fmt.Sprint(start), cmp.Or(tls.get("startTls"), tls.get("enabled")))
	if skip := tls.get("skipVerify"); skip.on(false) {
		c.addLine("auth_ldap.ssl_options.verify", "verify_none", skip)
		c.note(Redundant, tls.get("verify"), overridden)
	} else {
		c.carry("spec.config", skip)
		c.settingOr("auth_ldap.ssl_options.verify", tls.get("verify"), "verify_peer")
	}
	const volume, directory = "ldap-certificates", "/etc/ldap-certificates"
	if name := c.name(tls.get("certificatesSecret"), "spec.pod.volumes"); name != "" {
		pod := &c.spec.Pod
		pod.Volumes = append(pod.Volumes, v1alpha1.ExtraVolume{Name: volume, Secret: &corev1.SecretVolumeSource{SecretName: name}})
		pod.VolumeMounts = append(pod.VolumeMounts, v1alpha1.ExtraMount{Name: volume, MountPath: directory, ReadOnly: true})
		c.note(Changed, tls.get("certificatesMountPath"), "the certificates are mounted at "+directory)
	}
	for _, file := range [][2]string{{"cacertfile", "CAFilename"}, {"certfile", "certFilename"}, {"keyfile", "certKeyFilename"}} {
		if n := tls.get(file[1]); n.text() != "" {
			c.addLine("auth_ldap.ssl_options."+file[0], directory+"/"+n.text(), n)
		}
	}
}

func (c *conversion) bitnamiDefinitions(v *node) {
	block := v.get("loadDefinition")
	if !c.enabled(block, false) {
		return
	}
	secret := block.get("existingSecret")
	from := fromSecret(secret.text(), path.Base(cmp.Or(c.definitionsFile(), block.get("file").text(), "load_definition.json")))
	if !secret.set() || c.templated(secret) {
		from = origin{manual: "the definitions that the chart loads"}
	}
	c.definitionsFrom(from, !v.get("extraSecrets").set())
	c.carry("spec.definitionsFrom", block.get("enabled"), block.get("file"), secret)

	switch entries := v.get("extraSecrets").field(from.name); {
	case entries.field(from.key) != nil:
		c.note(Carried, entries.field(from.key), "spec.definitionsFrom")
	case entries != nil:
		c.note(Blocker, entries, "it has no entry %s, which the cluster loads: set loadDefinition.file, and convert again", from.key)
	}
}
