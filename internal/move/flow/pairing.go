package flow

import (
	"math"
	"slices"
)

const (
	// tolerance is the share by which two counters of the same messages may differ, because they are not read at the same instant.
	tolerance = 0.08
	// closeMatch is tried first, to tell similar rates apart when the counters agree well.
	closeMatch = 0.02
	// mostPairs of senders and receivers that are compared. With more, nothing is attributed.
	mostPairs = 4_000_000
)

func near(a, b float64) bool { return within(tolerance, a, b) }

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

// pairUp pairs a sender or receiver that has only one possible partner, and then those whose rates equal each other and no third.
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

func (p *pairing) pairSolePartners() {
	for to := range p.received {
		if from, found := only(p.sent, func(from int) bool { return p.possible(from, to) }); found {
			p.join(from, to)
		}
	}
	for from := range p.sent {
		if to, found := only(p.received, func(to int) bool { return p.possible(from, to) }); found {
			p.join(from, to)
		}
	}
}

func (p *pairing) pairEqualRates(share float64) {
	fits := func(from, to int) bool { return within(share, p.sent[from], p.received[to]) && p.possible(from, to) }

	for from := range p.sent {
		to, found := only(p.received, func(to int) bool { return fits(from, to) })
		if !found {
			continue
		}
		if _, mutual := only(p.sent, func(other int) bool { return fits(other, to) }); mutual {
			p.guessed = true
			p.join(from, to)
		}
	}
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
