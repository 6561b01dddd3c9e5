//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/test/brokers"
)

// neighbourTags are the tags of the users of the vhost /. None has a permission in the vhost billing.
var neighbourTags = map[string][]string{"untagged": nil, "manager": {"management"}, "watcher": {"monitoring"}}

const neighbourPassword = "neighbour"

// listings are the paths of the management API that show the objects of others.
var listings = []string{"overview", "nodes", "vhosts", "users", "permissions", "topic-permissions", "definitions", "parameters",
	"global-parameters", "policies", "operator-policies", "vhost-limits", "queues", "exchanges", "bindings", "connections", "channels",
	"consumers", "shovels", "federation-links"}

// What each neighbour can read and reach on every cluster of a split is compared with what it could on the source before.
func TestVersionsOfWhatASplitOpens(t *testing.T) {
	versionsLong(t)
	for i, pair := range [][2]string{{"3.10.8", "3.10.8"}, {"3.13.7", "3.13.7"}, {"3.13.7", "4.1.3"}, {"4.1.3", "4.3.6"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			clusters := layout{source: pair[0], target: pair[1], plugins: allPlugins,
				sourcePlugins: split.LinkPlugins()}
			class := v1alpha1.SplitClass{Name: "a", Queues: []string{".*"}, QueueType: v1alpha1.SplitToClassic, Service: true}
			m := clusters.start(t, fmt.Sprint("opens-", i), class)
			billing := m.addNeighbours()
			before := m.accessOn(source)

			// The target starts with the plugin's default, as one of release 0.1.0 did.
			m.apply()
			m.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, string(split.EventsDisclosePasswords))
			m.moveEvents("a")
			m.approve()
			m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

			m.addsNoLinkWhileEventsAreRead(billing)
			m.opensNothing(billing, before)
		})
	}
}

// addNeighbours fills the vhosts / and billing of the source, and returns the latter.
func (m *mesh) addNeighbours() *tenant {
	ctx, api := m.t.Context(), admin(m.t, m.brokers[source])
	for name, tags := range neighbourTags {
		must(m.t, api.PutUser(ctx, broker.User{Name: name, Password: neighbourPassword, Tags: tags}))
		must(m.t, api.PermitAll(ctx, name, "/"))
	}
	must(m.t, api.PutQueue(ctx, broker.Queue{VHost: "/", Name: "shop", Durable: true}))

	billing := newTenant(m.t, m.brokers[source], "billing")
	must(m.t, billing.api.PermitAll(ctx, billing.at.Username, billing.vhost))
	billing.queue("invoices", nil, "amq.fanout", "")
	return billing
}

// moveEvents does what the operator does for a WorkloadCluster, whose Jobs do not run here.
func (m *mesh) moveEvents(cluster string) {
	ctx, b := m.t.Context(), m.brokers[cluster]
	api := admin(m.t, b)
	nodes, err := api.Nodes(ctx)
	must(m.t, err)

	// A reader of the events is bound already.
	must(m.t, api.PutQueue(ctx, broker.Queue{VHost: "/", Name: "reader", Durable: true}))
	must(m.t, api.PutBinding(ctx, broker.Binding{VHost: "/", Source: broker.EventExchange, Destination: "reader", RoutingKey: "#"}))

	_, err = b.Run(desired.MoveEvents([]string{nodes[0].Name}).Commands[0]...)
	must(m.t, err)
	must(m.t, api.DeleteQueue(ctx, "/", "reader"))

	outlets, err := api.EventOutlets(ctx)
	if err != nil || len(outlets) != 1 || outlets[0].VHost != broker.PrivateEventVHost {
		m.t.Fatalf("without a permission in their vhost, the events are found in %+v, %v", outlets, err)
	}
	must(m.t, api.PermitAll(ctx, b.Username, broker.PrivateEventVHost))
}

