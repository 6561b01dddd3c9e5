package split

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Findings on what the version and the settings of a broker allow.
const (
	OperatorPoliciesLocked Code = "OperatorPoliciesLocked"
	PermissionsRestricted  Code = "PermissionsRestricted"
	StatisticsDisabled     Code = "StatisticsDisabled"

	MirrorsUseOutbox  Code = "MirrorsUseOutbox"
	MirrorsMoveSlowly Code = "MirrorsMoveSlowly"
)

func init() {
	meanings[OperatorPoliciesLocked] = meaning{queues, Blocks, "The named limit would drop messages of these queues or of their relays, " +
		"and the broker rejects the operator policy that would lift it. Set management.restrictions.operator_policy_changes.disabled " +
		"to false, which hosting providers offer in the broker's configuration. Or set the limit in an ordinary policy, and remove its " +
		"operator policy, if it has one, with rabbitmqctl clear_operator_policy."}
	meanings[PermissionsRestricted] = meaning{vhosts, Blocks, "Warren's user on the source cannot create, write to and read the queues " +
		"and exchanges that links need in these vhosts. Set its three permissions there to .*."}
	meanings[StatisticsDisabled] = meaning{clusters, Blocks, "These clusters collect no statistics, so Warren cannot see consumers " +
		"arrive or queues fall idle. Set management_agent.disable_metrics_collector and management.disable_stats to false."}
	meanings[MirrorsUseOutbox] = meaning{queues, Notes, "These queues are mirrored, and a shovel on RabbitMQ 4.0 to 4.2.4 does not " +
		"notice when a mirror takes over. So a shovel on the source empties each into a quorum queue there, from which the target takes " +
		"the messages. That needs rabbitmq_shovel and rabbitmq_shovel_management to stay enabled on the source."}
	meanings[MirrorsMoveSlowly] = meaning{queues, Notes, "These queues are mirrored, and a shovel on RabbitMQ 4.0 to 4.2.4 does not " +
		"notice when a mirror takes over. To lose nothing then, it moves one message at a time, which is too slow for a busy queue. Use " +
		"targets of 4.2.5 or later, or use relays and enable rabbitmq_shovel and rabbitmq_shovel_management on the source."}
}

// LimitKeys are the policy keys with which a relay would drop messages, or be deleted, while its link is down.
var LimitKeys = []string{"message-ttl", "max-length", "max-length-bytes", "expires", "delivery-limit"}

// Limit returns the first of LimitKeys that a definition sets to a limit; "" for none.
func Limit(definition map[string]any) string {
	for _, key := range LimitKeys {
		if value := definition[key]; value != nil && !broker.EqualValues(value, -1) {
			return key
		}
	}
	return ""
}

// usesLinks reports whether the plan moves messages with shovels.
func (p *planner) usesLinks() bool { return p.plan.Relays != nil || p.in.Options.Shovel }

// executing reports whether the split executes what is planned already, so that a blocker would stop it halfway.
func (p *planner) executing() bool { return (p.in.Relayed || len(p.in.Begun) > 0) && !p.newEdit() }

// abilities blocks a plan that a cluster is known to be unable to execute. A split that is under way reports these faults in its status.
func (p *planner) abilities() {
	source := &p.in.Source
	if p.executing() {
		return
	}
	if source.StatisticsOff {
		p.find(StatisticsDisabled, p.plan.Source)
	}
	for _, sent := range p.plan.Targets {
		if p.in.Targets[sent.Key].StatisticsOff {
			p.find(StatisticsDisabled, sent.Name)
		}
	}
	for _, v := range p.vhosts {
		if v.all != 0 && p.usesLinks() && v.deniesLinks(source.Permissions) {
			p.find(PermissionsRestricted, v.has.Name)
		}
	}
}

// deniesLinks reports whether the permissions of Warren's user are known to rule out links in the vhost. RabbitMQ 3.10 lets an administrator
// read a vhost without a permission, but not write to it. A user without any permission may be authorised by LDAP or OAuth, so that case is
// left to the rehearsal.
func (v *vhost) deniesLinks(permissions []broker.Permission) bool {
	at := slices.IndexFunc(permissions, func(may broker.Permission) bool { return may.VHost == v.has.Name })
	return len(permissions) > 0 && (at < 0 || !v.permitsLinks(permissions[at]))
}

// ownName has the form of the names of Warren's objects.
const ownName = "warren-0123456789ab-0123456789abcdef-relay"

// permitsLinks reports whether a permission covers Warren's own objects, publishing to the default exchange, and the queues that get
// relays. A pattern that only the broker can evaluate does.
func (v *vhost) permitsLinks(may broker.Permission) bool {
	names := []string{ownName}
	for i := 0; v.plan.Relays != nil && i < len(v.queues); i++ {
		if v.queues[i].Relay != "" {
			names = append(names, v.queues[i].Name)
		}
	}
	covers := func(pattern string, names ...string) bool {
		return pattern != "" && !slices.ContainsFunc(names, func(name string) bool {
			matches, known := v.matcher(pattern).Match(name)
			return known && !matches
		})
	}
	return covers(may.Configure, names...) && covers(may.Write, append(names, "amq.default")...) && covers(may.Read, names...)
}

// judgeMirrors notes how a mirrored queue reaches a target whose shovels cannot be cancelled when a mirror takes over.
func (v *vhost) judgeMirrors(q *Queue, has *broker.Queue) {
	plugins := v.in.Source.Plugins
	switch {
	case !v.usesLinks() || q.TargetType == "" || q.Relay == LocalCopies || v.in.Targets[q.Target].Capabilities.ShovelsCancelOnFailover:
	case !v.has.Capabilities.MirroredQueues || !link.Mirrored(has):
	case q.Relay != "" && (plugins == nil || HasAll(plugins, ShovelPlugins)):
		v.note(q, MirrorsUseOutbox, "")
	default:
		v.note(q, MirrorsMoveSlowly, "")
	}
}

// judgeLocks blocks a queue that needs an operator policy on a cluster that accepts none.
func (v *vhost) judgeLocks(q *Queue, has *broker.Queue) {
	limited := func(cluster string, operators *topology.Ranking, there broker.Queue) {
		reported := slices.ContainsFunc(q.Reasons, func(r Reason) bool { return r.Code == OperatorPoliciesLocked })
		if found, _ := operators.OnQueue(&there); found != nil && Limit(found.Definition) != "" && !reported {
			v.block(q, OperatorPoliciesLocked, Limit(found.Definition)+" of operator policy "+found.Name+" on "+cluster)
		}
	}
	if q.Relay == "" || q.Relay == LocalCopies {
		return
	}
	if v.has.Capabilities.OperatorPoliciesLocked && q.Fate != Stays {
		limited(v.plan.Source, v.operators, *has)
		if q.hasMirrorOutbox() {
			limited(v.plan.Source, v.operators, broker.Queue{Name: ownName, Type: broker.Quorum, Durable: true})
		}
	}
	for i, sent := range v.plan.Targets {
		if there, copied := q.on(i, *has); copied && v.in.Targets[sent.Key].Capabilities.OperatorPoliciesLocked {
			limited(sent.Name, v.rankings[i][1], there)
		}
	}
}
