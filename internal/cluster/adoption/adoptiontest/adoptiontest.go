// Package adoptiontest stands in for the RabbitMQ Cluster Operator in tests: objects with its names, labels, owners and mounts.
package adoptiontest

import (
	"encoding/json"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/warren-mq/warren/internal/kube/object"
)

// Definition is a CustomResourceDefinition that admits any RabbitmqCluster.
const Definition = `{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
 "metadata": {"name": "rabbitmqclusters.rabbitmq.com", "labels": {"stand-in": "true"}},
 "spec": {"group": "rabbitmq.com", "scope": "Namespaced", "names": {"plural": "rabbitmqclusters", "kind": "RabbitmqCluster"},
  "versions": [{"name": "v1beta1", "served": true, "storage": true,
   "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}`

// The default user, and the operator's finalizer. The password begins with a character that rabbitmq.conf of Warren does not take.
const (
	Username  = "default_user_of_before"
	Password  = "_hunter2"
	Finalizer = "deletion.finalizers.rabbitmqclusters.rabbitmq.com"
)

// Cluster is what a RabbitmqCluster owns.
type Cluster struct {
	Set                 *appsv1.StatefulSet
	Clients, Nodes      *corev1.Service
	Cookie, DefaultUser *corev1.Secret
	Config              *corev1.ConfigMap
}

// Objects are all of them, the StatefulSet last.
func (c Cluster) Objects() []object.Object {
	return []object.Object{c.Cookie, c.DefaultUser, c.Config, c.Nodes, c.Clients, c.Set}
}

// spec has the fields of a RabbitmqCluster that the stand-in honours.
type spec struct {
	Replicas                      int32
	TerminationGracePeriodSeconds int64
	TLS                           tls
	Resources                     corev1.ResourceRequirements
}

type tls struct {
	SecretName             string
	DisableNonTLSListeners bool
}

// specOf defaults to three nodes, and to the operator's grace period of a week.
func specOf(source metav1.Object) spec {
	out := struct{ Spec spec }{spec{Replicas: 3, TerminationGracePeriodSeconds: 7 * 24 * 60 * 60}}
	text, err := json.Marshal(source)
	if err = errors.Join(err, json.Unmarshal(text, &out)); err != nil {
		panic(err)
	}
	return out.Spec
}

// Of returns the objects of a RabbitmqCluster. The claims belong to the RabbitmqCluster.
func Of(source metav1.Object, image string) Cluster {
	c := plain(source, image)
	if tls := specOf(source).TLS; tls.SecretName != "" {
		c.serveTLS(tls)
	}
	return c
}

// serveTLS adds the TLS listeners. As with the operator, the Service then has no plaintext port of Prometheus.
func (c Cluster) serveTLS(tls tls) {
	const directory = "/etc/rabbitmq-tls"
	pod := &c.Set.Spec.Template.Spec
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: "rabbitmq-tls", VolumeSource: corev1.VolumeSource{
		Secret: &corev1.SecretVolumeSource{SecretName: tls.SecretName},
	}})
	rabbit := &pod.Containers[0]
	rabbit.VolumeMounts = append(rabbit.VolumeMounts, corev1.VolumeMount{Name: "rabbitmq-tls", MountPath: directory})
	rabbit.Ports, c.Clients.Spec.Ports = []corev1.ContainerPort{{Name: "amqp", ContainerPort: 5672}}, c.Clients.Spec.Ports[:2]
	lines := "management.tcp.port = 15672\nprometheus.tcp.port = 15692\n"
	if tls.DisableNonTLSListeners {
		lines, rabbit.Ports, c.Clients.Spec.Ports = "listeners.tcp = none\n", nil, nil
		rabbit.ReadinessProbe.TCPSocket.Port = intstr.FromInt32(5671)
	}
	rabbit.Ports = append(rabbit.Ports, corev1.ContainerPort{Name: "amqps", ContainerPort: 5671})
	lines += "listeners.ssl.default = 5671\nmanagement.ssl.port = 15671\nprometheus.ssl.port = 15691\n"
	for _, prefix := range []string{"ssl_options", "management.ssl", "prometheus.ssl"} {
		lines += fmt.Sprintf("%s.certfile = %s/tls.crt\n%[1]s.keyfile = %[2]s/tls.key\n", prefix, directory)
	}
	c.Config.Data["userDefinedConfiguration.conf"] += lines
	c.Clients.Spec.Ports = append(c.Clients.Spec.Ports, corev1.ServicePort{Name: "amqps", Port: 5671},
		corev1.ServicePort{Name: "management-tls", Port: 15671}, corev1.ServicePort{Name: "prometheus-tls", Port: 15691})
}