// addsNoLinkWhileEventsAreRead lets a neighbour read the events of a running split for a while.
func (m *mesh) addsNoLinkWhileEventsAreRead(billing *tenant) {
	ctx, api := m.t.Context(), admin(m.t, m.brokers["a"])
	until(m.t, "the operator follows the private events", func() bool {
		_, err := api.Queue(ctx, broker.PrivateEventVHost, relay.EventQueue(m.object, m.object.Namespace+"/a"))
		return err == nil
	})

	must(m.t, api.PermitAll(ctx, "untagged", broker.PrivateEventVHost))
	m.warns(`"untagged"`)
	eavesdropper := m.neighbour("a", "untagged", broker.PrivateEventVHost)
	eavesdropper.api = api
	eavesdropper.queue("heard", nil, broker.EventExchange, "#")

	m.on("a", billing).queue("reminders", nil, "amq.fanout", "")
	m.degraded("reminders", `"untagged"`)

	var keys []string
	for _, event := range eavesdropper.take("heard", nil) {
		keys = append(keys, event.RoutingKey)
		if strings.Contains(fmt.Sprint(event.Headers), "amqp://warren-") {
			m.t.Errorf("the event %s has the address of a link", event.RoutingKey)
		}
	}
	if !slices.Contains(keys, "queue.created") {
		m.t.Errorf("the private exchange has published only %q", keys)
	}

	must(m.t, api.DeleteQueue(ctx, broker.PrivateEventVHost, "heard"))
	must(m.t, api.DeletePermission(ctx, "untagged", broker.PrivateEventVHost))
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	billing.send(letters(20, "amq.fanout", "key", ""))
	m.on("a", billing).gets("reminders", 20, "key")
}

// opensNothing compares while both kinds of link run, and again while they report their failures.
func (m *mesh) opensNothing(billing *tenant, before []string) {
	for cluster := range m.brokers {
		_, _, _, done := m.on(cluster, billing).subscribe("amq.topic", "#")
		defer done()
		until(m.t, cluster+" has a federation link", func() bool {
			_, body := get(m.t, m.brokers[cluster].Target(), "federation-links")
			return strings.Contains(body, "running")
		})
	}
	m.hasNoMoreAccess(before)

	for _, line := range m.lines {
		line.Cut()
	}
	until(m.t, "a shovel and a federation link report their failures", func() bool {
		_, shovels := get(m.t, m.brokers["a"].Target(), "shovels")
		_, links := get(m.t, m.brokers["a"].Target(), "federation-links")
		return !strings.Contains(shovels, `"running"`) && strings.Contains(links, `"error"`)
	})
	m.hasNoMoreAccess(before)
}

func (m *mesh) hasNoMoreAccess(before []string) {
	m.t.Helper()
	if len(m.linkPasswords()) == 0 {
		m.t.Fatal("the split has no link")
	}
	for cluster := range m.brokers {
		for _, access := range m.accessOn(cluster) {
			if !slices.Contains(before, access) {
				m.t.Errorf("only after the split, on %s: %s", cluster, access)
			}
		}
	}
}

func (m *mesh) neighbour(cluster, user, vhost string) *tenant {
	at := m.brokers[cluster].Target()
	at.Username, at.Password = user, neighbourPassword
	return &tenant{t: m.t, at: m.brokers[cluster], vhost: vhost, target: at}
}

// accessOn lists in sentences what the neighbours can read and reach on a cluster.
func (m *mesh) accessOn(cluster string) (all []string) {
	vhosts, err := admin(m.t, m.brokers[cluster]).VHosts(m.t.Context())
	must(m.t, err)

	for user := range neighbourTags {
		var access []string
		for _, vhost := range vhosts {
			access = append(access, m.neighbour(cluster, user, vhost).reach()...)
		}
		access = append(access, m.listingsOf(m.neighbour(cluster, user, "/"))...)
		for _, one := range access {
			all = append(all, user+" "+one)
		}
	}
	return all
}

