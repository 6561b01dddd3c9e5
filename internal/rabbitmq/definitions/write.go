package definitions

import (
	"encoding/json"
	"maps"
	"strconv"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// JSON is the document in the broker's own form.
func (d Document) JSON() ([]byte, error) {
	w := wire{Version: d.Version, LaterVersion: d.Version}
	for _, u := range d.Users {
		w.Users = append(w.Users, wireUser{Name: u.Name, Hash: u.Hash, Algorithm: u.Algorithm, Password: u.Password, Tags: notNil(u.Tags), Limits: u.Limits})
	}
	for _, v := range d.VHosts {
		w.VHosts = append(w.VHosts, wireVHost{Name: v.Name, Description: v.Description, Tags: notNil(v.Tags), DefaultQueueType: string(v.DefaultQueueType),
			Metadata: &wireMetadata{Description: v.Description, Tags: notNil(v.Tags), DefaultQueueType: string(v.DefaultQueueType), Protected: v.Protected}})
	}
	for _, p := range d.Permissions {
		w.Permissions = append(w.Permissions, wirePermission(p))
	}
	for _, p := range d.TopicPermissions {
		w.TopicPermissions = append(w.TopicPermissions, wireTopicPermission(p))
	}
	for _, p := range d.GlobalParameters {
		w.GlobalParameters = append(w.GlobalParameters, wireParameter{Name: p.Name, Value: p.Value})
	}
	for _, p := range d.Policies {
		w.Policies = append(w.Policies, wireOf(p))
	}
	for _, p := range d.OperatorPolicies {
		inner := wireOf(p)
		inner.VHost, inner.Name = "", ""
		w.Parameters = append(w.Parameters, wireParameter{VHost: p.VHost, Component: componentOperator, Name: p.Name, Value: inner})
	}
	for _, p := range d.Parameters {
		w.Parameters = append(w.Parameters, wireParameter(p))
	}
	for _, q := range d.Queues {
		arguments := maps.Clone(tableOf(q.Arguments))
		if q.Type != "" {
			arguments[argumentType] = string(q.Type)
		}
		w.Queues = append(w.Queues, wireQueue{VHost: q.VHost, Name: q.Name, Durable: &q.Durable, AutoDelete: q.AutoDelete, Arguments: arguments})
	}
	for _, e := range d.Exchanges {
		w.Exchanges = append(w.Exchanges, wireExchange{VHost: e.VHost, Name: e.Name, Type: e.Type, Durable: &e.Durable, AutoDelete: e.AutoDelete,
			Internal: e.Internal, Arguments: tableOf(e.Arguments)})
	}
	for _, b := range d.Bindings {
		kind := KindQueue
		if b.ToExchange {
			kind = KindExchange
		}
		w.Bindings = append(w.Bindings, wireBinding{VHost: b.VHost, Source: b.Source, Destination: b.Destination, DestinationType: string(kind),
			RoutingKey: b.RoutingKey, Arguments: tableOf(b.Arguments)})
	}
	text, err := json.Marshal(w)
	if err != nil {
		return nil, err
	}
	return d.unknown.addTo(text)
}

func wireOf(p broker.Policy) wirePolicy {
	applyTo := p.ApplyTo
	if applyTo == "" {
		applyTo = broker.ApplyToAll
	}
	return wirePolicy{VHost: p.VHost, Name: p.Name, Pattern: p.Pattern, ApplyTo: string(applyTo),
		Priority: json.Number(strconv.Itoa(p.Priority)), Definition: tableOf(p.Definition)}
}

func notNil(list []string) words {
	if list == nil {
		return words{}
	}
	return list
}

func tableOf(m map[string]any) table {
	if m == nil {
		return table{}
	}
	return m
}
