package follow

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// spareRoom is for the connections and queues of a rehearsal, and two helpers.
const spareRoom = 6

// mapped returns what a target is to have for an original, or why it cannot have it.
func (d *decider) mapped(e *entry, target *reading) (wanted Value, refusal string) {
	switch {
	case e.Original == Absent:
		return Absent, ""

	case e.Kind == User:
		return withStandIns(e.Original, target), ""

	case e.Kind == VHostLimit:
		room := max(e.Copies[target.Key].Room, d.room(e.Key, target))
		return Content{Limit: e.Original.Content().Limit + room}.Value(), ""

	case e.IsPolicy():
		p := e.Original.Policy(e.Key)
		stripped := withoutStorageKeys(p)
		if len(stripped.Definition) < len(p.Definition) && !onlyClassic(p, target.VHosts[e.VHost]) {
			p = stripped
		}
		return forVersion(e.Kind, p, target)
	}
	return e.Original, ""
}

func withStandIns(user Value, target *reading) Value {
	content := user.Content()
	content.Tags = offer.CopiedTags(content.Tags, target.StandIns)
	return content.Value()
}

// room is an upper bound of what counts towards the limit of a vhost on a target, and not on one broker.
func (d *decider) room(key Key, target *reading) int {
	room := spareRoom
	if key.Name == broker.MaxQueues {
		ofApplications := 0
		for _, q := range d.source.VHosts[key.VHost].Queues {
			if !ownership.OfName(q.Name).IsMove() {
				ofApplications++
			}
		}
		return room + max(0, len(target.VHosts[key.VHost].Queues)-ofApplications)
	}

	for _, c := range d.in.Clusters {
		if v := c.VHosts[key.VHost]; v != nil {
			room += 2 * v.Links
		}
	}
	return room
}

// forVersion removes the keys that the version of a target does not have.
func forVersion(kind Kind, p broker.Policy, target *reading) (wanted Value, refusal string) {
	document := definitions.Document{Policies: []broker.Policy{p}}
	if kind == OperatorPolicy {
		document = definitions.Document{OperatorPolicies: []broker.Policy{p}}
	}

	document, findings := definitions.Map(document, target.VHosts[p.VHost].Capabilities)
	if kept := slices.Concat(document.Policies, document.OperatorPolicies); len(kept) > 0 {
		return policyValue(kept[0]), ""
	}
	if last := findings[len(findings)-1]; last.Code != definitions.NothingSupported {
		return Absent, "it " + last.What
	}
	return Absent, ""
}

// withoutStorageKeys removes the keys that would keep a policy from applying to quorum queues, and mean nothing for them.
func withoutStorageKeys(p broker.Policy) broker.Policy {
	definition := maps.Clone(p.Definition)
	for _, key := range definitions.StoredBy {
		delete(definition, key)
	}

	if len(definition) > 0 {
		p.Definition = definition
	}
	return p
}

// onlyClassic reports whether a policy matches queues that are at home in a vhost, and all of them are classic queues.
func onlyClassic(p broker.Policy, v *VHost) bool {
	found := false
	matcher := topology.NewMatcher(p.Pattern)

	for i := range v.Queues {
		q := &v.Queues[i]
		if !mayMatch(matcher, q) || ownership.OfQueue(q).IsMove() {
			continue
		}
		if q.Type != broker.Classic {
			return false
		}
		found = true
	}
	return found
}

func mayMatch(matcher topology.Matcher, q *broker.Queue) bool {
	matches, known := matcher.Match(q.Name)
	return matches || !known
}

// samePolicy reports whether a target has an original with or without its storage keys.
func samePolicy(key Key, original, has Value, target *reading) bool {
	complete, _ := forVersion(key.Kind, original.Policy(key), target)
	stripped, _ := forVersion(key.Kind, withoutStorageKeys(original.Policy(key)), target)
	return has == complete || has == stripped
}

// carried reports whether a policy keeps the settings of a moved queue. It is written once and on one cluster, so it has to be restored,
// and is no difference.
func carried(key Key) bool {
	return key.IsPolicy() && strings.HasPrefix(key.Name, ownership.CarriedPrefix)
}

// keepsUnlimited reports whether a policy is the one that an upgrade to RabbitMQ 4 writes once. A target gets its own back after a loss,
// but never that of the source, because RabbitMQ 3 drops messages under its limit of -1.
func keepsUnlimited(key Key) bool { return key.IsPolicy() && key.Name == broker.UnlimitedPolicy }
