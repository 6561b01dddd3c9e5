//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/applications/ledger"
	"github.com/warren-mq/warren/test/cluster"
	"github.com/warren-mq/warren/test/printedfix"
)

const (
	tlsNamespace = "e2e-stock-tls"
	// The source grants the split's namespace nothing, so Warren knows of it only what any broker reports.
	tlsSourceNamespace = "e2e-stock-tls-source"
	tlsSourceHost      = "legacy." + tlsSourceNamespace + ".svc"
	tlsRepointedHost   = "notify-rabbit." + tlsNamespace + ".svc"
)

// TestTheTLSGuideSplitsACluster runs the commands of docs/migration/splitting-with-tls.md, with other addresses, sizes and durations.
// Its reader first issues a wrong certificate. Node.js uses the login of the connection Secret and verifies a repointed name, an
// autoscaler is only an administrator, and a device with a client certificate connects after the approval.
func TestTheTLSGuideSplitsACluster(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	shareMachine(t, tlsNamespace)
	haveVersions(t, "4.1")
	g := openTLSGuide(t)
	s := g.startSource()
	target := k.Rabbit(tlsNamespace, nodeNotify.class)
	target.Secure = true

	notify, process := g.deployNotify("before")
	notify.openLedger()
	g.follow(g.next("source-rabbitmq"), "=admin", "=planner", "=secret", "=planner-secret")

	issue := g.next("openssl")
	g.follow(issue, ",DNS:notify-rabbit.shop.svc", "", "-CA ca.crt -CAkey ca.key", "-CA other.crt -CAkey other.key",
		"--from-file=ca.crt", "--from-file=ca.crt=other.crt")
	const indent = "\n            "
	g.follow(g.next("kind: ClusterSplit"), "\nspec:\n", "\nspec:\n  migration: {quiet: "+serviceQuiet.Duration.String()+"}\n",
		"replicas: 3", "replicas: 1"+indent+"storage: {size: 1Gi, deletionPolicy: Delete}"+indent+
			"resources: {limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 50m, memory: 256Mi}}")
	s.await("the name and the CA block the plan", func(is *v1alpha1.ClusterSplit) bool {
		blockers := condition(is, is.Status.Conditions, v1alpha1.ConditionExecutable)
		return strings.Contains(blockers, "[name:"+tlsRepointedHost+"]") && strings.Contains(blockers, "[ca]")
	})
	g.follow(issue)

	// An edit of the spec spares the test the two minutes until the next plan. This entry only removes a note.
	s.patch(types.MergePatchType, `{"spec": {"acceptedDifferences": ["name:`+tlsSourceHost+`"]}}`)

	plan := g.follow(g.next("ExternalName"))
	g.follow(g.next("approve"), "b41f9c02", regexp.MustCompile(`\b[0-9a-f]{8}\b`).FindString(plan))
	g.admitLateDevice(s)
	g.follow(g.next("Moved"), "1h", "10m")

	asPlanner := nodeNotify
	asPlanner.user = "planner"
	s.consumesOnly(asPlanner, target, s.source)

	s.patch(types.JSONPatchType, `[{"op": "add", "path": "/spec/classes/0/rollBack", "value": true}]`)
	s.settles()
	s.consumesOnly(asPlanner, s.source, target)
	s.patch(types.JSONPatchType, `[{"op": "remove", "path": "/spec/classes/0/rollBack"}]`)
	s.settles()

	g.follow(g.next("sourceRetention"), "168h", "0s", "169h", "10m")
	notify.closeLedger()
	if len(g.blocks) > 0 {
		t.Errorf("%d blocks have not run", len(g.blocks))
	}

	process.stop()
	kubectlIn(t, tlsSourceNamespace, "delete", "wlc/legacy", "--wait=false")
	g.redeploy(target)
}

// tlsGuide is the page with its reader's files.
type tlsGuide struct {
	*guide
	roots *x509.CertPool
}

func openTLSGuide(t *testing.T) *tlsGuide {
	g := &tlsGuide{guide: openGuide(t, tlsNamespace, "docs/migration/splitting-with-tls.md"), roots: x509.NewCertPool()}
	g.run(`issue() { openssl req -x509 -newkey rsa:2048 -noenc -days 400 -subj /CN=$1 -keyout $1.key -out $1.crt "${@:2}" 2>/dev/null; }
		leaf() { issue "$@" -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE; }
		issue ca; issue other; leaf device; leaf legacy -addext 'subjectAltName=NAMES'`,
		"NAMES", fmt.Sprintf("DNS:%s,DNS:*.legacy-nodes.%s.svc,DNS:%s", tlsSourceHost, tlsSourceNamespace, tlsRepointedHost))

	ca, err := os.ReadFile(filepath.Join(g.directory, "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	g.roots.AppendCertsFromPEM(ca)
	return g
}

// follow runs a block with the addresses of the test.
func (g *tlsGuide) follow(block string, replace ...string) string {
	g.t.Helper()
	return g.run(block, append(replace, ".shop.", "."+tlsNamespace+".", "rabbit.example.org", tlsSourceHost)...)
}

func (g *tlsGuide) startSource() *serviceSplit {
	ownNamespace(g.t, tlsSourceNamespace)
	g.run("kubectl -n " + tlsSourceNamespace + " create secret generic legacy-tls " +
		"--from-file=tls.crt=legacy.crt --from-file=tls.key=legacy.key --from-file=ca.crt")
	g.run("kubectl create service externalname notify-rabbit --external-name " + tlsSourceHost + ".cluster.local")

	c := single(tlsSourceNamespace, "legacy", "4.1")
	c.Spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: "legacy-tls"}, Required: true}
	c.Spec.Plugins = []string{"rabbitmq_auth_mechanism_ssl"}
	c.Spec.Config = printedfix.Lines("consumer_timeout = 86400000, auth_mechanisms.1 = PLAIN, auth_mechanisms.2 = EXTERNAL, " +
		"ssl_options.verify = verify_peer, ssl_options.fail_if_no_peer_cert = false, ssl_cert_login_from = common_name")
	createAll(g.t, c)
	installStock(g.t)

	source := k.Rabbit(tlsSourceNamespace, c.Name)
	source.Secure = true
	s := newServiceSplit(g.t, source, "device")
	s.key = client.ObjectKey{Namespace: tlsNamespace, Name: "split"}
	s.addUser("autoscaler", stockPassword, "administrator")
	return s
}

