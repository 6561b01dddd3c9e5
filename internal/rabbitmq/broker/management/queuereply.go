package management

import (
	"cmp"
	"encoding/json"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// queueReply is one queue in any of the broker's listings.
type queueReply struct {
	VHost               string          `json:"vhost"`
	Name                string          `json:"name"`
	Type                string          `json:"type"`
	Durable             json.RawMessage `json:"durable"`
	AutoDelete          json.RawMessage `json:"auto_delete"`
	Exclusive           json.RawMessage `json:"exclusive"`
	Arguments           json.RawMessage `json:"arguments"`
	State               string          `json:"state"`
	Node                string          `json:"node"`
	Leader              json.RawMessage `json:"leader"`
	Policy              json.RawMessage `json:"policy"`
	OperatorPolicy      json.RawMessage `json:"operator_policy"`
	EffectiveDefinition json.RawMessage `json:"effective_policy_definition"`
	Mirrors             json.RawMessage `json:"slave_nodes"`
	SynchronisedMirrors json.RawMessage `json:"synchronised_slave_nodes"`
	Members             json.RawMessage `json:"members"`
	Online              json.RawMessage `json:"online"`
	Messages            json.RawMessage `json:"messages"`
	Ready               json.RawMessage `json:"messages_ready"`
	Unacknowledged      json.RawMessage `json:"messages_unacknowledged"`
	Consumers           json.RawMessage `json:"consumers"`
	MessageBytes        json.RawMessage `json:"message_bytes"`
	Segments            json.RawMessage `json:"segments"`
	// MessageStats are absent of queues that nothing ever came to or went from.
	MessageStats struct {
		Published json.RawMessage `json:"publish"`
		Delivered json.RawMessage `json:"deliver_get"`
		Acked     json.RawMessage `json:"ack"`
		AutoAcked json.RawMessage `json:"deliver_no_ack"`
		Ack       struct {
			Rate *float64 `json:"rate"`
		} `json:"ack_details"`
		Publish struct {
			Rate *float64 `json:"rate"`
		} `json:"publish_details"`
		pollsReply
	} `json:"message_stats"`
}

// described is what the listing without statistics says: straight from the metadata store, complete and current.
func (r queueReply) described() broker.Queue {
	return broker.Queue{
		VHost: r.VHost, Name: r.Name, Type: broker.QueueType(r.Type),
		Durable: isTrue(r.Durable), AutoDelete: isTrue(r.AutoDelete), Exclusive: isTrue(r.Exclusive),
		Arguments:           optionalTable(r.Arguments),
		State:               r.state(),
		Node:                r.node(),
		Policy:              r.policyName(r.Policy),
		OperatorPolicy:      r.policyName(r.OperatorPolicy),
		EffectiveDefinition: optionalTable(r.EffectiveDefinition),
		Mirrors:             optionalNames(r.Mirrors),
		SynchronisedMirrors: optionalNames(r.SynchronisedMirrors),
		Members:             optionalNames(r.Members),
		Online:              optionalNames(r.Online),
	}
}

// policyName decodes the name of the queue's policy or operator policy. A queue reports both together with its effective definition,
// but from 3.13 the statistics omit empty values. Beside a definition, an absent name therefore means that there is no such policy.
func (r queueReply) policyName(field json.RawMessage) *string {
	if len(field) == 0 && said(r.EffectiveDefinition) {
		return new("")
	}
	return optionalName(field)
}

// state: up to 4.1 the metadata store calls a queue live that is running.
func (r queueReply) state() string {
	if r.State == "live" {
		return "running"
	}
	return r.State
}

func (r queueReply) node() string {
	if leader := optionalName(r.Leader); r.Node == "" && leader != nil {
		return *leader
	}
	return r.Node
}

// count fills the counts of q that are still unknown.
func (r queueReply) count(q *broker.Queue) {
	fill(&q.Messages, r.Messages)
	fill(&q.Ready, r.Ready)
	fill(&q.Unacknowledged, r.Unacknowledged)
	fill(&q.Consumers, r.Consumers)
	fill(&q.MessageBytes, r.MessageBytes)
	fill(&q.Segments, r.Segments)
	fill(&q.Published, r.MessageStats.Published)
	fill(&q.Delivered, r.MessageStats.Delivered)
	fill(&q.Acknowledged, r.MessageStats.Acked)
	fill(&q.AutoAcknowledged, r.MessageStats.AutoAcked)
	q.AckRate = cmp.Or(q.AckRate, r.MessageStats.Ack.Rate)
	q.PublishRate = cmp.Or(q.PublishRate, r.MessageStats.Publish.Rate)
	r.MessageStats.addTo(q)
}

// pollsReply counts basic.get on a queue.
type pollsReply struct {
	Got            json.RawMessage `json:"get"`
	GotAutoAck     json.RawMessage `json:"get_no_ack"`
	GotEmpty       json.RawMessage `json:"get_empty"`
	GotRate        rateReply       `json:"get_details"`
	GotAutoAckRate rateReply       `json:"get_no_ack_details"`
	GotEmptyRate   rateReply       `json:"get_empty_details"`
}

func (r pollsReply) addTo(q *broker.Queue) {
	got, autoAck, empty := optional[int64](r.Got), optional[int64](r.GotAutoAck), optional[int64](r.GotEmpty)
	if q.Polled == nil && got != nil && autoAck != nil && empty != nil {
		q.Polled, q.PolledLately = new(*got+*autoAck+*empty), r.GotRate.Rate+r.GotAutoAckRate.Rate+r.GotEmptyRate.Rate > 0
	}
}

func fill(into **int64, raw json.RawMessage) {
	if *into == nil {
		*into = optional[int64](raw)
	}
}
