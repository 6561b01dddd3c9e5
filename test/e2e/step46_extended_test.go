//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/cluster"
)

// extendedSpec takes RabbitMQ's image, which has a shell, for all other containers too.
const extendedSpec = `
tls: {secretRef: {name: internal}, public: {secretRef: {name: acme}, hosts: [mq.example.com]}}
erlang: {additionalFlags: ["+P 2097152", "-kernel net_ticktime 44"]}
plugins: [rabbitmq_web_mqtt]
uncheckedPlugins: [community]
pluginsFrom: [{volume: downloads}, {image: IMAGE, path: /etc/rabbitmq/conf.d}]
pod:
  runAs: Platform
  volumes: [{name: downloads, emptyDir: {}}, {name: archive, configMap: {name: archive}}]
  initContainers:
    - name: download
      image: IMAGE
      command: [cp, /archive/community-1.ez, /downloads]
      volumeMounts: [{name: archive, mountPath: /archive}, {name: downloads, mountPath: /downloads}]
  containers:
    - name: sidecar
      image: IMAGE
      command: [sh, -c, 'trap exit TERM; sleep infinity & wait']
      envFrom: [{configMapRef: {name: archive}}]
      securityContext: {readOnlyRootFilesystem: false}
      readinessProbe: {exec: {command: [sh, -c, 'test -e "$READY_FILE"']}, periodSeconds: 2, timeoutSeconds: 5}
`

// platformUser is in no image's /etc/passwd.
const platformUser = 1000680000

// assignUser does what OpenShift does at admission, but for the fsGroup, which not every platform assigns.
func assignUser(pod *corev1.PodSpec) {
	pod.SecurityContext.RunAsUser, pod.SecurityContext.RunAsGroup = new(int64(platformUser)), new(int64(0))
}

// TestAnExtendedNode runs one node with an arbitrary user, a community plugin, Erlang flags, a sidecar and a public certificate.
func TestAnExtendedNode(t *testing.T) {
	const namespace, name, pod = "e2e-extended", "extended", "extended-0"
	shareMachine(t, namespace)
	internal, acme := keepCertificate(t, authority.New(t, "ca"), namespace, name, "internal"), issuePublic(t, namespace)
	set, rabbit := startExtended(t, namespace, name), k.Rabbit(namespace, name)

	eventually(t, patience, "RabbitMQ is ready, and the sidecar's probe keeps the pod unready", func(ctx context.Context) (string, error) {
		ready, err := k.Kubectl(ctx, "get", "pod", "-n", namespace, pod, "-o", `jsonpath={range .status.containerStatuses[*]}{.name}={.ready} {end}`)
		return strings.TrimPrefix("containers: "+ready, "containers: rabbitmq=true sidecar=false "), err
	})
	if _, err := k.Exec(t.Context(), namespace, pod, "sidecar", "touch", "/tmp/ready"); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, namespace, name) // so the operator has verified the internal certificate

	const facts = `echo $(id -u) $(stat -c %a ~/.erlang.cookie) $(ls /etc/warren-plugins/1 | grep -c 10-defaults.conf) $(rabbitmqctl -q eval \
		'{erlang:system_info(process_limit), net_kernel:get_net_ticktime(), lists:keymember(community, 1, application:which_applications())}.')`
	got, err := k.Exec(t.Context(), namespace, pod, "rabbitmq", "sh", "-c", facts)
	if want := fmt.Sprint(platformUser, " 400 1 {2097152,44,true}"); err != nil || strings.TrimSpace(got) != want {
		t.Errorf("user, mode of the cookie, files from the image, flags and plugin: %q, want %q: %v", got, want, err)
	}
	if missing, err := serves(t.Context(), rabbit, internal); missing != "" || err != nil {
		t.Errorf("by internal names: %s %v", missing, err)
	}
	if err := verifyPublic(t.Context(), rabbit, acme); err != nil {
		t.Error(err)
	}

	before, renewed := uids(t, rabbit), issuePublic(t, namespace)
	runsAJob(t, rabbit, set)
	eventually(t, patience, "the renewed public certificate is served", func(ctx context.Context) (string, error) {
		return "", verifyPublic(ctx, rabbit, renewed)
	})
	if !maps.Equal(uids(t, rabbit), before) {
		t.Error("the pod was replaced for the renewal")
	}
}

