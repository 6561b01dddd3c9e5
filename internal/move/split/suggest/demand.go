package suggest

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/move/flow"
)

// fewMessages is the size of a sample below which chance alone changes the rate of a quarter of them by more than 5%.
const fewMessages = 1600

// negligibleRate is in messages per second. A crossing message costs several times as much as a local one, so the bound is far below
// what a small node can deliver.
const negligibleRate = 200

// demand is what the sampled load asks of one undivided cluster.
type demand struct {
	rate  float64
	nodes int
	// cpus are those of the busiest node, with headroom.
	cpus float64
}

// light reports whether one CPU would do. RabbitMQ does not report how many its container may use.
func (d demand) light() bool { return d.cpus <= 1 }

// negligible reports whether even the smallest node could carry the load if all of it crossed clusters.
func (d demand) negligible() bool { return d.rate < negligibleRate }

func (d demand) String() string {
	cpus := "less than 0.1"
	if d.cpus >= 0.1 {
		cpus = fmt.Sprintf("about %.1f", d.cpus)
	}
	return fmt.Sprintf("%s messages per second need %s CPUs on each node", numbers.Three(d.rate), cpus)
}

// verdict states whether a split that divides the load is needed.
func (d demand) verdict() string {
	if d.light() {
		return "The load needs no split: " + d.String() + ". Unless the nodes have less, these classes would buy only isolation."
	}
	return "A split would buy capacity and isolation: " + d.String() + " of one cluster. If its nodes have far more, the load needs no split yet."
}

// ofOneCluster is the advice for a load that no split divides.
func (d demand) ofOneCluster() string {
	if d.light() {
		return "Keep one cluster: " + d.String() + "."
	}

	// An overloaded broker slows its publishers, so the real demand can be above the sample.
	return fmt.Sprintf("Keep one cluster, and give each of its %d nodes %.0f CPUs for the sampled load, or %.0f for twice as much.",
		d.nodes, math.Ceil(d.cpus), math.Ceil(2*d.cpus))
}

// uncertaintyOf qualifies a small sample; "" for a large one. The count of independent messages varies by its square root.
func uncertaintyOf(model *flow.Model) string {
	messages := model.Rate() * model.Seconds
	if messages >= fewMessages {
		return ""
	}

	const quarter = 0.25
	variation := min(1, 1/math.Sqrt(quarter*messages))
	return fmt.Sprintf("The sample has only %.0f messages, so the load of a class with a quarter of them is uncertain by about %.0f%%, "+
		"and rare jobs are missing. Sample for longer with --sample, or at a busier time.", messages, 100*variation)
}

func sentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), " ")
}
