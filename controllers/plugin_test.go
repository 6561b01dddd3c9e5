//go:build api

package controllers_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/plugin"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// kubeconfigFor writes a kubeconfig whose context names a namespace, and returns its path.
func kubeconfigFor(t *testing.T, namespace string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"c": {Server: superuser.Host, CertificateAuthorityData: superuser.CAData}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{"c": {ClientCertificateData: superuser.CertData, ClientKeyData: superuser.KeyData}},
		Contexts:       map[string]*clientcmdapi.Context{"c": {Cluster: "c", AuthInfo: "c", Namespace: namespace}},
		CurrentContext: "c",
	}, path))
	return path
}

// kubectlWarren calls the plugin as a person does whose kubeconfig names a namespace.
func kubectlWarren(t *testing.T, namespace string, args ...string) (string, error) {
	t.Helper()
	return callPlugin(t, kubeconfigFor(t, namespace), args...)
}

// pluginCommand sets --kubeconfig, because parallel tests share the environment.
func pluginCommand(t *testing.T, kubeconfig string, out io.Writer, args ...string) *cobra.Command {
	t.Helper()
	command := plugin.Command(plugin.Options{NewScheme: func() (*runtime.Scheme, error) { return kube.Scheme(), nil }, Now: time.Now})
	must(t, command.PersistentFlags().Set("kubeconfig", kubeconfig))
	command.SetOut(out)
	command.SetArgs(args)
	return command
}

func callPlugin(t *testing.T, kubeconfig string, args ...string) (string, error) {
	t.Helper()
	var out bytes.Buffer
	err := pluginCommand(t, kubeconfig, &out, args...).ExecuteContext(t.Context())
	return out.String(), err
}

// pluginSays wants a call to succeed and to say something.
func pluginSays(t *testing.T, namespace, want string, args ...string) {
	t.Helper()
	if out, err := kubectlWarren(t, namespace, args...); err != nil || !strings.Contains(out, want) {
		t.Errorf("kubectl warren %s does not say %q: %v\n%s", strings.Join(args, " "), want, err, out)
	}
}

// pluginRefuses wants a call to fail with a reason.
func pluginRefuses(t *testing.T, namespace, want string, args ...string) {
	t.Helper()
	if out, err := kubectlWarren(t, namespace, args...); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("kubectl warren %s does not fail with %q: %v\n%s", strings.Join(args, " "), want, err, out)
	}
}

// twoPages collects output, and interrupts the command after its second write.
type twoPages struct {
	pages     []string
	interrupt context.CancelFunc
}

func (w *twoPages) Write(page []byte) (int, error) {
	if w.pages = append(w.pages, string(page)); len(w.pages) == 2 {
		w.interrupt()
	}
	return len(page), nil
}

func TestAWatchedStatusIsPlainTextInAPipe(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Paused = true })
	must(t, kube.Create(t.Context(), c))
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	out := &twoPages{interrupt: interrupt}
	command := pluginCommand(t, kubeconfigFor(t, c.Namespace), out, "status", "runtime", "--watch")
	must(t, command.ExecuteContext(ctx))
	if len(out.pages) != 2 {
		t.Fatalf("the command wrote %d pages, want 2", len(out.pages))
	}
	for _, page := range out.pages {
		if !strings.Contains(page, "runtime") || strings.Contains(page, "\x1b") {
			t.Errorf("a page lacks the cluster's name or has a control code: %q", page)
		}
	}
}

// Not parallel: it sets an environment variable.
func TestThePluginReadsKUBECONFIG(t *testing.T) {
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Paused = true })
	must(t, kube.Create(t.Context(), c))
	t.Setenv("KUBECONFIG", kubeconfigFor(t, c.Namespace))
	if out, err := callPlugin(t, "", "__complete", "status", ""); err != nil || !strings.Contains(out, "runtime\n") {
		t.Errorf("the plugin does not find the cluster in the namespace of KUBECONFIG: %v\n%s", err, out)
	}
}