// startExtended creates the cluster and plays the platform, which it can only do on the StatefulSet.
func startExtended(t *testing.T, namespace, name string) *appsv1.StatefulSet {
	t.Helper()
	c, set := single(namespace, name, "4.3"), &appsv1.StatefulSet{}
	if err := yaml.UnmarshalStrict([]byte(strings.ReplaceAll(extendedSpec, "IMAGE", `"`+rabbitMQImage(t, "4.3")+`"`)), &c.Spec); err != nil {
		t.Fatal(err)
	}
	createAll(t, c, &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "archive"},
		Data:       map[string]string{"READY_FILE": "/tmp/ready"}, BinaryData: map[string][]byte{"community-1.ez": pluginArchive(t)},
	})
	eventually(t, time.Minute, "the StatefulSet gets a user", func(ctx context.Context) (string, error) {
		if err := k.Client.Get(ctx, client.ObjectKeyFromObject(c), set); err != nil {
			return "", err
		}
		if s := set.Spec.Template.Spec.SecurityContext; s.RunAsUser != nil || s.RunAsGroup != nil || s.FSGroup != nil {
			t.Fatalf("the operator has set IDs: %v", s)
		}
		assigned := set.DeepCopy()
		assignUser(&assigned.Spec.Template.Spec)
		return "", k.Client.Patch(ctx, assigned, client.MergeFrom(set))
	})
	eventually(t, patience, "the pod has that user", func(ctx context.Context) (string, error) {
		pod := &corev1.Pod{}
		if err := k.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name + "-0"}, pod); err != nil || pod.Spec.SecurityContext.RunAsUser != nil {
			return "", err
		}
		return "it has none", k.Client.Delete(ctx, pod, client.GracePeriodSeconds(0), client.Preconditions{UID: &pod.UID})
	})
	return set
}

// pluginArchive is the smallest plugin: an application that depends on rabbit.
func pluginArchive(t *testing.T) []byte {
	t.Helper()
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	err := archive.AddFS(fstest.MapFS{
		"community-1":      {Mode: fs.ModeDir | 0o755, ModTime: time.Now()}, // Erlang cannot unpack an entry without a date
		"community-1/ebin": {Mode: fs.ModeDir | 0o755, ModTime: time.Now()},
		"community-1/ebin/community.app": {Mode: 0o644, ModTime: time.Now(),
			Data: []byte(`{application, community, [{description, ""}, {vsn, "1"}, {modules, []}, {applications, [kernel, stdlib, rabbit]}]}.`)},
	})
	if err := errors.Join(err, archive.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// issuePublic stores a certificate of a new CA, with a public name only and without ca.crt.
func issuePublic(t *testing.T, namespace string) *authority.Authority {
	t.Helper()
	ca := authority.New(t, "acme")
	crt, key := ca.Certificate(t, time.Now().Add(-time.Hour), time.Now().AddDate(0, 3, 0), "*.example.com")
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "acme"},
		Data:       map[string][]byte{corev1.TLSCertKey: crt, corev1.TLSPrivateKeyKey: key},
	}
	if err := errors.Join(client.IgnoreAlreadyExists(k.Client.Create(t.Context(), secret.DeepCopy())), k.Client.Update(t.Context(), secret)); err != nil {
		t.Fatal(err)
	}
	return ca
}

// verifyPublic connects to AMQP, MQTT, management and Web MQTT as a client that knows only the public name and trusts only ca.
func verifyPublic(ctx context.Context, r *cluster.Rabbit, ca *authority.Authority) error {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca.PEM)
	for _, port := range []int{5671, 8883, 15671, 15676} {
		plain, err := k.Dial(r.Namespace, r.Name+"-0", port)
		if err != nil {
			return err
		}
		err = tls.Client(plain, &tls.Config{RootCAs: roots, ServerName: "mq.example.com", MinVersion: tls.VersionTLS12}).HandshakeContext(ctx)
		if _ = plain.Close(); err != nil {
			return fmt.Errorf("port %d: %w", port, err)
		}
	}
	return nil
}

// runsAJob runs the pod of one of the operator's Jobs, which reads the cookie and the password, as the platform's user.
func runsAJob(t *testing.T, r *cluster.Rabbit, set *appsv1.StatefulSet) {
	t.Helper()
	c, err := r.Object(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	template := desired.ActionJob(c, set, desired.SetLogin(desired.NodeName(c.Namespace, c.Name, c.Name+"-0"), desired.AdminUser, "1")).Spec.Template
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.Name, pod.Spec.RestartPolicy = c.Namespace, "job", corev1.RestartPolicyOnFailure
	if pod.Spec.SecurityContext.RunAsUser != nil {
		t.Fatalf("the Job has IDs: %v", pod.Spec.SecurityContext)
	}
	assignUser(&pod.Spec)
	createAll(t, pod)
	kubectlIn(t, c.Namespace, "wait", "pod/job", "--for", "jsonpath={.status.phase}=Succeeded", "--timeout", "3m")
}
