package shapes

import (
	"cmp"
	"encoding/json"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// row is an object as the management API and an export write it.
type row map[string]any

func rowsOf[T any](all []T, of func(T) row) []row {
	rows := make([]row, len(all))
	for i, one := range all {
		rows[i] = of(one)
	}
	return rows
}

func table(values map[string]any) row {
	out := row{}
	for key, value := range values {
		out[key] = value
	}
	return out
}

func queueRow(q broker.Queue) row {
	arguments := table(q.Arguments)
	arguments["x-queue-type"] = q.Type
	return row{"vhost": q.VHost, "name": q.Name, "type": q.Type, "durable": q.Durable, "auto_delete": q.AutoDelete, "arguments": arguments}
}

func exchangeRow(e broker.Exchange) row {
	return row{"vhost": e.VHost, "name": e.Name, "type": e.Type, "durable": true, "arguments": table(e.Arguments)}
}

func bindingRow(b broker.Binding) row {
	kind := "queue"
	if b.ToExchange {
		kind = "exchange"
	}
	return row{"vhost": b.VHost, "source": b.Source, "destination": b.Destination, "destination_type": kind, "routing_key": b.RoutingKey,
		"arguments": table(b.Arguments), "properties_key": cmp.Or(b.RoutingKey, "~")}
}

func policyRow(p broker.Policy) row {
	return row{"vhost": p.VHost, "name": p.Name, "pattern": p.Pattern, "apply-to": p.ApplyTo, "priority": p.Priority, "definition": p.Definition}
}

// Export returns the definitions export of a broker.
func (b *Broker) Export() ([]byte, error) {
	lists := map[string][]row{
		"exchanges": rowsOf(b.Exchanges, exchangeRow), "policies": rowsOf(b.Policies, policyRow),
		"vhosts": b.vhostRows(), "users": b.userRows(), "permissions": b.permissionRows(), "parameters": b.shovelRows(),
	}
	for _, p := range b.OperatorPolicies {
		lists["parameters"] = append(lists["parameters"], row{"vhost": p.VHost, "component": "operator_policy", "name": p.Name, "value": policyRow(p)})
	}

	exclusive := map[string]bool{}
	for _, q := range b.Queues {
		if exclusive[q.Name] = q.Exclusive; !q.Exclusive {
			lists["queues"] = append(lists["queues"], queueRow(q))
		}
	}
	for _, one := range b.Bindings {
		if !exclusive[one.Destination] {
			lists["bindings"] = append(lists["bindings"], bindingRow(one))
		}
	}

	export := row{"rabbitmq_version": Version}
	for name, rows := range lists {
		export[name] = rows
	}
	return json.Marshal(export)
}

func (b *Broker) vhostRows() (rows []row) {
	for _, v := range b.VHosts {
		rows = append(rows, row{"name": v.Name, "cluster_state": row{node: "running"}})
	}
	return rows
}

func (b *Broker) userRows() (rows []row) {
	for _, u := range b.Users {
		rows = append(rows, row{"name": u.Name, "password_hash": "", "tags": []string{}})
	}
	return rows
}

func (b *Broker) permissionRows() (rows []row) {
	for _, p := range b.Permissions {
		rows = append(rows, row{"user": p.User, "vhost": p.VHost, "configure": p.Configure, "write": p.Write, "read": p.Read})
	}
	return rows
}

func (b *Broker) shovelRows() (rows []row) {
	for _, p := range b.Parameters {
		rows = append(rows, row{"vhost": p.VHost, "component": p.Component, "name": p.Name, "value": p.Value})
	}
	return rows
}
