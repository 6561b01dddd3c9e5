//go:build broker

package convert_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/test/authority"
)

// pod is the first pod of a WorkloadCluster, with the objects that the operator creates for it.
type pod struct {
	cluster *v1alpha1.WorkloadCluster
	series  string
	objects []object.Object
	spec    corev1.PodSpec
	admin   desired.Login
	// certificate is in every Secret and ConfigMap that the user mounts, and in that of spec.tls.
	certificate map[string][]byte
	// needsAPI: peer discovery of this version asks the API server.
	needsAPI bool
}

// render makes the operator's decisions for a new cluster.
func render(t *testing.T, c *v1alpha1.WorkloadCluster, created secrets) pod {
	resolved, faults := desired.Resolve(c, desired.VersionPlaceholder)
	var sourceFaults []string
	resolved.Sourced, sourceFaults = created.sources(c.Spec).Read(c.Spec, resolved.Capabilities)
	if faults = slices.Concat(faults, sourceFaults, desired.LockoutFaults(c, resolved.Sourced)); len(faults) > 0 {
		t.Fatal("the operator rejects the spec: ", faults)
	}
	var identity desired.Identity
	if admin := c.Spec.Admin; admin != nil {
		data := created[admin.SecretRef.Name]
		if data == nil {
			data = created[""]
		}
		identity.Source = desired.SourceOf(admin.SecretRef.Name,
			&corev1.Secret{Data: map[string][]byte{"username": []byte(data["username"]), "password": []byte(data["password"])}})
	}
	fresh := desired.Secrets{ErlangCookie: "COOKIE", Admin: desired.Login{Username: desired.AdminUser, Password: "new"}}
	own, fault := identity.CarryOver(c, fresh)
	if fault != "" {
		t.Fatal(fault)
	}
	ca, now := authority.New(t, "ca"), time.Now()
	names := []string{desired.ClientHost(c.Namespace, c.Name), desired.NodeHost(c.Namespace, c.Name, "*")}
	if c.Spec.TLS != nil && c.Spec.TLS.Internode {
		names = append(names, "*."+desired.NodesServiceName(c.Name)+"."+c.Namespace)
	}
	certificate, key := ca.Certificate(t, now, now.Add(time.Hour), names...)
	p := pod{
		cluster: c, series: resolved.Capabilities.Version.Line(), admin: own.Admin, needsAPI: resolved.Capabilities.PeerDiscoveryNeedsAPI,
		certificate: map[string][]byte{corev1.TLSCertKey: certificate, corev1.TLSPrivateKeyKey: key, desired.KeyCA: ca.PEM},
	}
	named := &corev1.Secret{Data: p.certificate}
	encryption, err := desired.PlanTLS(c, desired.TLSSecrets{Certificate: named, CA: named}, nil, nil, now)
	must(t, err)
	p.objects = desired.Build(desired.Input{
		Cluster: c, Capabilities: resolved.Capabilities, Image: resolved.Image, Sourced: resolved.Sourced, Tuning: tuning.Decide(c.Spec),
		Secrets: own, TLS: encryption,
	})
	p.spec = find[*appsv1.StatefulSet](p, desired.StatefulSetName(c)).Spec.Template.Spec
	return p
}

func (s secrets) sources(spec v1alpha1.WorkloadClusterSpec) (out desired.Sources) {
	source := func(secret *v1alpha1.LocalReference) desired.Source {
		if secret == nil {
			return desired.Source{Found: true}
		}
		return desired.Source{Secret: true, Name: secret.Name, Found: true, Data: s[secret.Name]}
	}
	for _, from := range spec.ConfigFrom {
		out.Config = append(out.Config, source(from.SecretRef))
	}
	for _, from := range spec.EnvFrom {
		out.Env = append(out.Env, source(from.SecretRef))
	}
	if from := spec.AdvancedConfigFrom; from != nil {
		out.Advanced = append(out.Advanced, source(from.SecretRef))
	}
	return out
}

// find is the object of a type and a name, or nil.
func find[T object.Object](p pod, name string) (found T) {
	for _, o := range p.objects {
		if typed, ok := o.(T); ok && o.GetName() == name {
			return typed
		}
	}
	return found
}

func (p pod) setting(key string) string {
	if i := slices.IndexFunc(p.cluster.Spec.Config, func(l v1alpha1.ConfigLine) bool { return l.Key == key }); i >= 0 {
		return p.cluster.Spec.Config[i].Value
	}
	return ""
}

