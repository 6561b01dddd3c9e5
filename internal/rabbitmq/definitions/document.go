// Package definitions is about what a broker's export of definitions holds: it reads one, maps it to what a version of RabbitMQ
// knows, and compares it with what a broker has. It is pure, and knows nothing of who asks.
package definitions

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Document is an export of a whole broker, or a part of one. Of queues, exchanges and policies only what an export says is set.
type Document struct {
	// Version of the broker that made the export; "" if it does not say.
	Version string

	Users            []User
	VHosts           []VHost
	Permissions      []Permission
	TopicPermissions []TopicPermission
	Exchanges        []broker.Exchange
	GlobalParameters []GlobalParameter
	Policies         []broker.Policy
	OperatorPolicies []broker.Policy
	// Parameters of vhosts, but for operator policies: limits, shovels, upstreams.
	Parameters []Parameter
	Queues     []broker.Queue
	Bindings   []broker.Binding

	// unknown is set by ParseForImport.
	unknown unknownFields
}

// User of a broker. Its password is known by its hash; a document that a person wrote may have the password itself.
type User struct {
	Name                      string
	Hash, Algorithm, Password string
	Tags                      []string
	Limits                    map[string]any
}

// VHost is a virtual host.
type VHost struct {
	Name, Description string
	Tags              []string
	// DefaultQueueType is "" when the document does not say.
	DefaultQueueType broker.QueueType
	// Protected: RabbitMQ refuses to delete it.
	Protected bool `json:",omitempty"`
}

// Permission of a user in a vhost, as regular expressions on names.
type Permission struct {
	User, VHost            string
	Configure, Write, Read string
}

// TopicPermission of a user on an exchange, as regular expressions on routing keys.
type TopicPermission struct {
	User, VHost, Exchange string
	Write, Read           string
}

// GlobalParameter is one of the whole cluster.
type GlobalParameter struct {
	Name  string
	Value any
}

// Parameter of a component in a vhost. Its value may hold passwords.
type Parameter struct {
	VHost, Component, Name string
	Value                  any
}

// Kind of an object in a document.
type Kind string

// The kinds of objects.
const (
	KindUser            Kind = "user"
	KindVHost           Kind = "vhost"
	KindPermission      Kind = "permissions of user"
	KindTopicPermission Kind = "topic permissions"
	KindExchange        Kind = "exchange"
	KindGlobalParameter Kind = "global parameter"
	KindPolicy          Kind = "policy"
	KindOperatorPolicy  Kind = "operator policy"
	KindParameter       Kind = "parameter"
	KindQueue           Kind = "queue"
	KindBinding         Kind = "binding"
)

// Object names one object of a document. It holds no values, so it may be shown to everybody.
type Object struct {
	Kind  Kind
	VHost string
	// Name is that of the object, or what tells it from others of its kind, as "shovel/a".
	Name string
	// User that it is, or is about.
	User string
}

func (o Object) String() string {
	name := fmt.Sprintf("%s %q", o.Kind, o.Name)
	if o.Kind == KindBinding || o.Kind == KindTopicPermission {
		name = fmt.Sprintf("%s %s", o.Kind, o.Name)
	}
	if o.VHost == "" {
		return name
	}
	return fmt.Sprintf("%s in vhost %q", name, o.VHost)
}

// Secret tells whether the object may hold a password, which a broker may quote.
func (o Object) Secret() bool {
	return o.Kind == KindUser || o.Kind == KindParameter || o.Kind == KindGlobalParameter
}

// Finding is what is to be said of an object.
type Finding struct {
	Object
	// What goes on after the object's name: "is missing".
	What string
	// Code is set for the findings that decisions depend on.
	Code Code
}

// Code is the kind of a Finding.
type Code string

// The codes.
const (
	// Absent: the broker has no such object.
	Absent Code = "Absent"
	// NothingSupported: a policy has only keys that the version does not support.
	NothingSupported Code = "NothingSupported"
)

// Missing tells whether the broker has no such object.
func (f Finding) Missing() bool { return f.Code == Absent }