// formation lists the nodes, which needs no access to the Kubernetes API on any version.
func formation(source metav1.Object) string {
	replicas := specOf(source).Replicas
	out := fmt.Sprintf("cluster_formation.peer_discovery_backend = classic_config\n"+
		"cluster_formation.target_cluster_size_hint = %d\n", replicas)
	for i := range replicas {
		out += fmt.Sprintf("cluster_formation.classic_config.nodes.%d = rabbit@%s-server-%[1]d.%[2]s-nodes.%s\n", i, source.GetName(),
			source.GetNamespace())
	}
	return out + "cluster_partition_handling = pause_minority\n"
}

// stopHook behaves as the operator's: unless the pod has the label skipPreStopChecks, it waits for quorum and mirrors as long as the
// grace period lasts, and drains the node.
func stopHook(seconds int64) string {
	return fmt.Sprintf(`grep -q . /etc/pod-info/skipPreStopChecks ||
for step in await_online_quorum_plus_one await_online_synchronized_mirror drain; do rabbitmq-upgrade "$step" --timeout %d; done`, seconds)
}

func plain(source metav1.Object, image string) Cluster {
	name, selector := source.GetName(), map[string]string{"app.kubernetes.io/name": source.GetName()}
	meta := func(suffix string) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: source.GetNamespace(), Name: name + suffix,
			Labels: map[string]string{"app.kubernetes.io/name": name, "app.kubernetes.io/component": "rabbitmq", "app.kubernetes.io/part-of": "rabbitmq"},
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: "rabbitmq.com/v1beta1", Kind: "RabbitmqCluster", Name: name, UID: source.GetUID(), Controller: new(true),
			}},
		}
	}
	claim := corev1.PersistentVolumeClaim{ObjectMeta: meta(""), Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
	}}
	claim.Name = "persistence"
	return Cluster{
		Set: &appsv1.StatefulSet{ObjectMeta: meta("-server"), Spec: appsv1.StatefulSetSpec{
			Replicas: new(specOf(source).Replicas), ServiceName: name + "-nodes", Selector: &metav1.LabelSelector{MatchLabels: selector},
			PodManagementPolicy: appsv1.ParallelPodManagement, VolumeClaimTemplates: []corev1.PersistentVolumeClaim{claim},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: meta("").Labels}, Spec: pod(source, image)},
		}},
		Clients: &corev1.Service{ObjectMeta: meta(""), Spec: corev1.ServiceSpec{
			Type: corev1.ServiceTypeClusterIP, Selector: selector,
			Ports: []corev1.ServicePort{{Name: "amqp", Port: 5672}, {Name: "management", Port: 15672}, {Name: "prometheus", Port: 15692}},
		}},
		Nodes: &corev1.Service{ObjectMeta: meta("-nodes"), Spec: corev1.ServiceSpec{
			ClusterIP: corev1.ClusterIPNone, Selector: selector, PublishNotReadyAddresses: true,
			Ports: []corev1.ServicePort{{Name: "epmd", Port: 4369}, {Name: "cluster-rpc", Port: 25672}},
		}},
		Cookie: &corev1.Secret{ObjectMeta: meta("-erlang-cookie"), Data: map[string][]byte{".erlang.cookie": []byte("cookie-of-before")}},
		DefaultUser: &corev1.Secret{ObjectMeta: meta("-default-user"), Data: map[string][]byte{
			"username": []byte(Username), "password": []byte(Password),
			"default_user.conf": fmt.Appendf(nil, "default_user = %s\ndefault_pass = %s\n", Username, Password),
		}},
		Config: &corev1.ConfigMap{ObjectMeta: meta("-server-conf"), Data: map[string]string{
			"enabled_plugins":               "[rabbitmq_management,rabbitmq_peer_discovery_k8s,rabbitmq_prometheus].\n",
			"operatorDefaults.conf":         "cluster_name = " + name + "\n" + formation(source),
			"userDefinedConfiguration.conf": "heartbeat = 30\n",
		}},
	}
}

