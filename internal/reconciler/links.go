package reconciler

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// LinkEnds are the clusters of a link. An End without a Client cannot be reached, and keeps its parts of a link that is removed.
type LinkEnds struct {
	// Runner runs the shovel, and connects to Peer.
	Runner, Peer End
	// Can is what the runner supports, and Trust how it verifies the peer.
	Can   broker.Capabilities
	Trust link.Trust
	// Discloses is why the events of the runner would disclose a password; "" if they would not. No link with one is created then.
	Discloses string
}

// Create creates or restarts a link. The password of its user is new each time, and is not stored.
func (e LinkEnds) Create(ctx context.Context, l link.Link) error {
	if e.Discloses != "" && l.Direction != link.Local {
		return errors.New(e.Discloses)
	}

	password := rand.Text()
	for _, w := range l.Creation() {
		if err := e.write(ctx, l, w, password); err != nil {
			return err
		}
	}
	return nil
}

// Federate creates the upstream of an exchange named into, with a user of its own whose password is not stored. It sets the URIs.
func (e LinkEnds) Federate(ctx context.Context, upstream broker.Upstream, into string) error {
	if e.Discloses != "" {
		return errors.New(e.Discloses)
	}

	user, where := broker.User{Name: upstream.Name, Password: rand.Text()}, e.Peer.Where
	where.VHost = upstream.VHost

	// This closes all connections that were opened with the previous password. The link's queue on the peer keeps its messages.
	if err := broker.UnlessGone(e.Peer.DeleteUser(ctx, user.Name)); err != nil {
		return err
	}
	if err := e.Peer.PutUser(ctx, user); err != nil {
		return err
	}
	if err := e.Peer.PermitFederating(ctx, user.Name, upstream.VHost, upstream.Exchange, into); err != nil {
		return err
	}
	upstream.URIs = link.Addresses(where, user.Name, user.Password, e.Trust)
	return secretly(e.Runner.PutUpstream(ctx, upstream))
}

// Remove removes the parts of a link from the clusters that can be reached.
func (e LinkEnds) Remove(ctx context.Context, l link.Link) error {
	for _, w := range l.Removal() {
		if e.at(l, w) == nil {
			continue
		}
		if err := broker.UnlessGone(e.write(ctx, l, w, "")); err != nil {
			return err
		}
	}
	return nil
}

func (e LinkEnds) at(l link.Link, w link.Write) broker.Client {
	if l.OnPeer(w) {
		return e.Peer.Client
	}
	return e.Runner.Client
}

func (e LinkEnds) write(ctx context.Context, l link.Link, w link.Write, password string) error {
	at := e.at(l, w)
	inlet, binding := l.Inlet()
	switch w {
	case link.DeleteShovel:
		return broker.UnlessGone(at.DeleteShovel(ctx, l.VHost, l.Name))
	case link.PutInlet:
		return at.PutExchange(ctx, inlet)
	case link.BindInlet:
		return at.PutBinding(ctx, binding)
	case link.PutUser:
		return at.PutUser(ctx, l.User(password))
	case link.PermitUser:
		if l.Direction == link.Push {
			return at.PermitPublishing(ctx, l.Name, l.VHost, cmp.Or(l.Exchange, inlet.Name))
		}
		return at.PermitReading(ctx, l.Name, l.VHost, l.Queue)
	case link.PutShovel:
		peer := e.Peer.Where
		peer.VHost = l.VHost
		return secretly(at.PutFetch(ctx, l.Shovel(link.Addresses(peer, l.Name, password, e.Trust), e.Can)))
	case link.DeleteUser:
		return broker.UnlessGone(at.DeleteUser(ctx, l.Name))
	case link.BindForRetries:
		return at.PutBinding(ctx, l.RetryBinding())
	case link.UnbindInlet:
		return at.DeleteBinding(ctx, binding)
	default:
		return at.DeleteUnusedExchange(ctx, l.VHost, inlet.Name) // one that was never bound does not delete itself
	}
}

// secretly removes credentials from the broker's text in an error: it may quote an address with its password.
func secretly(err error) error {
	var failure *broker.Error
	if !errors.As(err, &failure) {
		return err
	}
	return &broker.Error{Kind: failure.Kind, Op: failure.Op, Reason: link.Redact(failure.Reason)}
}

// RevokeLinks deletes the users and then the shovels of some links from a cluster, and continues after a failure. Deleting a user closes
// its connections. ours is called with an empty vhost for a user.
func RevokeLinks(ctx context.Context, at End, ours func(vhost, name string) bool) error {
	if at.Client == nil {
		return nil
	}
	users, failures := at.Users(ctx)
	for _, user := range users {
		if ours("", user.Name) {
			failures = errors.Join(failures, broker.UnlessGone(at.DeleteUser(ctx, user.Name)))
		}
	}
	shovels, err := at.Shovels(ctx)
	for _, shovel := range shovels {
		if ours(shovel.VHost, shovel.Name) {
			err = errors.Join(err, broker.UnlessGone(at.DeleteShovel(ctx, shovel.VHost, shovel.Name)))
		}
	}
	return errors.Join(failures, err)
}