func (f Finding) String() string { return f.Object.String() + " " + f.What }

// Len is the number of objects.
func (d Document) Len() int {
	n := 0
	for _, s := range sections {
		n += s.count(d)
	}
	return n
}

// Without leaves out each object for which reason answers one, and says so.
func (d Document) Without(reason func(Object) string) (Document, []Finding) {
	var left []Finding
	for _, s := range sections {
		left = append(left, s.without(&d, reason)...)
	}
	return d, left
}

// Batches are parts of at most size objects, each of one kind, in the order in which a broker can take them.
func (d Document) Batches(size int) []Document {
	var out []Document
	for _, s := range sections {
		out = append(out, s.batches(d, size)...)
	}
	return out
}

// Objects are the names of all that is in the document, in the order of Batches.
func (d Document) Objects() []Object {
	var out []Object
	for _, s := range sections {
		out = append(out, s.objects(d)...)
	}
	return out
}

// section is what is to be known of the objects of one kind.
type section[T any] struct {
	of     func(*Document) *[]T
	object func(T) Object
	// differs says in what an object that a broker has is another one than wanted; "" for nothing.
	differs func(want, have T) string
	// fixed: a broker does not change what is there. It would have to be deleted, with what it holds.
	fixed bool
}

// part of a document, whatever its kind.
type part interface {
	count(Document) int
	objects(Document) []Object
	without(*Document, func(Object) string) []Finding
	batches(Document, int) []Document
	compare(want, have Document, into *Difference)
}

// sections in the order in which a broker can take them.
var sections = []part{
	section[User]{func(d *Document) *[]User { return &d.Users }, objectOfUser, userDiffers, false},
	section[VHost]{func(d *Document) *[]VHost { return &d.VHosts }, objectOfVHost, vhostDiffers, false},
	section[Permission]{func(d *Document) *[]Permission { return &d.Permissions }, objectOfPermission, permissionDiffers, false},
	section[TopicPermission]{func(d *Document) *[]TopicPermission { return &d.TopicPermissions }, objectOfTopicPermission, topicPermissionDiffers, false},
	section[broker.Exchange]{func(d *Document) *[]broker.Exchange { return &d.Exchanges }, ObjectOfExchange, exchangeDiffers, true},
	section[GlobalParameter]{func(d *Document) *[]GlobalParameter { return &d.GlobalParameters }, objectOfGlobalParameter, globalParameterDiffers, false},
	section[broker.Policy]{func(d *Document) *[]broker.Policy { return &d.Policies }, objectOfPolicy(KindPolicy), policyDiffers, false},
	section[broker.Policy]{func(d *Document) *[]broker.Policy { return &d.OperatorPolicies }, objectOfPolicy(KindOperatorPolicy), policyDiffers, false},
	section[Parameter]{func(d *Document) *[]Parameter { return &d.Parameters }, objectOfParameter, parameterDiffers, false},
	section[broker.Queue]{func(d *Document) *[]broker.Queue { return &d.Queues }, ObjectOfQueue, queueDiffers, true},
	section[broker.Binding]{func(d *Document) *[]broker.Binding { return &d.Bindings }, ObjectOfBinding, func(_, _ broker.Binding) string { return "" }, true},
}

func (s section[T]) count(d Document) int { return len(*s.of(&d)) }

func (s section[T]) objects(d Document) []Object {
	var out []Object
	for _, item := range *s.of(&d) {
		out = append(out, s.object(item))
	}
	return out
}

func (s section[T]) without(d *Document, reason func(Object) string) (left []Finding) {
	var kept []T
	for _, item := range *s.of(d) {
		if why := reason(s.object(item)); why != "" {
			left = append(left, Finding{Object: s.object(item), What: why})
			continue
		}
		kept = append(kept, item)
	}
	*s.of(d) = kept
	return left
}

func (s section[T]) batches(d Document, size int) (out []Document) {
	for items := range slices.Chunk(*s.of(&d), max(size, 1)) {
		batch := Document{Version: d.Version, unknown: d.unknown}
		*s.of(&batch) = items
		out = append(out, batch)
	}
	return out
}
