package clustersplit

import (
	"cmp"
	"context"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

const (
	// eventInterval is how often the events of a cluster are fetched. The operator can reach only the management API.
	eventInterval = 700 * time.Millisecond
	// Declarations come in bursts, so for burstLasts after an event the next ones are fetched every burstInterval.
	burstInterval = 200 * time.Millisecond
	burstLasts    = 5 * time.Second
	// renewInterval is how often the queue of events is used, so that it does not expire. Reading its length is no use.
	renewInterval = time.Minute

	// listingInterval is the least time between two listings of a cluster's bindings.
	listingInterval = time.Second
	// listingRest is how many times as long as a listing has taken the next one waits, so that a large or busy broker is spared.
	listingRest = 9
)

// feed is a way to learn what is declared on a cluster.
type feed interface {
	// fetch returns what was declared since the last call.
	fetch(ctx context.Context, cluster *listener) ([]broker.Declaration, error)
	// wait is the time until the next fetch.
	wait() time.Duration
}

// subscription is the queue of one cluster's events.
type subscription struct {
	queue              string
	renewed, lastEvent time.Time
}

// fetch also keeps the queue in existence.
func (s *subscription) fetch(ctx context.Context, cluster *listener) ([]broker.Declaration, error) {
	declared, err := cluster.api.Declarations(ctx, cluster.eventVHost, s.queue)

	switch {
	case broker.UnlessGone(err) != nil:
		return nil, err
	case err != nil || s.renewed.IsZero(): // a queue that has outlived the operator may have other bindings
		err = subscribe(ctx, cluster.api, cluster.eventVHost, s.queue, cluster.clustered)
	case time.Since(s.renewed) >= renewInterval:
		_, err = cluster.api.HoldsNothing(ctx, cluster.eventVHost, s.queue)
	default:
		return declared, nil
	}

	if err == nil {
		s.renewed = time.Now()
	}
	return declared, err
}

func (s *subscription) wait() time.Duration {
	if time.Since(s.lastEvent) < burstLasts {
		return burstInterval
	}
	return eventInterval
}

// comparison finds the new queues and bindings of a cluster without events, as the difference between two listings.
type comparison struct {
	// listed is nil before the first listing. took is how long the last one took.
	listed map[broker.BindingID]bool
	took   time.Duration
}

func (c *comparison) fetch(ctx context.Context, cluster *listener) (declared []broker.Declaration, err error) {
	began := time.Now()
	listed, err := cluster.api.BindingIDs(ctx)
	if err != nil {
		return nil, err
	}
	c.took = time.Since(began)

	for id := range listed {
		isNew := c.listed != nil && !c.listed[id]
		if isNew && ownership.OfName(id.Destination) != ownership.Split {
			declared = append(declared, broker.Declaration{VHost: id.VHost, Name: cmp.Or(id.Source, id.Destination)})
		}
	}
	c.listed = listed
	return declared, nil
}

func (c *comparison) wait() time.Duration { return max(listingInterval, listingRest*c.took) }
