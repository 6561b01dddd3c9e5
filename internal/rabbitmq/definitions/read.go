package definitions

import (
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// wire is the broker's own form.
type wire struct {
	Version          string                `json:"rabbit_version,omitempty"`
	LaterVersion     string                `json:"rabbitmq_version,omitempty"`
	Users            []wireUser            `json:"users,omitempty"`
	VHosts           []wireVHost           `json:"vhosts,omitempty"`
	Permissions      []wirePermission      `json:"permissions,omitempty"`
	TopicPermissions []wireTopicPermission `json:"topic_permissions,omitempty"`
	GlobalParameters []wireParameter       `json:"global_parameters,omitempty"`
	Parameters       []wireParameter       `json:"parameters,omitempty"`
	Policies         []wirePolicy          `json:"policies,omitempty"`
	Queues           []wireQueue           `json:"queues,omitempty"`
	Exchanges        []wireExchange        `json:"exchanges,omitempty"`
	Bindings         []wireBinding         `json:"bindings,omitempty"`
}

// words are a list, or one text with commas, by version.
type words []string

// UnmarshalJSONFrom implements json.UnmarshalerFrom.
func (w *words) UnmarshalJSONFrom(decoder *jsontext.Decoder) error {
	text, err := decoder.ReadValue()
	if err != nil {
		return err
	}
	var list []string
	if json.Unmarshal(text, &list) == nil {
		*w = list
		return nil
	}
	var one string
	if err := json.Unmarshal(text, &one); err != nil {
		return wrongType[words](decoder)
	}
	*w = nil
	for word := range strings.SplitSeq(one, ",") {
		if word = strings.TrimSpace(word); word != "" {
			*w = append(*w, word)
		}
	}
	return nil
}

// table is a JSON object. The broker writes [] for an empty one here and there.
type table map[string]any

// UnmarshalJSONFrom implements json.UnmarshalerFrom.
func (t *table) UnmarshalJSONFrom(decoder *jsontext.Decoder) error {
	text, err := decoder.ReadValue()
	if err != nil {
		return err
	}
	if s := string(text); s == "[]" || s == `""` || s == "null" {
		*t = nil
		return nil
	}
	if *t, err = broker.DecodeDefinition(text); err != nil {
		return wrongType[table](decoder)
	}
	return nil
}

// wrongType locates the value that was read last. The error of a nested decoder knows neither its field nor its position in the file.
func wrongType[T any](decoder *jsontext.Decoder) error {
	path := slices.Collect(decoder.StackPointer().Tokens())
	return &json.UnmarshalTypeError{Type: reflect.TypeFor[T](), Field: strings.Join(path, "."), Offset: decoder.InputOffset()}
}

type wireUser struct {
	Name      string `json:"name"`
	Hash      string `json:"password_hash,omitempty"`
	Algorithm string `json:"hashing_algorithm,omitempty"`
	Password  string `json:"password,omitempty"`
	Tags      words  `json:"tags"`
	Limits    table  `json:"limits,omitempty"`
}

type wireVHost struct {
	Name             string        `json:"name"`
	Description      string        `json:"description,omitempty"`
	Tags             words         `json:"tags,omitempty"`
	DefaultQueueType string        `json:"default_queue_type,omitempty"`
	Metadata         *wireMetadata `json:"metadata,omitempty"`
}

type wireMetadata struct {
	Description      string `json:"description"`
	Tags             words  `json:"tags"`
	DefaultQueueType string `json:"default_queue_type,omitempty"`
	Protected        bool   `json:"protected_from_deletion,omitempty"`
}

type wirePermission struct {
	User      string `json:"user"`
	VHost     string `json:"vhost"`
	Configure string `json:"configure"`
	Write     string `json:"write"`
	Read      string `json:"read"`
}

type wireTopicPermission struct {
	User     string `json:"user"`
	VHost    string `json:"vhost"`
	Exchange string `json:"exchange"`
	Write    string `json:"write"`
	Read     string `json:"read"`
}

type wireParameter struct {
	VHost     string `json:"vhost,omitempty"`
	Component string `json:"component,omitempty"`
	Name      string `json:"name"`
	Value     any    `json:"value"`
}

type wirePolicy struct {
	VHost      string      `json:"vhost,omitempty"`
	Name       string      `json:"name,omitempty"`
	Pattern    string      `json:"pattern"`
	ApplyTo    string      `json:"apply-to,omitempty"`
	Priority   json.Number `json:"priority"`
	Definition table       `json:"definition"`
}

type wireQueue struct {
	VHost      string `json:"vhost"`
	Name       string `json:"name"`
	Type       string `json:"type,omitempty"`
	Durable    *bool  `json:"durable"`
	AutoDelete bool   `json:"auto_delete"`
	Exclusive  bool   `json:"exclusive,omitempty"`
	Arguments  table  `json:"arguments"`
}

type wireExchange struct {
	VHost      string `json:"vhost"`
	Name       string `json:"name"`
	Type       string `json:"type"`
	Durable    *bool  `json:"durable"`
	AutoDelete bool   `json:"auto_delete"`
	Internal   bool   `json:"internal"`
	Arguments  table  `json:"arguments"`
}

type wireBinding struct {
	VHost           string `json:"vhost"`
	Source          string `json:"source"`
	Destination     string `json:"destination"`
	DestinationType string `json:"destination_type"`
	RoutingKey      string `json:"routing_key"`
	Arguments       table  `json:"arguments"`
}

// fault says what no broker would take.
func (w wire) fault() string {
	orphans := 0
	nameless := ""
	check := func(kind Kind, i int, vhost, name string) {
		if vhost == "" {
			orphans++
		}
		if name == "" && nameless == "" {
			nameless = fmt.Sprintf("%s number %d has no name", kind, i+1)
		}
	}
	for i, u := range w.Users {
		check(KindUser, i, "-", u.Name)
	}
	for i, v := range w.VHosts {
		check(KindVHost, i, "-", v.Name)
	}
	for i, p := range w.Permissions {
		check(KindPermission, i, p.VHost, p.User)
	}
	for i, p := range w.Policies {
		check(KindPolicy, i, p.VHost, p.Name)
	}
	for i, p := range w.Parameters {
		check(KindParameter, i, p.VHost, p.Name)
	}
	for i, q := range w.Queues {
		check(KindQueue, i, q.VHost, q.Name)
	}
	for i, e := range w.Exchanges {
		check(KindExchange, i, e.VHost, "-")
	}
	for i, b := range w.Bindings {
		check(KindBinding, i, b.VHost, b.Destination)
	}
	if orphans > 0 {
		return fmt.Sprintf("%d objects have no vhost, as in a single-vhost export: export the whole broker, or add the vhost to each object", orphans)
	}
	return nameless
}

func (w wire) document() Document {
	d := Document{Version: w.Version}
	if d.Version == "" {
		d.Version = w.LaterVersion
	}
	d.Queues, d.Bindings = slices.Grow(d.Queues, len(w.Queues)), slices.Grow(d.Bindings, len(w.Bindings))
	for _, u := range w.Users {
		d.Users = append(d.Users, User{Name: u.Name, Hash: u.Hash, Algorithm: u.Algorithm, Password: u.Password, Tags: u.Tags, Limits: u.Limits})
	}
	for _, v := range w.VHosts {
		d.VHosts = append(d.VHosts, v.vhost())
	}
	for _, p := range w.Permissions {
		d.Permissions = append(d.Permissions, Permission(p))
	}
	for _, p := range w.TopicPermissions {
		d.TopicPermissions = append(d.TopicPermissions, TopicPermission(p))
	}
	for _, p := range w.GlobalParameters {
		d.GlobalParameters = append(d.GlobalParameters, GlobalParameter{Name: p.Name, Value: value(p.Value)})
	}
	for _, p := range w.Policies {
		d.Policies = append(d.Policies, p.policy())
	}
	for _, p := range w.Parameters {
		if operator, is := p.operatorPolicy(); is {
			d.OperatorPolicies = append(d.OperatorPolicies, operator)
			continue
		}
		d.Parameters = append(d.Parameters, Parameter{VHost: p.VHost, Component: p.Component, Name: p.Name, Value: value(p.Value)})
	}
	for _, q := range w.Queues {
		d.Queues = append(d.Queues, q.queue())
	}
	for _, e := range w.Exchanges {
		d.Exchanges = append(d.Exchanges, broker.Exchange{VHost: e.VHost, Name: e.Name, Type: e.Type, Durable: e.Durable == nil || *e.Durable,
			AutoDelete: e.AutoDelete, Internal: e.Internal, Arguments: e.Arguments})
	}
	for _, b := range w.Bindings {
		d.Bindings = append(d.Bindings, broker.Binding{VHost: b.VHost, Source: b.Source, Destination: b.Destination,
			ToExchange: b.DestinationType == "exchange", RoutingKey: b.RoutingKey, Arguments: b.Arguments})
	}
	return d
}

// value has numbers in one form.
func value(v any) any { return broker.NormalizeDefinition(map[string]any{"": v})[""] }

// vhost: later versions say the same twice.
func (v wireVHost) vhost() VHost {
	out := VHost{Name: v.Name, Description: v.Description, Tags: v.Tags, DefaultQueueType: broker.QueueType(v.DefaultQueueType)}
	if m := v.Metadata; m != nil {
		out.Protected = m.Protected
		if out.Description == "" {
			out.Description = m.Description
		}
		if len(out.Tags) == 0 {
			out.Tags = m.Tags
		}
		if out.DefaultQueueType == "" {
			out.DefaultQueueType = broker.QueueType(m.DefaultQueueType)
		}
	}
	if out.DefaultQueueType == "undefined" {
		out.DefaultQueueType = ""
	}
	return out
}

func (p wirePolicy) policy() broker.Policy {
	priority, err := p.Priority.Float64()
	if err != nil {
		priority = 0 // not said
	}
	return broker.Policy{VHost: p.VHost, Name: p.Name, Pattern: p.Pattern, ApplyTo: broker.ApplyTo(p.ApplyTo),
		Priority: int(math.Floor(priority)), Definition: p.Definition}
}

// componentOperator is the component of parameters that are operator policies.
const componentOperator = "operator_policy"

func (p wireParameter) operatorPolicy() (broker.Policy, bool) {
	if p.Component != componentOperator {
		return broker.Policy{}, false
	}
	text, err := json.Marshal(p.Value)
	if err != nil {
		return broker.Policy{}, false
	}
	var inner wirePolicy
	if json.Unmarshal(text, &inner) != nil {
		return broker.Policy{}, false
	}
	out := inner.policy()
	out.VHost, out.Name = p.VHost, p.Name
	return out, true
}

// argumentType is the argument by which clients choose a queue's type.
const argumentType = "x-queue-type"

func (q wireQueue) queue() broker.Queue {
	out := broker.Queue{VHost: q.VHost, Name: q.Name, Type: broker.QueueType(q.Type), Durable: q.Durable == nil || *q.Durable,
		AutoDelete: q.AutoDelete, Exclusive: q.Exclusive, Arguments: q.Arguments}
	if kind, said := q.Arguments[argumentType].(string); said {
		out.Type = broker.QueueType(kind)
	}
	return out
}
