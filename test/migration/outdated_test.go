//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// The links of relays, replies and subscribers lose their mark, as if release 0.1.0 had written them, and clients log in with their
// passwords. All are replaced under traffic.
func TestVersionsReplaceOutdatedLinks(t *testing.T) {
	versionsLong(t)
	plugins := split.LinkPlugins()
	m := layout{source: "3.13.7", target: "4.1.3", plugins: plugins, sourcePlugins: plugins}.start(t, "outdated",
		v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, RollBack: true})
	from := newTenant(t, m.brokers[source], "outdated")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.exchange("ev", "topic", nil)
	from.exchange("rpc", "topic", nil)
	from.queue("a.q", nil, "ev", "#")
	from.queue("stays", nil, "ev", "#", "rpc", "service.*")
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)

	to, heard := m.on("a", from), &tally{}
	from.consume("a.q", heard)
	from.consume("stays", heard)
	for cluster, v := range map[string]*tenant{source: from, "a": to} {
		_, _, deliveries, done := v.subscribe("ev", "order.*")
		defer done()
		heard.follow(cluster, deliveries)
	}
	_, _, _, done := to.subscribe("rpc", "reply.0b0ad1f4-55d9-4c4e-9d0c-1f1f1f1f1f1f")
	defer done()
	const receivers = 4
	until(t, "the links of subscribers and replies exist", func() bool {
		stage := fmt.Sprint("probe", time.Now().UnixNano())
		for cluster, v := range map[string]*tenant{source: from, "a": to} {
			v.send([]letter{{"ev", "order.new", amqp.Publishing{MessageId: stage + "-" + cluster}}})
		}
		forReplies := func(l declaredLink) bool { return strings.HasSuffix(fmt.Sprint(l.Value["dest-exchange"]), "-reply") }
		return sleep(t.Context(), time.Second) && len(heard.of(stage)) == 2*receivers && slices.ContainsFunc(linksOn(t, to.at), forReplies)
	})
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)

	m.operator.Kill()
	leaked := slices.Concat(leak(t, from.at, to.at), leak(t, to.at, from.at))
	sent := []func() int{from.sendSteadily("old", "ev", "order.new"), to.sendSteadily("new", "ev", "order.new")}
	m.program.start()

	for _, l := range leaked {
		l.wantEnded(t)
	}
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	want := []int{receivers * sent[0](), receivers * sent[1]()}
	until(t, fmt.Sprint("these many deliveries arrive: ", want), func() bool {
		return len(heard.of("old")) == want[0] && len(heard.of("new")) == want[1]
	})
	t.Logf("%d links were replaced, and all %v deliveries arrived", len(leaked), want)
}

// A source serves TLS beside plaintext, and each cluster has its own CA. A running shovel gets a new password. It stays as it is while
// the target has the wrong CA, and then changes over.
func TestVersionsChangeAShovelToTLS(t *testing.T) {
	versionsLong(t)
	for _, pair := range [][2]string{{"3.13.7", "4.1.3"}, {"4.3.6", "3.13.7"}} {
		t.Run(pair[0]+"-"+pair[1], func(t *testing.T) { changesToTLS(t, pair[0], pair[1]) })
	}
}

func changesToTLS(t *testing.T, sourceVersion, targetVersion string) {
	name := "tls-" + nameOf(t)
	sourceFiles, targetFiles := certificates(t), certificates(t)
	sourceCA, err := os.ReadFile(filepath.Join(sourceFiles, "ca.pem"))
	must(t, err)
	from := newTenant(t, startNode(t, sourceVersion, name+"-old", nil, "--tls", sourceFiles), name)
	to := newTenant(t, startNode(t, targetVersion, name+"-new", split.ShovelPlugins, "--tls", targetFiles), name)
	const sourceCAFile = "/var/lib/rabbitmq/source-ca.pem"
	_, err = to.at.Run("sh", "-c", `printf %s "$0" > `+sourceCAFile, string(sourceCA))
	must(t, err)

	from.target.Hosts = named(from.target.Hosts)
	from.queue("q", nil)
	to.queue("q", nil)
	heard := &tally{}
	to.consume("q", heard)
	m := newMove(from, to, "q")
	m.object.Spec.Queues[0].Type = ""
	sent := from.sendSteadily("moved", "", "q")
	m.apply()
	until(t, "the shovel delivers", func() bool { return len(heard.of("moved")) > 0 })

	m.operator.Kill()
	leaked := leak(t, to.at, from.at)
	m.program.start()
	leaked[0].wantEnded(t)

	trustFile := func(file string) {
		var secret corev1.Secret
		must(t, lab.Kube.Get(t.Context(), client.ObjectKey{Namespace: name, Name: "target"}, &secret))
		secret.Data["authoritiesFile"] = []byte(file)
		must(t, lab.Kube.Update(t.Context(), &secret))
	}
	shovel := func() (uri url.URL) {
		until(t, "the shovel is declared", func() bool {
			all := slices.DeleteFunc(linksOn(t, to.at), declaredLink.scratch)
			if len(all) == 1 {
				uri = *all[0].peer()
			}
			return len(all) == 1
		})
		return uri
	}
	plain := shovel()
	trustFile("/etc/rabbitmq/ca.pem")
	for _, runs := range []bool{true, false} {
		until(t, "a trial begins and ends", func() bool { return slices.ContainsFunc(linksOn(t, to.at), declaredLink.scratch) == runs })
	}
	if now := shovel(); now.String() != plain.String() {
		t.Fatal("the shovel was replaced by one that cannot verify the source")
	}

	trustFile(sourceCAFile)
	until(t, "the source has one connection of a link, with TLS", func() bool {
		var connections []struct {
			User string
			SSL  bool
		}
		call(t, from.at, http.MethodGet, "connections", nil, &connections)
		var secured []bool
		for _, c := range connections {
			if c.User == plain.User.Username() {
				secured = append(secured, c.SSL)
			}
		}
		return slices.Equal(secured, []bool{true})
	})
	want := sent()
	until(t, fmt.Sprintf("all %d messages arrive", want), func() bool { return len(heard.of("moved")) == want })
	t.Logf("all %d messages arrived", want)
	m.remove()
	if left := append(from.helpers(), to.helpers()...); len(left) > 0 {
		t.Errorf("left on the brokers: %v", left)
	}
}

