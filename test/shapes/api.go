package shapes

import (
	"encoding/json"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const node = "rabbit@shape"

// api is a management API that can only be read. Unlike package brokertest, it has clients and traffic, and takes linear time.
type api struct {
	*Broker
	// lists has the rows of each resource by vhost. The empty name stands for all.
	lists   map[string]map[string][]row
	started time.Time
}

// API returns the management API of a broker whose consumed queues each have ten messages a second.
func (b *Broker) API() http.Handler {
	a := &api{Broker: b, lists: map[string]map[string][]row{}, started: time.Now().Add(-time.Hour)}
	consumers := a.addClients()

	vhosts := b.byVHost()
	for _, name := range slices.Sorted(maps.Keys(vhosts)) {
		v := vhosts[name]
		for _, q := range v.Queues {
			a.add("queues", name, a.runningQueue(q, consumers[[2]string{name, q.Name}]))
		}
		for _, e := range v.Exchanges {
			listed := exchangeRow(e)
			listed["policy"] = e.Policy
			a.add("exchanges", name, listed)
		}
		a.add("bindings", name, rowsOf(v.Bindings, bindingRow)...)
		a.add("policies", name, rowsOf(v.Policies, policyRow)...)
		a.add("operator-policies", name, rowsOf(v.OperatorPolicies, policyRow)...)
	}

	a.lists["vhosts"] = map[string][]row{"": b.vhostRows()}
	a.lists["users"] = map[string][]row{"": b.userRows()}
	a.lists["permissions"] = map[string][]row{"": b.permissionRows()}
	a.lists["parameters"] = map[string][]row{"": b.shovelRows(), "shovel": b.shovelRows()}
	a.lists["nodes"] = map[string][]row{"": {{"name": node, "running": true, "uptime": counter{a.started, 1000}, "processors": 8,
		"mem_used": 1 << 30, "mem_limit": 1 << 34, "disk_free": 1 << 40, "disk_free_limit": 1 << 30, "rabbitmq_version": Version}}}
	return a.routes()
}

func (a *api) add(resource, vhost string, rows ...row) {
	if a.lists[resource] == nil {
		a.lists[resource] = map[string][]row{}
	}
	a.lists[resource][vhost] = append(a.lists[resource][vhost], rows...)
	a.lists[resource][""] = append(a.lists[resource][""], rows...)
}

// counter grows at a rate.
type counter struct {
	since time.Time
	rate  float64
}

// MarshalJSON implements json.Marshaler.
func (c counter) MarshalJSON() ([]byte, error) {
	return json.Marshal(math.Floor(c.rate * time.Since(c.since).Seconds()))
}

func (a *api) traffic(queues int) row {
	count := counter{a.started, 10 * float64(queues)}
	return row{"publish": count, "publish_details": row{"rate": count.rate}, "confirm": count, "deliver": count, "deliver_get": count, "ack": count}
}

func (a *api) runningQueue(q broker.Queue, consumers int) row {
	ready := broker.NumberOf(q.Ready).Value
	listed := queueRow(q)
	maps.Copy(listed, row{"exclusive": q.Exclusive, "state": "running", "node": node, "policy": q.Policy, "operator_policy": q.OperatorPolicy,
		"effective_policy_definition": table(q.EffectiveDefinition), "consumers": consumers,
		"messages": ready, "messages_ready": ready, "messages_unacknowledged": 0, "message_bytes": 1000 * ready})
	if consumers > 0 {
		listed["message_stats"] = a.traffic(consumers)
	}
	if q.HasMembers() {
		maps.Copy(listed, row{"leader": node, "members": []string{node}, "online": []string{node}})
	}
	return listed
}

// addClients returns the number of consumers by vhost and queue.
func (a *api) addClients() map[[2]string]int {
	consumers := map[[2]string]int{}
	for _, c := range a.Connections {
		channel := c.Name + " (1)"
		a.add("connections", c.VHost, row{"name": c.Name, "vhost": c.VHost, "user": "app", "node": node, "peer_host": "192.0.2.1",
			"protocol": "AMQP 0-9-1", "frame_max": 131072, "channel_max": 2047})
		a.add("channels", c.VHost, row{"name": channel, "vhost": c.VHost, "user": "app", "connection_details": row{"name": c.Name},
			"confirm": true, "consumer_count": len(c.Queues), "message_stats": a.traffic(len(c.Queues))})

		details := row{"name": channel, "connection_name": c.Name, "user": "app", "node": node, "number": 1, "peer_host": "192.0.2.1", "peer_port": 50000}
		for _, queue := range c.Queues {
			consumers[[2]string{c.VHost, queue}]++
			a.add("consumers", c.VHost, row{"queue": row{"vhost": c.VHost, "name": queue}, "channel_details": details,
				"consumer_tag": "amq.ctag-" + queue, "ack_required": true, "prefetch_count": 50, "exclusive": false, "arguments": row{},
				"active": true, "activity_status": "up", "consumer_timeout": 1800000})
		}
	}
	return consumers
}

func (a *api) routes() http.Handler {
	routes := http.NewServeMux()
	serve := func(pattern string, answer func(*http.Request) any) {
		routes.HandleFunc("GET /api/"+pattern, func(w http.ResponseWriter, r *http.Request) { _ = json.NewEncoder(w).Encode(answer(r)) })
	}

	serve("whoami", func(*http.Request) any { return row{"name": "admin", "tags": []string{broker.Administrator}} })
	serve("overview", func(*http.Request) any { return a.overview() })
	serve("queues/{vhost}/{queue}", func(*http.Request) any { return row{} })
	serve("vhosts/{vhost}/channels", func(r *http.Request) any { return paged(r, a.lists["channels"][r.PathValue("vhost")]) })
	serve("{resource}", func(r *http.Request) any { return paged(r, a.lists[r.PathValue("resource")][""]) })
	serve("", func(r *http.Request) any { return a.ofVHost(r) })
	return routes
}

// ofVHost answers /api/RESOURCE/VHOST, and any longer path with an empty list. A ServeMux takes the name of the vhost "/" for no name.
func (a *api) ofVHost(r *http.Request) any {
	resource, vhost, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/api/"), "/")
	if resource == "vhosts" {
		return row{"name": vhost}
	}
	return paged(r, a.lists[resource][vhost])
}

func (a *api) overview() row {
	totals := row{}
	for _, resource := range []string{"queues", "exchanges", "connections", "channels", "consumers"} {
		totals[resource] = len(a.lists[resource][""])
	}
	return row{"rabbitmq_version": Version, "cluster_name": "shape", "node": node, "rates_mode": "basic", "object_totals": totals,
		"message_stats": a.traffic(len(a.lists["consumers"][""]))}
}

func paged(r *http.Request, rows []row) any {
	if rows == nil {
		rows = []row{}
	}
	number, err := strconv.Atoi(r.URL.Query().Get("page"))
	if err != nil {
		return rows
	}

	const size = 500
	page := rows[min(len(rows), (number-1)*size):min(len(rows), number*size)]
	return row{"items": page, "page": number, "page_count": (len(rows) + size - 1) / size, "total_count": len(rows)}
}
