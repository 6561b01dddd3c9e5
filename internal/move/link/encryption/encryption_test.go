package encryption

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
)

// pair is a runner and a peer that serves both TLS and plaintext.
type pair struct {
	Memory
	sample Sample
	now    time.Time
	// tlsWorks and plainWorks are how trials end.
	tlsWorks, plainWorks bool
	trials               int
}

func newPair(declared Declared) *pair {
	offer := Offer{Hosts: []string{"peer:5671"}, File: "/ca.pem", Mounted: true}
	return &pair{sample: Sample{Offer: offer, Declared: declared, Needed: true}, plainWorks: true,
		now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
}

// pass reconciles every five seconds, and returns how a link would connect after each time: T with TLS, P in plaintext, and . not at
// all. Repetitions are left out.
func (p *pair) pass(d time.Duration) (ways string) {
	for end := p.now.Add(d); p.now.Before(end); p.now = p.now.Add(5 * time.Second) {
		p.reconcile()
		if way := wayOf(p.trust()); !strings.HasSuffix(ways, way) {
			ways += way
		}
	}
	return ways
}

func (p *pair) reconcile() {
	samples := []Sample{p.sample}
	p.Observe(samples, p.now)
	if p.Begin(samples, p.now) == nil {
		return
	}
	p.trials++

	works := p.plainWorks
	if p.TrialTrust().Hosts != nil {
		works = p.tlsWorks
	}
	failure := "it does not connect"
	if works {
		failure = ""
	}
	p.Rehearsal.End(failure, p.now)
	p.End(p.now)
}

func (p *pair) trust() link.Trust { return p.Trust(p.sample, p.now) }

func wayOf(trust link.Trust) string {
	switch {
	case trust.Missing != "":
		return "."
	case trust.Hosts != nil:
		return "T"
	}
	return "P"
}

func TestHowLinksConnect(t *testing.T) {
	works := func(p *pair) { p.tlsWorks = true }
	for name, c := range map[string]struct {
		declared Declared
		change   func(*pair)
		ways     string
		// explained: a warning gives the cause of plaintext. tried: there were trials.
		explained, tried bool
	}{
		"the peer has no TLS":            {change: func(p *pair) { p.sample.Offer = Offer{} }, ways: "P"},
		"the peer requires TLS":          {change: func(p *pair) { p.sample.Required = true }, ways: "T"},
		"a first link":                   {change: works, ways: "T", tried: true},
		"no link is needed":              {change: func(p *pair) { p.sample.Needed = false }, ways: "."},
		"the CA is being distributed":    {change: func(p *pair) { p.sample.Pending = "soon" }, ways: "."},
		"the runner cannot get the CA":   {change: func(p *pair) { p.sample.Lacking = "no file" }, ways: "P", explained: true},
		"only TLS fails":                 {change: func(*pair) {}, ways: ".P", explained: true, tried: true},
		"the peer is out of reach":       {change: func(p *pair) { p.plainWorks = false }, ways: ".", tried: true},
		"running links":                  {declared: Declared{Plain: true}, change: works, ways: "PT", tried: true},
		"running links, and TLS fails":   {declared: Declared{Plain: true}, change: func(*pair) {}, ways: "P", explained: true, tried: true},
		"links with TLS, after restart":  {declared: Declared{TLS: true}, change: func(*pair) {}, ways: "T"},
		"links with TLS, and no CA left": {declared: Declared{TLS: true}, change: func(p *pair) { p.sample.Lacking = "no file" }, ways: "."},
	} {
		p := newPair(c.declared)
		c.change(p)
		ways := p.pass(4 * time.Minute)
		if explained := p.trust().Unencrypted != ""; ways != c.ways || explained != c.explained || (p.trials > 0) != c.tried {
			t.Errorf("%s: links connect as %q after %d trials, with %+v", name, ways, p.trials, p.trust())
		}
	}
}

func TestAFirstLinkWaitsForTheKubelet(t *testing.T) {
	p := newPair(Declared{})
	before := p.pass(90 * time.Second)
	p.tlsWorks = true
	if after := p.pass(time.Minute); strings.Contains(before+after, "P") || !strings.HasSuffix(after, "T") {
		t.Errorf("links connect as %q, and then as %q", before, after)
	}
}

func TestRunningLinksChangeOverOnceEveryNodeHasTheCA(t *testing.T) {
	p := newPair(Declared{Plain: true})
	p.tlsWorks = true
	p.pass(90 * time.Second)
	if p.trust().Proven {
		t.Error("one node's trial counts for all")
	}

	p.pass(time.Minute)
	if !p.trust().Proven || p.trials != 1 {
		t.Errorf("after %d trials: %+v", p.trials, p.trust())
	}

	p.sample.Hosts = []string{"other:5671"}
	if p.trust().Proven {
		t.Error("the trial counts for another address")
	}
}

func TestRunningLinksWaitForATrialAlsoIfTLSIsRequired(t *testing.T) {
	p := newPair(Declared{Plain: true})
	p.sample.Required = true
	p.pass(10 * time.Minute)
	if p.trust().Proven {
		t.Error("links change over to a port that does not work")
	}

	p.tlsWorks = true
	p.pass(10 * time.Minute)
	if !p.trust().Proven {
		t.Error("the trial is not repeated")
	}
}
