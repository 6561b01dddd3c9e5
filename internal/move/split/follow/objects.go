package follow

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Kind is the kind of an object. The values are stored.
type Kind string

// The kinds.
const (
	Policy          Kind = "policy"
	OperatorPolicy  Kind = "operator policy"
	VHostLimit      Kind = "vhost limit"
	User            Kind = "user"
	UserLimit       Kind = "user limit"
	TopicPermission Kind = "topic permission"
	Permission      Kind = "permission"
)

// writeOrder has permissions last: they admit clients, to which everything else has to apply.
var writeOrder = []Kind{Policy, OperatorPolicy, VHostLimit, User, UserLimit, TopicPermission, Permission}

// Key identifies an object on every cluster.
type Key struct {
	Kind  Kind   `json:"kind"`
	VHost string `json:"vhost,omitempty"`
	User  string `json:"user,omitempty"`
	// Name is that of a policy, of a limit, or of the exchange of a topic permission.
	Name string `json:"name,omitempty"`
}

// IsPolicy includes operator policies.
func (k Key) IsPolicy() bool { return k.Kind == Policy || k.Kind == OperatorPolicy }

func (k Key) String() string {
	switch k.Kind {
	case User:
		return fmt.Sprintf("user %q", k.User)
	case UserLimit:
		return fmt.Sprintf("%s of user %q", k.Name, k.User)
	case VHostLimit:
		return fmt.Sprintf("%s of vhost %q", k.Name, k.VHost)
	case Permission:
		return fmt.Sprintf("the permission of user %q in vhost %q", k.User, k.VHost)
	case TopicPermission:
		return fmt.Sprintf("the topic permission of user %q on exchange %q in vhost %q", k.User, k.Name, k.VHost)
	default:
		return fmt.Sprintf("%s %q in vhost %q", k.Kind, k.Name, k.VHost)
	}
}

func userKey(name string) Key { return Key{Kind: User, User: name} }

func compareKeys(a, b Key) int {
	return cmp.Or(slices.Index(writeOrder, a.Kind)-slices.Index(writeOrder, b.Kind),
		cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.User, b.User), cmp.Compare(a.Name, b.Name))
}

// Content has the fields of all kinds of objects.
type Content struct {
	Hash string   `json:"hash,omitempty"`
	Tags []string `json:"tags,omitempty"`

	Configure string `json:"configure,omitempty"`
	Write     string `json:"write,omitempty"`
	Read      string `json:"read,omitempty"`

	Limit int `json:"limit,omitempty"`

	Pattern    string          `json:"pattern,omitempty"`
	ApplyTo    broker.ApplyTo  `json:"applyTo,omitempty"`
	Priority   int             `json:"priority,omitempty"`
	Definition json.RawMessage `json:"definition,omitempty"`
}

// Value is a Content in a form that can be compared and stored. It may hold a password hash, so no message may contain it.
type Value string

// Absent is the value of an object that does not exist.
const Absent Value = ""

// Value returns the same text for equal contents.
func (c Content) Value() Value {
	c.Tags = slices.Sorted(slices.Values(c.Tags))
	text, _ := json.Marshal(c) // all fields came from JSON
	return Value(text)
}

// Content is empty for an absent object.
func (v Value) Content() Content {
	var c Content
	_ = json.Unmarshal([]byte(v), &c) // Decode has checked stored values
	return c
}

// Policy returns the policy that has this value.
func (v Value) Policy(key Key) broker.Policy {
	c := v.Content()
	definition, _ := broker.DecodeDefinition(c.Definition) // a deletion has none
	return broker.Policy{VHost: key.VHost, Name: key.Name, Pattern: c.Pattern, ApplyTo: c.ApplyTo, Priority: c.Priority, Definition: definition}
}

func policyValue(p broker.Policy) Value {
	definition, _ := json.Marshal(p.Definition) // it came from JSON
	return Content{Pattern: p.Pattern, ApplyTo: cmp.Or(p.ApplyTo, broker.ApplyToAll), Priority: p.Priority, Definition: definition}.Value()
}
