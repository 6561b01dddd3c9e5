package tuning

import (
	"math"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Sample is what all nodes reported at one time, by pod.
type Sample struct {
	At    time.Time
	Nodes map[string]broker.Runtime
}

// continues reports whether the same nodes have run since an earlier sample.
func (s Sample) continues(earlier Sample) bool {
	for pod, is := range s.Nodes {
		was, found := earlier.Nodes[pod]
		if !found || is.WallTime != nil && was.WallTime != nil && *is.WallTime < *was.WallTime {
			return false
		}
	}
	return len(s.Nodes) == len(earlier.Nodes)
}

// WindowOf summarises two or more samples of the same nodes. It computes with NaN for what a node did not report, so that every figure
// that depends on it is absent.
func WindowOf(samples []Sample, cpuLimit string) *v1alpha1.LoadWindow {
	first, last := samples[0], samples[len(samples)-1]
	seconds := last.At.Sub(first.At).Seconds()
	var published, delivered, sent, cpus, busiest float64
	for pod, is := range last.Nodes {
		was := first.Nodes[pod]
		published += increase(was.Published, is.Published)
		delivered += increase(was.Delivered, is.Delivered)
		sent += sentToPeers(was, is, len(last.Nodes)-1)
		used := increase(was.CPUTime, is.CPUTime) / increase(was.WallTime, is.WallTime)
		cpus, busiest = cpus+used, max(busiest, used)
	}
	out := &v1alpha1.LoadWindow{
		Start: wholeSecond(first.At), End: wholeSecond(last.At),
		PublishedPerSecond: rounded(published / seconds), DeliveredPerSecond: rounded(delivered / seconds),
		InterNodeBytesPerSecond: rounded(sent / seconds),
		RunQueue:                rounded(meanOf(samples, func(r broker.Runtime) *int64 { return r.RunQueue })),
		Backlog:                 rounded(meanOf(samples, func(r broker.Runtime) *int64 { return r.Backlog })),
	}
	if limit, err := resource.ParseQuantity(cpuLimit); err == nil {
		out.CPUPercent = rounded(100 * busiest / limit.AsApproximateFloat64())
	}
	const step = 100 * time.Nanosecond
	if cost := rounded(cpus * seconds / (published + delivered) * float64(time.Second)); cost != nil {
		out.CPUPerMessage = &metav1.Duration{Duration: time.Duration(*cost).Round(step)}
	}
	return out
}

// wholeSecond is a time as the API server stores it.
func wholeSecond(at time.Time) metav1.Time { return metav1.NewTime(at.Truncate(time.Second)) }

func increase(was, is *int64) float64 {
	if was == nil || is == nil || *is < *was {
		return math.NaN()
	}
	return float64(*is - *was)
}

// sentToPeers counts the links that lasted. Those of command line tools come and go.
func sentToPeers(was, is broker.Runtime, peers int) (sent float64) {
	for peer, after := range is.SentToPeers {
		if before, found := was.SentToPeers[peer]; found {
			sent += increase(&before, &after)
			peers--
		}
	}
	if peers > 0 {
		return math.NaN()
	}
	return sent
}

func meanOf(samples []Sample, gauge func(broker.Runtime) *int64) (mean float64) {
	for _, sample := range samples {
		for _, node := range sample.Nodes {
			mean += increase(new(int64), gauge(node)) / float64(len(samples))
		}
	}
	return mean
}

func rounded(value float64) *int64 {
	if math.IsNaN(value) || math.IsInf(value, 0) {
		return nil
	}
	return new(int64(math.Round(value)))
}
