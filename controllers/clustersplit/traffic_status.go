package clustersplit

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
)

const (
	mostPublishers = 10
	// A gain or a rate has changed if it differs from the reported one by more than these factors.
	gainFactor = 1.15
	rateFactor = 2
	// adviceAge is how long the status keeps a publisher's name or a remedy, since an estimate can change from reading to reading.
	adviceAge = 2 * time.Minute
)

// trafficOf returns the next status of the traffic. It keeps the last figures unless they would mislead.
func trafficOf(in Split, now time.Time) *v1alpha1.SplitTrafficStatus {
	out := cmp.Or(in.Object.Status.Traffic.DeepCopy(), &v1alpha1.SplitTrafficStatus{})
	if in.NewForecast {
		out.Forecast = forecastOf(in.Plan, now)
	}

	if d := in.Relayed; d != nil && d.Classes != nil {
		out.Cutovers = cutoversOf(d, out.Cutovers)
		out.Unconsumed = d.Findings.Unconsumed[:min(len(d.Findings.Unconsumed), mostWarnings)]

		crossings := shortened(d.Findings.Crossings)
		if slices.ContainsFunc(d.Classes, inCutover) {
			out.Crossings = nil
			out.CrossingsReadAt = nil
		} else if d.Findings.Measured && crossingsRenewed(out, crossings, now) {
			out.Crossings = crossings
			out.CrossingsReadAt = new(metav1.NewTime(now.Truncate(time.Second)))
		}
	}

	if equality.Semantic.DeepEqual(*out, v1alpha1.SplitTrafficStatus{}) {
		return nil
	}
	return out
}

func inCutover(c v1alpha1.SplitClassStatus) bool { return c.Phase != v1alpha1.CutoverSettled }

func differ(a, b, factor float64) bool { return max(a, b) > factor*min(a, b) }

// forecastOf returns nil for a plan without measured traffic.
func forecastOf(p *split.Plan, now time.Time) *v1alpha1.SplitForecast {
	if p.Load == nil || p.Load.Forecast == nil {
		return nil
	}

	f := p.Load.Forecast
	out := &v1alpha1.SplitForecast{
		ReadAt: metav1.NewTime(now.Truncate(time.Second)), Gain: flow.Rounded(f.Gain), LowestGain: flow.Rounded(f.LowestGain),
		CrossingPercent: int32(math.Round(100 * f.Crossing)),
	}
	publishers := publishersOf(p)
	out.Publishers = publishers[:min(len(publishers), mostPublishers)]
	return out
}

// publishersOf returns the publishers for which a plan names an address, the busiest first.
func publishersOf(p *split.Plan) (all []v1alpha1.SplitPublisher) {
	if p.Applications == nil {
		return nil
	}

	senders := slices.DeleteFunc(slices.Clone(p.Applications.List), func(a split.Application) bool { return a.Sends == nil })
	slices.SortStableFunc(senders, func(a, b split.Application) int { return cmp.Compare(b.Sends.Messages, a.Sends.Messages) })
	for _, a := range senders {
		if use := cmp.Or(strings.Join(a.Services, ", "), a.Recommended, strings.Join(a.Afterwards, ", ")); use != "" {
			all = append(all, v1alpha1.SplitPublisher{Application: status.Cut(a.Identity.String(), status.ExampleMost), Use: use})
		}
	}
	return all
}

// forecastRenewed reports whether the forecast of a plan replaces that of the status and of the stored plan.
func forecastRenewed(s *v1alpha1.ClusterSplit, p *split.Plan, now time.Time) bool {
	last := cmp.Or(s.Status.Traffic, &v1alpha1.SplitTrafficStatus{}).Forecast
	next := forecastOf(p, now)

	switch {
	case last == nil:
		return next != nil
	case s.Status.Plan == nil || s.Status.Plan.Revision != p.Revision:
		return true
	case next == nil || now.Sub(last.ReadAt.Time) < adviceAge:
		return false
	case differ(last.Gain, next.Gain, gainFactor) || len(next.Publishers) > len(last.Publishers):
		return true
	}

	publishers := publishersOf(p)
	outdated := slices.ContainsFunc(last.Publishers, func(one v1alpha1.SplitPublisher) bool { return !slices.Contains(publishers, one) })
	return outdated && now.Sub(last.ReadAt.Time) >= figuresAge
}

// cutoversOf keeps the comparison of a class that has settled, whose census is gone.
func cutoversOf(d *Relayed, last []v1alpha1.CutoverTraffic) (all []v1alpha1.CutoverTraffic) {
	byClass := map[string]v1alpha1.CutoverTraffic{}
	for _, c := range last {
		byClass[c.Class] = c
	}

	for _, c := range d.Cutovers {
		next := c.DeepCopy()
		next.Unknown = status.Cut(next.Unknown, status.ExampleMost)
		for i := range next.Flows {
			next.Flows[i].Name = status.Cut(next.Flows[i].Name, status.ExampleMost)
		}
		if reported := byClass[c.Class].Flows; slices.EqualFunc(reported, next.Flows, sameFlow) {
			next.Flows = reported
		}
		byClass[c.Class] = *next
	}

	for _, class := range d.Classes {
		if c, compared := byClass[class.Name]; compared {
			all = append(all, c)
		}
	}
	return all
}

func sameFlow(a, b v1alpha1.CutoverFlow) bool {
	if a.After != nil && b.After != nil && !differ(*a.After, *b.After, rateFactor) {
		b.After = a.After
	}
	return a == b
}

// shortened bounds the texts of crossings, in which applications choose the names.
func shortened(crossings []v1alpha1.SplitCrossing) (all []v1alpha1.SplitCrossing) {
	for _, c := range crossings {
		c.Publisher = status.Cut(c.Publisher, status.ExampleMost)
		c.Remedy = status.Short(c.Remedy)
		all = append(all, c)
	}
	return all
}

// crossingsRenewed is true at once when messages begin or cease to cross between two clusters, and later for other advice or rates.
func crossingsRenewed(last *v1alpha1.SplitTrafficStatus, next []v1alpha1.SplitCrossing, now time.Time) bool {
	if last.CrossingsReadAt == nil {
		return true
	}

	lastRates, lastRemedies := essenceOf(last.Crossings)
	nextRates, nextRemedies := essenceOf(next)
	age := now.Sub(last.CrossingsReadAt.Time)

	stands := func(a, b float64) bool { return age < figuresAge || !differ(a, b, rateFactor) }
	return !maps.EqualFunc(lastRates, nextRates, stands) || (age >= adviceAge && !maps.Equal(lastRemedies, nextRemedies))
}

// essenceOf returns the rate between each two clusters, and the remedies.
func essenceOf(crossings []v1alpha1.SplitCrossing) (rates map[[2]string]float64, remedies map[string]bool) {
	rates = map[[2]string]float64{}
	remedies = map[string]bool{}
	for _, c := range crossings {
		rates[[2]string{c.From, c.To}] += c.Rate
		remedies[c.Remedy] = true
	}
	return rates, remedies
}
