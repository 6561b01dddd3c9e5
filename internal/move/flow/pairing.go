package flow

import (
	"cmp"
	"math"
	"slices"
)

const (
	// tolerance is the share by which two counters of the same messages may differ, because they are not read at the same instant.
	tolerance = 0.08
	// closeMatch is tried first, so that the counters that agree best decide the other pairs.
	closeMatch = 0.02
	// mostPairs of senders and receivers that are compared. With more, nothing is attributed.
	mostPairs = 4_000_000
)

func near(a, b float64) bool { return within(tolerance, a, b) }

func atLeast(a, b float64) bool { return a >= (1-tolerance)*b }

func within(share, a, b float64) bool { return math.Abs(a-b) <= share*max(a, b) }

// pair is a rate from one sender to one receiver, which are given by their indexes.
type pair struct {
	from, to  int
	rate      float64
	estimated bool
}

// pairing finds who sends to whom when only the sums of both sides are known.
type pairing struct {
	// sent and received are the rates that no pair explains.
	sent, received []float64
	pairs          []pair

	possible func(from, to int) bool
	// guessed is set by the first match of rates, on which all later pairs depend.
	guessed bool
}

func anyPair(_, _ int) bool { return true }

// pairUp pairs a sender or receiver that has only one possible partner, and then those whose equal rates have no other explanation.
func pairUp(sent, received []float64, possible func(from, to int) bool) *pairing {
	p := &pairing{sent: slices.Clone(sent), received: slices.Clone(received), possible: possible}
	if len(sent)*len(received) > mostPairs {
		return p
	}

	// A match can decide other pairs, so each round is repeated.
	for _, share := range []float64{closeMatch, closeMatch, tolerance, tolerance} {
		p.pairSolePartners()
		p.pairEqualRates(share)
	}
	return p
}

// pairSolePartners begins with the lowest rates, which would otherwise pass for the noise of a high one.
func (p *pairing) pairSolePartners() {
	for _, to := range ascending(p.received) {
		if from, found := only(p.sent, func(from int) bool { return p.possible(from, to) }); found {
			p.join(from, to)
		}
	}
	for _, from := range ascending(p.sent) {
		if to, found := only(p.received, func(to int) bool { return p.possible(from, to) }); found {
			p.join(from, to)
		}
	}
}

// pairEqualRates begins with the lowest rates, because each match removes another explanation of the higher ones.
func (p *pairing) pairEqualRates(share float64) {
	for _, from := range ascending(p.sent) {
		to, found := only(p.received, func(to int) bool { return within(share, p.sent[from], p.received[to]) && p.possible(from, to) })
		if !found {
			continue
		}

		otherReceivers := func(other int) bool { return other != to && p.possible(from, other) }
		otherSenders := func(other int) bool { return other != from && p.possible(other, to) }
		mayBeChance := couldMakeUp(p.sent[from], p.received, otherReceivers) || couldMakeUp(p.received[to], p.sent, otherSenders)
		if !mayBeChance {
			p.guessed = true
			p.join(from, to)
		}
	}
}

// couldMakeUp reports whether the candidates that are no higher than a rate reach it, alone or together.
func couldMakeUp(rate float64, rates []float64, isCandidate func(int) bool) bool {
	sum := 0.0
	for i, other := range rates {
		if atLeast(rate, other) && isCandidate(i) {
			sum += other
		}
	}
	return atLeast(sum, rate)
}

// ascending returns the indexes of some rates, from that of the lowest.
func ascending(rates []float64) []int {
	indexes := make([]int, len(rates))
	for i := range indexes {
		indexes[i] = i
	}
	slices.SortStableFunc(indexes, func(a, b int) int { return cmp.Compare(rates[a], rates[b]) })
	return indexes
}

func (p *pairing) join(from, to int) {
	rate := min(p.sent[from], p.received[to])
	if rate == 0 {
		return
	}

	if near(p.sent[from], p.received[to]) { // the difference is noise, and no flow of its own
		rate = p.received[to]
		p.sent[from] = rate
	}
	p.sent[from] -= rate
	p.received[to] -= rate
	p.pairs = append(p.pairs, pair{from, to, rate, p.guessed})
}

// only returns the index of the one positive rate that fits, if there is exactly one.
func only(rates []float64, fits func(int) bool) (index int, found bool) {
	for i, rate := range rates {
		if rate <= 0 || !fits(i) {
			continue
		}
		if found {
			return 0, false
		}
		index = i
		found = true
	}
	return index, found
}

func total(rates []float64) (sum float64) {
	for _, rate := range rates {
		sum += rate
	}
	return sum
}

// proportional divides what each receiver has left among its possible senders, by what those have left.
func (p *pairing) proportional() (pairs []pair) {
	for to, rate := range p.received {
		if rate == 0 {
			continue
		}

		var candidates []int
		offered := 0.0
		for from, left := range p.sent {
			if left > 0 && p.possible(from, to) {
				candidates = append(candidates, from)
				offered += left
			}
		}
		for _, from := range candidates {
			pairs = append(pairs, pair{from, to, rate * p.sent[from] / offered, true})
		}
	}
	return pairs
}
