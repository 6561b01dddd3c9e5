package split

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// LosesCapacity is the note on a split that is expected to carry less than its source.
const LosesCapacity Code = "LosesCapacity"

func init() {
	meanings[LosesCapacity] = meaning{clusters, Notes, "These clusters would each have more work than the source has today, because a " +
		"message that crosses clusters is queued on both. Put the queues that one publisher or exchange feeds into one class, or give " +
		"the publisher a connection to the Service of each class. To get classes by load, run warren plan --suggest."}
}

// ConversionCaveat follows the gain of a split that converts queues.
const ConversionCaveat = "The gain leaves out the conversion to quorum queues, whose replicas can cost more than the split adds."

// Load estimates from a sample of the source's traffic whether the split adds capacity. It does not enter the hash of a plan.
type Load struct {
	// Unknown is why there is no Forecast.
	Unknown  string    `json:"unknown,omitempty"`
	Forecast *Forecast `json:"forecast,omitempty"`
}

// Forecast is the sampled traffic on the clusters of a plan. Rates are per second, and shares are fractions of 1.
type Forecast struct {
	SampleSeconds float64 `json:"sampleSeconds"`
	// Rate counts a message once for each queue that it reaches.
	Rate float64 `json:"rate"`
	// Gain is how many times the source's traffic the clusters can carry, if each is as large as the source.
	Gain float64 `json:"estimatedGain"`
	// LowestGain is the gain if all unknown publishers use the least suitable target. Without any, it equals Gain.
	LowestGain float64 `json:"lowestGain"`
	// Crossing is the share of messages whose queue is on another cluster than their publisher.
	Crossing float64 `json:"crossingShare"`
	// Inferred is the share of messages whose publisher is estimated, and Unattributed that of those whose publisher is unknown.
	Inferred     float64       `json:"inferredShare"`
	Unattributed float64       `json:"unattributedShare"`
	Clusters     []ClusterLoad `json:"clusters"`
	// Gaps are sentences on what the sample has missed.
	Gaps []string `json:"gaps,omitempty"`
}

// ClusterLoad is the work of one cluster, as a share of the source's work today.
type ClusterLoad struct {
	Name string `json:"name"`
	// Today is the work for its queues. After includes the work for messages that cross.
	Today float64 `json:"shareToday"`
	After float64 `json:"shareAfter"`
	// Sends is the rate from its publishers to each cluster, in the order of Forecast.Clusters.
	Sends []float64 `json:"sends"`
}

// Sending is what an application published during the sample, per second.
type Sending struct {
	Messages float64 `json:"messages"`
	// Bytes includes frames and acknowledgements. It is nil if the broker did not report it.
	Bytes *float64 `json:"bytes,omitempty"`
	// Estimated: its queues were inferred from rates.
	Estimated bool `json:"estimated,omitempty"`
}

// load forecasts the sampled traffic, and finds the Service of each application that its queues do not tie to one.
func (p *planner) load() {
	model := p.in.Source.Traffic
	switch {
	case model == nil:
		return
	case model.Unknown != "":
		p.plan.Load = &Load{Unknown: model.Unknown}
		return
	case model.Rate() == 0:
		p.plan.Load = &Load{Unknown: "the broker counted no message during the sample"}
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
	p.plan.Load = &Load{Forecast: forecastOf(model, forecast, names)}
	p.placeApplications(model, forecast, names)

	lowest, worst := model.LowestGain(layout, len(p.plan.Targets))
	p.plan.Load.Forecast.LowestGain = lowest

	const visiblyMore = 1.005 // the gain is shown with two decimals
	for _, cluster := range p.plan.Load.Forecast.Clusters {
		if cluster.After > visiblyMore {
			p.find(LosesCapacity, fmt.Sprintf("%s (an estimated %.0f%% of today's load)", cluster.Name, 100*cluster.After))
		}
	}
	if p.found[LosesCapacity] == nil && 1/lowest > visiblyMore {
		p.find(LosesCapacity, fmt.Sprintf("the busiest cluster, if the unknown publishers use %s (an estimated %.0f%% of today's load)",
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
			case q.shared || definitions.Nature(&v.has.Queues[i]) != "": // it has no single home
			case class == nil:
				layout.Homes[queue] = len(names) - 1
			default:
				layout.Homes[queue] = p.bits[class.Target]
			}
		}
	}

	for _, application := range p.listedApplications() {
		for _, name := range application.Afterwards {
			id := application.flowID()
			layout.Pinned[id] = append(layout.Pinned[id], slices.Index(names, name))
		}
	}
	return layout
}

func (p *planner) listedApplications() []Application {
	if p.plan.Applications == nil {
		return nil
	}
	return p.plan.Applications.List
}

func (a *Application) flowID() flow.Application {
	return flow.Application{VHost: a.VHost, User: a.User, Address: a.Address, Name: a.Name}
}

func forecastOf(model *flow.Model, forecast flow.Forecast, names []string) *Forecast {
	out := &Forecast{SampleSeconds: model.Seconds, Rate: model.Rate(), Gain: forecast.Gain(), Crossing: forecast.Crossing(), Gaps: model.Gaps}
	out.Inferred, out.Unattributed = model.Uncertainty()

	if source := len(names) - 1; forecast.After[source] == 0 {
		names = names[:source]
	}
	for i, name := range names {
		today, after := forecast.Shares(i)
		out.Clusters = append(out.Clusters, ClusterLoad{Name: name, Today: today, After: after, Sends: forecast.Messages[i][:len(names)]})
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
		id := application.flowID()
		if activity := model.Applications[id]; activity.Published.Value > 0 {
			application.Sends = &Sending{Messages: activity.Published.Value, Estimated: estimated[id]}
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
		homes |= q.bit()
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

	candidates := slices.DeleteFunc(slices.Clone(p.in.Classes), func(c Class) bool { return !c.Service || p.bits[c.Target] != target })
	if len(candidates) == 0 {
		return nil
	}
	best := slices.MaxFunc(candidates, func(a, b Class) int { return cmp.Compare(received[a.Name], received[b.Name]) })
	return []string{ServiceName(p.in.Name, best.Name)}
}

// servicesOf returns the Services of the classes of some queues.
func (v *vhost) servicesOf(queues []string) []string {
	services := map[string]bool{}
	for _, name := range queues {
		if class := v.classOfQueue(name); class != nil && class.Service {
			services[ServiceName(v.in.Name, class.Name)] = true
		}
	}
	return slices.Sorted(maps.Keys(services))
}

// ServiceName is the name of a class's Service.
func ServiceName(split, class string) string { return split + "-" + class }