// listingsOf returns the listings that a user can read, and whether they show the other vhost or a password.
func (m *mesh) listingsOf(user *tenant) (access []string) {
	passwords := m.linkPasswords()
	for _, path := range listings {
		status, body := get(m.t, user.target, path)
		if status != http.StatusOK {
			continue
		}

		access = append(access, "reads "+path)
		if strings.Contains(body, "billing") {
			access = append(access, "sees the names of the other vhost")
		}
		if slices.ContainsFunc(passwords, func(password string) bool { return strings.Contains(body, password) }) {
			access = append(access, "finds the password of a link in "+path)
		}
	}
	return access
}

var linkPassword = regexp.MustCompile(`amqps?://warren-[^:]+:([^@]+)@`)

func (m *mesh) linkPasswords() (passwords []string) {
	for _, b := range m.brokers {
		_, body := get(m.t, b.Target(), "parameters")
		for _, match := range linkPassword.FindAllStringSubmatch(body, -1) {
			passwords = append(passwords, match[1])
		}
	}
	return passwords
}

const logExchange = "amq.rabbitmq.log"

// reach tries the tenant's vhost over AMQP, with each queue and each exchange.
func (v *tenant) reach() (access []string) {
	address := url.URL{Scheme: "amqp", User: url.UserPassword(v.target.Username, v.target.Password), Host: v.target.Hosts}
	connection, err := amqp.DialConfig(address.String(), amqp.Config{Vhost: v.vhost})
	if err != nil {
		return nil
	}
	defer func() { _ = connection.Close() }()

	// A refusal closes the channel.
	try := func(what string, operation func(*amqp.Channel) error) {
		channel, err := connection.Channel()
		must(v.t, err)
		if operation(channel) == nil {
			access = append(access, what+" in "+v.vhost)
		}
		_ = channel.Close()
	}

	access = append(access, "connects to "+v.vhost)
	for _, queue := range namesIn(v.t, v.at, "queues", v.vhost) {
		try("reads queue "+queue, func(c *amqp.Channel) error {
			_, _, err := c.Get(queue, false)
			return err
		})
	}
	for _, exchange := range namesIn(v.t, v.at, "exchanges", v.vhost) {
		try("subscribes to exchange "+exchange, func(c *amqp.Channel) error {
			queue, err := c.QueueDeclare("", false, true, true, false, nil)
			must(v.t, err)
			defer func() { _, _ = c.QueueDelete(queue.Name, false, false, false) }()
			if err := c.QueueBind(queue.Name, "#", exchange, false, nil); err != nil || exchange != logExchange {
				return err
			}

			// Recent versions always declare this exchange, so only a log line in the queue shows access. A broker logs each connection.
			other, err := amqp.DialConfig(address.String(), amqp.Config{Vhost: v.vhost})
			must(v.t, err)
			must(v.t, other.Close())
			time.Sleep(time.Second) // the broker logs asynchronously, and silence has no event to wait for
			if _, found, err := c.Get(queue.Name, true); err != nil || !found {
				return errors.New("the exchange is silent")
			}
			return nil
		})
	}
	return access
}

// namesIn lists the queues or exchanges of a vhost, except temporary queues and Warren's objects. Those carry only the messages of
// their own vhost, whose names the neighbours may all use.
func namesIn(t *testing.T, b *brokers.Broker, kind, vhost string) (names []string) {
	_, body := get(t, b.Target(), kind+"/"+url.PathEscape(vhost))
	var objects []struct{ Name string }
	must(t, json.Unmarshal([]byte(body), &objects))

	for _, object := range objects {
		if !strings.HasPrefix(object.Name, "amq.gen-") && ownership.OfName(object.Name) == ownership.Application {
			names = append(names, object.Name)
		}
	}
	return names
}

// get reads a path of the management API as it is, because the adapter decodes only the fields that Warren needs.
func get(t *testing.T, at broker.Target, path string) (status int, body string) {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, strings.TrimSuffix(at.URL, "/")+"/api/"+path, nil)
	must(t, err)
	request.SetBasicAuth(at.Username, at.Password)

	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	must(t, err)
	return response.StatusCode, string(text)
}