// sendSteadily publishes confirmed messages. stop returns how many those were.
func (v *tenant) sendSteadily(stage, exchange, key string) (stop func() int) {
	channel, done := v.channel()
	must(v.t, channel.Confirm(false))
	ctx, cancel := context.WithCancel(v.t.Context())
	var sending sync.WaitGroup
	sent := 0
	sending.Go(func() {
		defer done()
		for ; sleep(ctx, 20*time.Millisecond); sent++ {
			message := amqp.Publishing{MessageId: fmt.Sprint(stage, "-", sent), DeliveryMode: amqp.Persistent}
			confirm, err := channel.PublishWithDeferredConfirm(exchange, key, false, false, message)
			if err != nil || !confirm.Wait() {
				v.t.Errorf("message %s was not confirmed: %v", message.MessageId, err)
				return
			}
		}
	})
	v.t.Cleanup(sending.Wait)
	return func() int {
		cancel()
		sending.Wait()
		return sent
	}
}

// declaredLink is the runtime parameter of a shovel or an upstream.
type declaredLink struct {
	VHost, Component, Name string
	Value                  map[string]any
}

func linksOn(t *testing.T, b *brokers.Broker) (all []declaredLink) {
	t.Helper()
	for _, component := range []string{"shovel", "federation-upstream"} {
		var some []declaredLink
		call(t, b, http.MethodGet, "parameters/"+component, nil, &some)
		all = append(all, some...)
	}
	return slices.DeleteFunc(all, func(l declaredLink) bool { return l.peer() == nil })
}

func (l declaredLink) scratch() bool { return strings.Contains(l.Name, "-rehearsal-") }

// peer returns the first URI with a password; nil for none.
func (l declaredLink) peer() *url.URL {
	for _, key := range []string{"src-uri", "dest-uri", "uri"} {
		if list, _ := l.Value[key].([]any); len(list) > 0 {
			if uri, err := url.Parse(fmt.Sprint(list[0])); err == nil && uri.User != nil {
				return uri
			}
		}
	}
	return nil
}

func call(t *testing.T, b *brokers.Broker, method, path string, body []byte, reply any) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, b.Management+"/api/"+path, bytes.NewReader(body))
	must(t, err)
	request.SetBasicAuth(b.Username, b.Password)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode >= http.StatusBadRequest {
		t.Fatalf("%s %s: %s", method, path, response.Status)
	}
	if reply != nil {
		must(t, json.NewDecoder(response.Body).Decode(reply))
	}
}

// leakedLogin is a connection with the password of a link.
type leakedLogin struct {
	name, address string
	connection    *amqp.Connection
}

// leak removes the mark from the links of a broker, and logs in to their peer with each password.
func leak(t *testing.T, runner, peer *brokers.Broker) (all []leakedLogin) {
	t.Helper()
	for _, l := range linksOn(t, runner) {
		marked, err := json.Marshal(map[string]any{"value": l.Value})
		must(t, err)
		unmarked := bytes.ReplaceAll(marked, []byte(`\u0026`+broker.GenerationOption+"="+link.Generation), nil)

		// The broker accepts a shovel only from a user with access to its vhost.
		call(t, runner, http.MethodPut, "permissions/"+l.VHost+"/"+runner.Username, []byte(`{"configure":".*","write":".*","read":".*"}`), nil)
		call(t, runner, http.MethodPut, "parameters/"+l.Component+"/"+l.VHost+"/"+l.Name, unmarked, nil)

		address := url.URL{Scheme: "amqp", User: l.peer().User, Host: peer.Target().Hosts, Path: "/" + l.VHost}
		connection, err := amqp.Dial(address.String())
		must(t, err)
		all = append(all, leakedLogin{name: l.Component + " " + l.Name, address: address.String(), connection: connection})
	}
	if len(all) == 0 {
		t.Fatalf("%s runs no link", runner.Name)
	}
	return all
}

// wantEnded waits until the broker has closed the connection, and checks that it rejects the password.
func (l leakedLogin) wantEnded(t *testing.T) {
	t.Helper()
	until(t, "the connection with the old password of "+l.name+" is closed", l.connection.IsClosed)
	if connection, err := amqp.Dial(l.address); err == nil {
		_ = connection.Close()
		t.Errorf("the old password of %s still works", l.name)
	}
}
