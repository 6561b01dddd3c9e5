package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// mostLeftOut is how many omitted objects a plan lists. Its finding counts all of them.
const mostLeftOut = 1000

// leftOut names the objects of the source, other than queues, that no target gets.
func (p *planner) leftOut() {
	omit := func(what fmt.Stringer, why string) {
		text := fmt.Sprintf("%s (%s)", what, why)
		if p.find(split.LeftOut, text); len(p.plan.LeftOut) < mostLeftOut {
			p.plan.LeftOut = append(p.plan.LeftOut, text)
		}
	}
	moves := map[string]bool{}
	for _, v := range p.vhosts {
		if moves[v.has.Name] = v.all != 0; v.all != 0 {
			v.leftOut(omit)
		}
	}
	dropped := map[definitions.Object]bool{}
	for _, t := range p.plan.Targets {
		for _, one := range t.Policies {
			if at := objectOfPolicy(one); one.Definition == nil && !dropped[at] {
				dropped[at] = true
				omit(at, "RabbitMQ "+t.Version+" does not support it")
			}
		}
	}
	leftOutOfCluster(p.in.Source, moves, omit)
}

// leftOut names the exchanges and bindings of a vhost that are not copied.
func (v *vhost) leftOut(omit func(fmt.Stringer, string)) {
	for _, e := range v.has.Exchanges {
		if e.AutoDelete {
			omit(definitions.ObjectOfExchange(e), "auto-delete")
		}
	}
	for _, b := range v.has.Bindings {
		_, there := v.at[b.Destination]
		if b.ToExchange {
			there = v.router.Exchange(b.Destination) != nil
		}
		if b.Source != "" && (!there || v.router.Exchange(b.Source) == nil) {
			omit(definitions.ObjectOfBinding(b), "its source or destination does not exist")
		}
	}
}

// leftOutOfCluster names the vhosts, users and parameters that are not copied. moves are the vhosts that targets get.
func leftOutOfCluster(s split.Source, moves map[string]bool, omit func(fmt.Stringer, string)) {
	for _, v := range s.Has.VHosts {
		if !moves[v.Name] {
			omit(definitions.Object{Kind: definitions.KindVHost, Name: v.Name}, "none of its queues moves")
		}
	}
	copied := map[string]bool{}
	for _, u := range split.Accounts(s.Has, moves, nil).Users {
		copied[u.Name] = true
	}
	for _, u := range s.Has.Users {
		switch at := (definitions.Object{Kind: definitions.KindUser, Name: u.Name}); {
		case ownership.OfName(u.Name).IsMove(), u.Name == desired.AdminUser:
		case !copied[u.Name]:
			omit(at, "guest, or without permissions in a vhost that moves")
		case slices.Contains(u.Tags, broker.Administrator):
			omit(at, "only its administrator tag")
		}
	}
	for _, one := range s.Has.Parameters {
		if moves[one.VHost] && one.Component != vhostLimits && !ownership.OfName(one.Name).IsMove() {
			omit(definitions.Object{Kind: definitions.KindParameter, VHost: one.VHost, Name: one.Component + "/" + one.Name}, "not copied")
		}
	}
	global, _ := definitions.Map(definitions.Document{GlobalParameters: s.Has.GlobalParameters}, s.Capabilities)
	for _, one := range global.GlobalParameters {
		omit(definitions.Object{Kind: definitions.KindGlobalParameter, Name: one.Name}, "not copied")
	}
}