// content is that of a Secret or a ConfigMap.
func (p pod) content(secret bool, name string) map[string][]byte {
	if own := find[*corev1.Secret](p, name); secret && own != nil {
		return own.Data
	}
	own := find[*corev1.ConfigMap](p, name)
	if secret || own == nil {
		return p.certificate
	}
	out := map[string][]byte{}
	for key, text := range own.Data {
		out[key] = []byte(text)
	}
	return out
}

// files are those of a volume, by path.
func (p pod) files(volume corev1.VolumeSource) map[string][]byte {
	out := map[string][]byte{}
	add := func(content map[string][]byte, items []corev1.KeyToPath) {
		for key, text := range content {
			if len(items) == 0 {
				out[key] = text
			}
		}
		for _, item := range items {
			out[item.Path] = content[item.Key]
		}
	}
	switch {
	case volume.Secret != nil:
		add(p.content(true, volume.Secret.SecretName), volume.Secret.Items)
	case volume.ConfigMap != nil:
		add(p.content(false, volume.ConfigMap.Name), volume.ConfigMap.Items)
	case volume.Projected != nil:
		for _, source := range volume.Projected.Sources {
			if source.Secret != nil {
				add(p.content(true, source.Secret.Name), source.Secret.Items)
			} else {
				add(p.content(false, source.ConfigMap.Name), source.ConfigMap.Items)
			}
		}
	}
	return out
}

// expand does to a variable or a command what the kubelet does.
func expand(text, podName string) string {
	return strings.NewReplacer("$$", "$", "$(POD_NAME)", podName).Replace(text)
}

// write does the kubelet's work for Warren's init container and RabbitMQ's container, and returns the file for hack/local.
func (p pod) write(t *testing.T) string {
	directory, name := t.TempDir(), desired.PodAt(p.cluster, 0)
	setup, rabbit := p.spec.InitContainers[0], p.spec.Containers[0]
	type mount struct{ From, To string }
	var out struct {
		Hostname     string
		Env, Command []string
		Mounts       []mount
	}
	out.Hostname = name
	// The line in the node's hosts file stands in for DNS. It replaces the pod's own line, because Erlang would return the address twice.
	const start = `POD_IPS=$(hostname -i) sh -ec "$0"; echo "$(hostname -i) $1 ${1%.svc}" > ~/.hosts; exec docker-entrypoint.sh rabbitmq-server`
	// Only a kubelet provides the file for the termination message.
	script := strings.ReplaceAll(expand(setup.Command[2], name), corev1.TerminationMessagePathDefault, os.DevNull)
	out.Command = []string{"/bin/sh", "-ec", start, script, desired.NodeHost(p.cluster.Namespace, p.cluster.Name, name)}
	for _, v := range rabbit.Env {
		switch from := v.ValueFrom; {
		case from == nil:
			out.Env = append(out.Env, v.Name+"="+expand(v.Value, name))
		case from.SecretKeyRef != nil:
			out.Env = append(out.Env, v.Name+"="+string(p.content(true, from.SecretKeyRef.Name)[from.SecretKeyRef.Key]))
		default:
			out.Env = append(out.Env, v.Name+"="+name)
		}
	}
	mounts := slices.Concat(rabbit.VolumeMounts, setup.VolumeMounts)
	slices.SortStableFunc(mounts, func(a, b corev1.VolumeMount) int { return strings.Compare(a.MountPath, b.MountPath) })
	for _, m := range slices.CompactFunc(mounts, func(a, b corev1.VolumeMount) bool { return a.MountPath == b.MountPath }) {
		out.Mounts = append(out.Mounts, mount{p.writeVolume(t, filepath.Join(directory, m.Name), m), m.MountPath})
	}
	text, err := json.Marshal(out)
	must(t, err)
	file := filepath.Join(directory, "pod.json")
	must(t, os.WriteFile(file, text, 0o600))
	return file
}

func (p pod) writeVolume(t *testing.T, directory string, m corev1.VolumeMount) string {
	const rabbitUser = 999
	must(t, os.MkdirAll(directory, 0o755))
	must(t, os.Chown(directory, rabbitUser, rabbitUser))
	files := map[string][]byte{} // the data volume is in the claim template
	if i := slices.IndexFunc(p.spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name }); i >= 0 {
		files = p.files(p.spec.Volumes[i].VolumeSource)
	}
	if m.MountPath == "/etc/rabbitmq/conf.d" && p.needsAPI { // the one line that the operator does not write: there is no API server
		files["99-alone.conf"] = []byte("cluster_formation.peer_discovery_backend = classic_config\n")
	}
	for path, text := range files {
		must(t, os.WriteFile(filepath.Join(directory, path), text, 0o644))
	}
	return directory
}
