package definitions

import (
	"encoding/json"
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func objectOfUser(u User) Object   { return Object{Kind: KindUser, Name: u.Name, User: u.Name} }
func objectOfVHost(v VHost) Object { return Object{Kind: KindVHost, Name: v.Name} }

func objectOfPermission(p Permission) Object {
	return Object{Kind: KindPermission, VHost: p.VHost, Name: p.User, User: p.User}
}

func objectOfTopicPermission(p TopicPermission) Object {
	return Object{Kind: KindTopicPermission, VHost: p.VHost, Name: fmt.Sprintf("of user %q on exchange %q", p.User, p.Exchange), User: p.User}
}

func objectOfGlobalParameter(p GlobalParameter) Object {
	return Object{Kind: KindGlobalParameter, Name: p.Name}
}

func objectOfPolicy(kind Kind) func(broker.Policy) Object {
	return func(p broker.Policy) Object { return Object{Kind: kind, VHost: p.VHost, Name: p.Name} }
}

func objectOfParameter(p Parameter) Object {
	return Object{Kind: KindParameter, VHost: p.VHost, Name: p.Component + "/" + p.Name}
}

// ObjectOfExchange names an exchange.
func ObjectOfExchange(e broker.Exchange) Object {
	return Object{Kind: KindExchange, VHost: e.VHost, Name: e.Name}
}

// ObjectOfQueue names a queue.
func ObjectOfQueue(q broker.Queue) Object {
	return Object{Kind: KindQueue, VHost: q.VHost, Name: q.Name}
}

// ObjectOfBinding names a binding by all that it is: nothing else tells it from another one.
func ObjectOfBinding(b broker.Binding) Object {
	kind := KindQueue
	if b.ToExchange {
		kind = KindExchange
	}
	name := fmt.Sprintf("of %s %q to exchange %q by %q", kind, b.Destination, b.Source, b.RoutingKey)
	if len(b.Arguments) > 0 {
		if text, err := json.Marshal(broker.NormalizeDefinition(b.Arguments)); err == nil {
			name += " with " + string(text)
		}
	}
	return Object{Kind: KindBinding, VHost: b.VHost, Name: name}
}
