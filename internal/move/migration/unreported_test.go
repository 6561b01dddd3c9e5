package migration

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// unreportedRetry has the queues work and retry. The broker reports nothing about the policies of retry.
func unreportedRetry(t *testing.T, policies ...broker.Policy) *pass {
	t.Helper()
	in := aboutToBegin(t, "work", "retry")
	in.Source.Policies = policies
	in.Source.Queues[0].EffectiveDefinition = table{}
	in.Source.Queues[1] = broker.Queue{Name: "retry", Type: broker.Classic, Durable: true, State: "down"}
	return &pass{in: in, source: byName(in.Source), target: byName(in.Target)}
}

func TestAQueueWithoutAReportedDefinitionMayDeadLetter(t *testing.T) {
	toWork := matchingAll("retry", 0, table{"dead-letter-exchange": "", "dead-letter-routing-key": "work"})
	limit := table{"max-length": 5}

	for name, c := range map[string]struct {
		policies []broker.Policy
		feeds    bool
	}{
		"no policy":            {nil, false},
		"a dead-letter policy": {[]broker.Policy{toWork}, true},
		"an outranked one":     {[]broker.Policy{toWork, matchingAll("limit", 1, limit)}, false},
		"equal priorities":     {[]broker.Policy{matchingAll("limit", 0, limit), toWork}, true},
	} {
		p := unreportedRetry(t, c.policies...)

		if keepsOldQueue := p.feeder("work") == "retry"; keepsOldQueue != c.feeds {
			t.Errorf("%s: the old queue is kept: %t", name, keepsOldQueue)
		}
		if holdsConversion := p.fed("work") != ""; holdsConversion != c.feeds {
			t.Errorf("%s: the conversion waits: %t", name, holdsConversion)
		}
	}
}

func TestAQueueWithoutAReportedDefinitionMayBeFederated(t *testing.T) {
	p := unreportedRetry(t, matchingAll("federated", 0, table{"federation-upstream": "east"}))

	if why := p.unfitHere(1); !strings.Contains(why, "federation delivers") {
		t.Errorf("the blocker is %q", why)
	}
}
