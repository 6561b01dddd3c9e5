package planner

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func init() {
	meanings[split.LosesCapacity] = meaning{split.AboutClusters, split.Notes, "These clusters would each have more work than the source has today, because a " +
		"message that crosses clusters is queued on both. Put the queues that one publisher or exchange feeds into one class, or give " +
		"the publisher a connection to the Service of each class. If you chose the classes yourself, warren plan --suggest can group them by load."}
}

// load forecasts the sampled traffic, and finds the Service of each application that its queues do not tie to one.
func (p *planner) load() {
	model := p.in.Source.Traffic
	switch {
	case model == nil:
		return
	case model.Unknown != "":
		p.plan.Load = &split.Load{Unknown: model.Unknown}
		return
	case model.Rate() == 0:
		p.plan.Load = &split.Load{Unknown: "the broker counted no message during the sample"}
		return
	}

	model = model.WithDeadLetters(p.in.Source.Has.Queues, p.in.Source.Has.Bindings)

	var names []string
	for _, target := range p.plan.Targets {
		names = append(names, target.Name)
	}
	names = append(names, p.plan.Source)

	layout := p.flowLayout(names)
	forecast := model.Forecast(layout)
	p.plan.Load = &split.Load{Forecast: forecastOf(model, forecast, names)}
	p.placeApplications(model, forecast, names)

	lowest, worst := model.LowestGain(layout, len(p.plan.Targets))
	p.plan.Load.Forecast.LowestGain = lowest

	const visiblyMore = 1.005 // the gain is shown with two decimals
	for _, cluster := range p.plan.Load.Forecast.Clusters {
		if cluster.After > visiblyMore {
			p.find(split.LosesCapacity, fmt.Sprintf("%s (an estimated %.0f%% of today's load)", cluster.Name, 100*cluster.After))
		}
	}
	if p.found[split.LosesCapacity] == nil && 1/lowest > visiblyMore {
		p.find(split.LosesCapacity, fmt.Sprintf("the busiest cluster, if the unknown publishers use %s (an estimated %.0f%% of today's load)",
			names[worst], 100/lowest))
	}
}

// flowLayout numbers the targets as the plan does. The source is the last cluster.
func (p *planner) flowLayout(names []string) flow.Layout {
	layout := flow.Layout{
		Clusters: len(names), Homes: map[flow.Queue]int{}, Pinned: map[flow.Application][]int{}, Classic: map[flow.Queue]bool{},
	}
	for _, v := range p.vhosts {
		for i, q := range v.queues {
			queue := flow.Queue{VHost: q.VHost, Name: q.Name}
			layout.Classic[queue] = cmp.Or(q.TargetType, q.Type) == broker.Classic
			class := v.classOfQueue(q.Name)
			switch {
			case q.Shared || definitions.Nature(&v.has.Queues[i]) != "": // it has no single home
			case class == nil:
				layout.Homes[queue] = len(names) - 1
			default:
				layout.Homes[queue] = p.bits[class.Target]
			}
		}
	}

	for _, application := range p.listedApplications() {
		for _, name := range application.Afterwards {
			id := flowID(&application)
			layout.Pinned[id] = append(layout.Pinned[id], slices.Index(names, name))
		}
	}
	return layout
}

func (p *planner) listedApplications() []split.Application {
	if p.plan.Applications == nil {
		return nil
	}
	return p.plan.Applications.List
}

func flowID(a *split.Application) flow.Application {
	return flow.Application{VHost: a.VHost, User: a.User, Address: a.Address, Name: a.Name}
}

func forecastOf(model *flow.Model, forecast flow.Forecast, names []string) *split.Forecast {
	out := &split.Forecast{SampleSeconds: model.Seconds, Rate: model.Rate(), Gain: forecast.Gain(), Crossing: forecast.Crossing(), Gaps: model.Gaps}
	out.Inferred, out.Unattributed = model.Uncertainty()

	if source := len(names) - 1; forecast.After[source] == 0 {
		names = names[:source]
	}
	for i, name := range names {
		today, after := forecast.Shares(i)
		out.Clusters = append(out.Clusters, split.ClusterLoad{Name: name, Today: today, After: after, Sends: forecast.Messages[i][:len(names)]})
	}
	return out
}

func (p *planner) placeApplications(model *flow.Model, forecast flow.Forecast, names []string) {
	estimated := map[flow.Application]bool{}
	queues := map[flow.Application][]flow.Copy{}
	for _, f := range model.Flows {
		estimated[f.Publisher] = estimated[f.Publisher] || f.Estimated
		queues[f.Publisher] = append(queues[f.Publisher], f.Copies...)
	}

	listed := p.listedApplications()
	for i := range listed {
		application := &listed[i]
		id := flowID(application)
		if activity := model.Applications[id]; activity.Published.Value > 0 {
			application.Sends = &split.Sending{Messages: activity.Published.Value, Estimated: estimated[id]}
			if activity.Bytes.Known {
				application.Sends.Bytes = &activity.Bytes.Value
			}
		}

		uses := forecast.Uses[id]
		if len(uses) == 0 && application.Sends != nil {
			uses = p.byName[id.VHost].onlyTarget()
		}

		// Without relays, a publisher on the wrong cluster loses messages, so an estimate is no advice.
		if len(uses) == 1 && len(application.Afterwards) == 0 && p.plan.Relays != nil {
			application.Recommended = names[uses[0]]
			application.Services = p.serviceOn(uses[0], queues[id])
		}
	}
}

// onlyTarget returns the target of a vhost that moves whole. Its publishers belong there, whichever queues they feed.
func (v *vhost) onlyTarget() []int {
	var homes uint64
	for _, q := range v.queues {
		homes |= bitOf(q)
	}

	if bits.OnesCount64(homes) != 1 || homes == 1<<onSource {
		return nil
	}
	return []int{bits.TrailingZeros64(homes)}
}

// serviceOn returns the Service of the class on a target that receives most of the copies, if any class there has one.
func (p *planner) serviceOn(target int, copies []flow.Copy) []string {
	received := map[string]float64{}
	for _, c := range copies {
		if v := p.byName[c.Queue.VHost]; v != nil && v.classOfQueue(c.Queue.Name) != nil {
			received[v.classOfQueue(c.Queue.Name).Name] += c.Messages
		}
	}

	candidates := slices.DeleteFunc(slices.Clone(p.in.Classes), func(c split.Class) bool { return !c.Service || p.bits[c.Target] != target })
	if len(candidates) == 0 {
		return nil
	}
	best := slices.MaxFunc(candidates, func(a, b split.Class) int { return cmp.Compare(received[a.Name], received[b.Name]) })
	return []string{split.ServiceName(p.in.Name, best.Name)}
}

// servicesOf returns the Services of the classes of some queues.
func (v *vhost) servicesOf(queues []string) []string {
	services := map[string]bool{}
	for _, name := range queues {
		if class := v.classOfQueue(name); class != nil && class.Service {
			services[split.ServiceName(v.in.Name, class.Name)] = true
		}
	}
	return slices.Sorted(maps.Keys(services))
}