func pod(source metav1.Object, image string) corev1.PodSpec {
	name, grace := source.GetName(), specOf(source).TerminationGracePeriodSeconds
	const home, files = "/var/lib/rabbitmq", "/etc/rabbitmq/conf.d"
	secret := func(suffix, key string) corev1.VolumeProjection {
		return corev1.VolumeProjection{Secret: &corev1.SecretProjection{
			LocalObjectReference: corev1.LocalObjectReference{Name: name + suffix}, Items: []corev1.KeyToPath{{Key: key, Path: key}},
		}}
	}
	setup := corev1.Container{
		Name: "setup-container", Image: image, Command: []string{"install", "-m", "400", files + "/.erlang.cookie", home},
		VolumeMounts: []corev1.VolumeMount{{Name: "rabbitmq-erlang-cookie", MountPath: home}, {Name: "rabbitmq-confd", MountPath: files}},
		SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
	rabbit := *setup.DeepCopy()
	rabbit.Name, rabbit.Command = "rabbitmq", nil
	// A pod without a CPU request gets almost no CPU time on a busy Kubernetes node.
	rabbit.Resources = specOf(source).Resources
	rabbit.VolumeMounts = append(rabbit.VolumeMounts, corev1.VolumeMount{Name: "persistence", MountPath: home + "/mnesia/"},
		corev1.VolumeMount{Name: "pod-info", MountPath: "/etc/pod-info"})
	rabbit.Env = []corev1.EnvVar{
		{Name: "MY_POD_NAME", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.name"}}},
		{Name: "RABBITMQ_NODENAME", Value: "rabbit@$(MY_POD_NAME)." + name + "-nodes." + source.GetNamespace()},
		{Name: "RABBITMQ_USE_LONGNAME", Value: "true"},
		{Name: "RABBITMQ_ENABLED_PLUGINS_FILE", Value: files + "/enabled_plugins"},
	}
	rabbit.ReadinessProbe = &corev1.Probe{PeriodSeconds: 2, ProbeHandler: corev1.ProbeHandler{
		TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(5672)},
	}}
	rabbit.Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Exec: &corev1.ExecAction{
		Command: []string{"sh", "-c", stopHook(grace)},
	}}}
	return corev1.PodSpec{
		SecurityContext: &corev1.PodSecurityContext{
			RunAsUser: new(int64(999)), FSGroup: new(int64(0)), RunAsNonRoot: new(true),
			SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
		TerminationGracePeriodSeconds: &grace, InitContainers: []corev1.Container{setup}, Containers: []corev1.Container{rabbit},
		Volumes: []corev1.Volume{
			{Name: "pod-info", VolumeSource: corev1.VolumeSource{DownwardAPI: &corev1.DownwardAPIVolumeSource{
				Items: []corev1.DownwardAPIVolumeFile{
					{Path: "skipPreStopChecks", FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.labels['skipPreStopChecks']"}},
				},
			}}},
			{Name: "rabbitmq-erlang-cookie", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
			{Name: "rabbitmq-confd", VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{
				{ConfigMap: &corev1.ConfigMapProjection{LocalObjectReference: corev1.LocalObjectReference{Name: name + "-server-conf"}}},
				secret("-default-user", "default_user.conf"), secret("-erlang-cookie", ".erlang.cookie"),
			}}}},
		},
	}
}
