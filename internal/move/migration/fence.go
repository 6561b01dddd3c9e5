package migration

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Publishers that know no routes are kept out of the source from the moment on at which all publishers go to the target, and come back with another
// address. Who has a limit of 0 connections is kept out. So nothing has to be remembered, but a user must not have a limit of its own.

// Unlimited is the limit of a user who has none.
const Unlimited = -1

// unfenced says which user cannot be kept out, and why; "" for none.
func (p *pass) unfenced() string {
	for _, user := range p.in.Object.Spec.FencedUsers {
		switch limit, known := p.in.Limits[user]; {
		case !known:
			return "user " + user + " in fencedUsers cannot be locked out of " + p.in.SourceName + ", because it is not in that broker's internal user database"
		case limit > 0:
			return "user " + user + " in fencedUsers already has a connection limit on " + p.in.SourceName + ", and Warren needs that limit to " +
				"lock the user out: remove it (rabbitmqctl clear_user_limits)"
		}
	}
	return ""
}

// fence keeps users out when publishers have gone, and lets those in who were left outside by a try that nobody brought to its end.
func (p *pass) fence(all group) {
	if p.out.HandOver != nil && len(p.out.HandOver.Out) > 0 {
		p.out.LookAgain = soon
	}
	waiting := p.ledger[all.queues[0]] == HandsOver && p.marked(all)
	gone := !waiting && !slices.ContainsFunc(p.ledger, Step.Returns)
	for _, user := range p.in.Object.Spec.FencedUsers {
		switch limit, known := p.in.Limits[user]; {
		case !known:
		case gone && limit != 0:
			p.out.KeepOut = append(p.out.KeepOut, user)
		case waiting && limit == 0:
			p.out.LetIn = append(p.out.LetIn, user)
		}
	}
}

// Outside are the users who may be kept out of the source by a migration, by the limits that they have.
func Outside(m *v1alpha1.QueueMigration, limits map[string]int) (out []string) {
	ledger, err := Ledger(m)
	if err == nil && slices.ContainsFunc(ledger, Step.Returns) {
		return nil // nobody but another one
	}
	for _, user := range m.Spec.FencedUsers {
		if limit, known := limits[user]; known && limit == 0 {
			out = append(out, user)
		}
	}
	return out
}

// fencedByBoth is a user whom two migrations would keep out; "" for none.
func fencedByBoth(a, b *v1alpha1.QueueMigration) string {
	for _, user := range a.Spec.FencedUsers {
		if slices.Contains(b.Spec.FencedUsers, user) {
			return user
		}
	}
	return ""
}
