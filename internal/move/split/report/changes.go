package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Changes continues the headline: it states whether the plan splits a cluster, changes the release series, and converts queues.
func Changes(p *split.Plan) string {
	moving := slices.DeleteFunc(slices.Clone(p.Queues), func(q split.Queue) bool {
		return q.Fate == split.Stays || q.Unchanged || q.TargetType == ""
	})
	if len(moving) == 0 {
		return "It moves no queue."
	}

	layout := "moves the queues together"
	if divides(p, moving) {
		layout = "splits the cluster"
	}
	changes := slices.Concat([]string{layout}, seriesChanges(p, moving))
	return "It " + strings.Join(changes, ", ") + ", and " + conversion(moving) + "." + lostReplicas(p)
}

func lostReplicas(p *split.Plan) string {
	queues := 0
	for _, f := range p.Findings {
		if f.Code == split.FewerReplicas || f.Code == split.LosesMirrors {
			queues += f.Count
		}
	}

	if queues == 0 {
		return ""
	}
	return " It reduces the replicas of " + split.Counted(queues, "queues") + "."
}

// divides reports whether queues that share a cluster today end on different ones.
func divides(p *split.Plan, moving []split.Queue) bool {
	destinations := map[string]string{}
	for _, q := range moving {
		if other, found := destinations[q.From]; found && other != q.Target {
			return true
		}
		destinations[q.From] = q.Target
	}

	unassigned := func(r split.Reason) bool { return r.Code == split.NotAssigned }
	return slices.ContainsFunc(p.Queues, func(q split.Queue) bool {
		if q.Unchanged {
			return destinations[q.Target] != ""
		}
		return slices.ContainsFunc(q.Reasons, unassigned) && destinations[split.SourceKey] != ""
	})
}

// seriesChanges returns nothing for a plan of an earlier release, which did not store the series of the source.
func seriesChanges(p *split.Plan, moving []split.Queue) (changes []string) {
	var kept []string
	for _, target := range p.Targets {
		receives := slices.ContainsFunc(moving, func(q split.Queue) bool { return q.Target == target.Key })
		from, fromErr := broker.ParseVersion(target.FromSeries)
		to, toErr := broker.ParseVersion(target.Version)
		if !receives || fromErr != nil || toErr != nil {
			continue
		}

		switch slices.Compare([]int{to.Major, to.Minor}, []int{from.Major, from.Minor}) {
		case 0:
			kept = append(kept, "keeps RabbitMQ "+to.Line())
		case 1:
			changes = append(changes, fmt.Sprintf("upgrades RabbitMQ %s to %s", from.Line(), to.Line()))
		default:
			changes = append(changes, fmt.Sprintf("downgrades RabbitMQ %s to %s", from.Line(), to.Line()))
		}
	}

	if len(changes) == 0 {
		changes = kept
	}
	slices.Sort(changes)
	return slices.Compact(changes)
}

func conversion(moving []split.Queue) string {
	converted := 0
	for _, q := range moving {
		if q.Type != q.TargetType {
			converted++
		}
	}

	if converted == 0 {
		return "keeps the queue types"
	}
	return "converts " + split.Counted(converted, "queues") + " from classic to quorum"
}