// deployNotify starts Node.js with a ledger of its own, because each process numbers its messages from 0.
func (g *tlsGuide) deployNotify(name string) (*stockRun, deployment) {
	class := nodeNotify.class
	run := &stockRun{t: g.t, classes: []string{class}, ledger: ledger.New(), deliveries: map[string][]time.Time{}, latest: map[string]time.Time{}}
	environment := []string{"AMQP_URL=amqps://planner:planner-secret@" + tlsRepointedHost + ":5671", "KEYS=" + class + " " + keyForAll,
		"NODE_EXTRA_CA_CERTS=" + filepath.Join(g.directory, "ca.crt")}

	return run, startCommand(g.t, name, strings.Fields(nodeNotify.commands[0]), environment, func(out io.Reader) { run.read(class, out) })
}

// dialDevice logs in with the client certificate. This machine does not resolve Services, so it follows their aliases itself.
func (g *tlsGuide) dialDevice(ctx context.Context) (*amqp.Connection, error) {
	pair, err := tls.LoadX509KeyPair(filepath.Join(g.directory, "device.crt"), filepath.Join(g.directory, "device.key"))
	if err != nil {
		return nil, err
	}

	var service corev1.Service
	for host := tlsRepointedHost; host != ""; host = service.Spec.ExternalName {
		labels := strings.Split(host, ".")
		service = corev1.Service{}
		if err := k.Client.Get(ctx, client.ObjectKey{Namespace: labels[1], Name: labels[0]}, &service); err != nil {
			return nil, err
		}
	}
	return amqp.DialTLS_ExternalAuth("amqps://"+service.Spec.ClusterIP+":5671",
		&tls.Config{RootCAs: g.roots, ServerName: tlsRepointedHost, Certificates: []tls.Certificate{pair}})
}

// deployDevice connects a device, which reconnects until the test ends.
func (g *tlsGuide) deployDevice() {
	g.t.Helper()
	ctx := g.t.Context()
	connection, err := g.dialDevice(ctx)
	if err != nil {
		g.t.Fatalf("the device cannot log in: %v", err)
	}

	go func() {
		// The pause is the device's reconnect delay.
		for ; ctx.Err() == nil; time.Sleep(time.Second) {
			if !connection.IsClosed() {
				continue
			}
			if next, err := g.dialDevice(ctx); err == nil {
				connection = next
			}
		}
		_ = connection.Close()
	}()
}

// admitLateDevice connects the device after the approval, and applies the fix that its class then waits for.
func (g *tlsGuide) admitLateDevice(s *serviceSplit) {
	target := &v1alpha1.WorkloadCluster{}
	eventually(g.t, 2*time.Minute, "the target is created", func(ctx context.Context) (string, error) {
		return "", k.Client.Get(ctx, client.ObjectKey{Namespace: tlsNamespace, Name: nodeNotify.class}, target)
	})
	g.deployDevice()

	fix := ""
	s.await("the class waits for a fix", func(is *v1alpha1.ClusterSplit) bool {
		for _, class := range is.Status.Classes {
			if class.Home != v1alpha1.HomeSource {
				g.t.Fatal("the class has moved, and the device is locked out")
			}
			fix = class.WaitsFor
		}
		return strings.Contains(fix, "device") && strings.Contains(fix, "mechanism:EXTERNAL")
	})
	g.run("kubectl warren status csplit/split")

	fixed := target.DeepCopy()
	printedfix.Apply(&fixed.Spec, fix)
	if err := k.Client.Patch(g.t.Context(), fixed, client.MergeFrom(target)); err != nil {
		g.t.Fatal(err)
	}
}

// redeploy starts every application again, with the configuration that it had on the source.
func (g *tlsGuide) redeploy(target *cluster.Rabbit) {
	notify, _ := g.deployNotify("after")
	notify.openLedger()
	g.deployDevice()

	autoscaler := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: g.roots, ServerName: tlsRepointedHost}}}
	address := fmt.Sprintf("https://autoscaler:%s@%s:15671/api/", stockPassword, podAddresses(g.t, target)[0])
	for path, want := range map[string]int{"queues/%2F/" + nodeNotify.queue: http.StatusOK, "users": http.StatusUnauthorized} {
		response, err := autoscaler.Get(address + path)
		if err != nil {
			g.t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != want {
			g.t.Errorf("the autoscaler gets %s for %s", response.Status, path)
		}
	}

	type consumer struct {
		Timeout int64 `json:"consumer_timeout"`
	}
	eventually(g.t, time.Minute, "the consumer has the source's timeout", func(ctx context.Context) (string, error) {
		var consumers []consumer
		err := target.Call(ctx, http.MethodGet, "consumers", nil, &consumers)
		if !slices.Contains(consumers, consumer{Timeout: (24 * time.Hour).Milliseconds()}) {
			return fmt.Sprint(consumers), err
		}
		return "", err
	})
	notify.closeLedger()
}
