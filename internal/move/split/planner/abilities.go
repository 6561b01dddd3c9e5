package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func init() {
	meanings[split.OperatorPoliciesLocked] = meaning{split.AboutQueues, split.Blocks, "The named limit would drop messages of these queues or of their relays, " +
		"and the broker rejects the operator policy that would lift it. Set management.restrictions.operator_policy_changes.disabled " +
		"to false, which hosting providers offer in the broker's configuration. Or set the limit in an ordinary policy, and remove its " +
		"operator policy, if it has one, with rabbitmqctl clear_operator_policy."}
	meanings[split.PermissionsRestricted] = meaning{split.AboutVHosts, split.Blocks, "Warren's user on the source cannot create, write to and read the queues " +
		"and exchanges that links need in these vhosts. Set its three permissions there to .*."}
	meanings[split.StatisticsDisabled] = meaning{split.AboutClusters, split.Blocks, "These clusters collect no statistics, so Warren cannot see consumers " +
		"arrive or queues fall idle. Set management_agent.disable_metrics_collector and management.disable_stats to false."}
	meanings[split.MirrorsUseOutbox] = meaning{split.AboutQueues, split.Notes, "These queues are mirrored, and a shovel on RabbitMQ 4.0 to 4.2.4 does not " +
		"notice when a mirror takes over. So a shovel on the source empties each into a quorum queue there, from which the target takes " +
		"the messages. That needs rabbitmq_shovel and rabbitmq_shovel_management to stay enabled on the source."}
	meanings[split.MirrorsMoveSlowly] = meaning{split.AboutQueues, split.Notes, "These queues are mirrored, and a shovel on RabbitMQ 4.0 to 4.2.4 does not " +
		"notice when a mirror takes over. To lose nothing then, it moves one message at a time, which is too slow for a busy queue. Use " +
		"targets of 4.2.5 or later, or use relays and enable rabbitmq_shovel and rabbitmq_shovel_management on the source."}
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
		p.find(split.StatisticsDisabled, p.plan.Source)
	}
	for _, sent := range p.plan.Targets {
		if p.in.Targets[sent.Key].StatisticsOff {
			p.find(split.StatisticsDisabled, sent.Name)
		}
	}
	for _, v := range p.vhosts {
		if v.all != 0 && p.usesLinks() && v.deniesLinks(source.Permissions) {
			p.find(split.PermissionsRestricted, v.has.Name)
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
			matches, known := v.matchers.Matcher(pattern).Match(name)
			return known && !matches
		})
	}
	return covers(may.Configure, names...) && covers(may.Write, append(names, "amq.default")...) && covers(may.Read, names...)
}

// judgeMirrors notes how a mirrored queue reaches a target whose shovels cannot be cancelled when a mirror takes over.
func (v *vhost) judgeMirrors(q *split.Queue, has *broker.Queue) {
	plugins := v.in.Source.Plugins
	switch {
	case !v.usesLinks() || q.TargetType == "" || q.Relay == split.LocalCopies || v.in.Targets[q.Target].Capabilities.ShovelsCancelOnFailover:
	case !v.has.Capabilities.MirroredQueues || !link.Mirrored(has):
	case q.Relay != "" && (plugins == nil || split.HasAll(plugins, split.ShovelPlugins)):
		v.note(q, split.MirrorsUseOutbox, "")
	default:
		v.note(q, split.MirrorsMoveSlowly, "")
	}
}

// judgeLocks blocks a queue that needs an operator policy on a cluster that accepts none.
func (v *vhost) judgeLocks(q *split.Queue, has *broker.Queue) {
	limited := func(cluster string, operators *topology.Ranking, there broker.Queue) {
		reported := slices.ContainsFunc(q.Reasons, func(r split.Reason) bool { return r.Code == split.OperatorPoliciesLocked })
		if found, _ := operators.OnQueue(&there); found != nil && split.Limit(found.Definition) != "" && !reported {
			v.block(q, split.OperatorPoliciesLocked, split.Limit(found.Definition)+" of operator policy "+found.Name+" on "+cluster)
		}
	}
	if q.Relay == "" || q.Relay == split.LocalCopies {
		return
	}
	if v.has.Capabilities.OperatorPoliciesLocked && q.Fate != split.Stays {
		limited(v.plan.Source, v.operators, *has)
		if hasMirrorOutbox(q) {
			limited(v.plan.Source, v.operators, broker.Queue{Name: ownName, Type: broker.Quorum, Durable: true})
		}
	}
	for i, sent := range v.plan.Targets {
		if there, copied := queueOn(q, i, *has); copied && v.in.Targets[sent.Key].Capabilities.OperatorPoliciesLocked {
			limited(sent.Name, v.rankings[i][1], there)
		}
	}
}