// TestThePluginOfKubectl: what people ask of a cluster, and what they order, through Warren itself.
func TestThePluginOfKubectl(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)

	pluginSays(t, c.Namespace, "yes, Ready", "status", "runtime")
	pluginSays(t, "default", "workloadClass: runtime", "status", "runtime", "-n", c.Namespace, "-o", "yaml")
	pluginRefuses(t, c.Namespace, "(found: runtime)", "status", "runtim")
	pluginRefuses(t, "default", "(found: none)", "logs", "runtime")
	pluginRefuses(t, c.Namespace, "specify one WorkloadCluster", "status")
	pluginSays(t, c.Namespace, "runtime\n", "__complete", "status", "")
	pluginSays(t, c.Namespace, "no update of runtime is waiting", "approve", "runtime")

	var admin corev1.Secret
	must(t, get(t, c.Namespace, desired.AdminSecretName(c.Name), &admin))
	password := string(admin.Data[desired.KeyAdminPassword])
	if out, err := kubectlWarren(t, c.Namespace, "credentials", "runtime"); err != nil || strings.Contains(out, password) || !strings.Contains(out, "runtime-admin") {
		t.Errorf("without being asked for the login, the plugin says (%v)\n%s", err, out)
	}
	pluginSays(t, c.Namespace, "export RMQ_PASSWORD="+shell.Command(password), "credentials", "runtime", "-o", "env")
	address, err := kubectlWarren(t, c.Namespace, "credentials", "runtime", "-o", "url")
	must(t, err)
	if parsed, err := url.Parse(strings.TrimSpace(address)); err != nil || parsed.Host != "runtime."+c.Namespace+".svc:5672" {
		t.Errorf("the address is %s: %v", address, err)
	}

	pluginSays(t, c.Namespace, "resume -n "+c.Namespace+" runtime", "pause", "runtime")
	pluginSays(t, c.Namespace, "Paused", "status", "runtime")
	pluginRefuses(t, c.Namespace, "is paused", "restart", "runtime")
	pluginSays(t, c.Namespace, "resumed runtime", "resume", "runtime")
	pluginSays(t, c.Namespace, "one at a time", "restart", "runtime")
	eventually(t, "pods are made anew", func() error {
		var set appsv1.StatefulSet
		must(t, get(t, c.Namespace, c.Name, &set))
		if set.Spec.Template.Annotations["kubectl.kubernetes.io/restartedAt"] == "" {
			return errors.New("the template is as it was")
		}
		return nil
	})
}

// TestTheArchiveForOthersHasNoPassword: debug collects what can be had, says what cannot, and leaves out what nobody else may know.
func TestTheArchiveForOthersHasNoPassword(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	var admin corev1.Secret
	must(t, get(t, c.Namespace, desired.AdminSecretName(c.Name), &admin))
	password := string(admin.Data[desired.KeyAdminPassword])
	edit(t, c, func() { c.Annotations = map[string]string{"note": "the password is " + password} }) // as people do
	packed, err := kubectlWarren(t, c.Namespace, "debug", "runtime", "--file", "-")
	must(t, err)
	files := unpacked(t, strings.NewReader(packed))
	for name, want := range map[string]string{
		"status.txt": "yes, Ready", "status.yaml": "the password is (hidden)", "objects/pods.yaml": "runtime-2", "objects/configmaps.yaml": "vm_memory_high_watermark", "events.txt": "WorkloadCluster/runtime",
		"missing.txt": "the cluster as runtime-0 reports it", // there is no kubelet
	} {
		if !strings.Contains(files["warren-debug/"+name], want) {
			t.Errorf("%s does not have %q:\n%s", name, want, files["warren-debug/"+name])
		}
	}
	for name, text := range files {
		if strings.Contains(text, password) {
			t.Errorf("the password is in %s", name)
		}
	}
}

func unpacked(t *testing.T, packed io.Reader) map[string]string {
	t.Helper()
	plain, err := gzip.NewReader(packed)
	must(t, err)
	out := map[string]string{}
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return out
		}
		must(t, err)
		text, err := io.ReadAll(archive)
		must(t, err)
		out[header.Name] = string(text)
	}
}
