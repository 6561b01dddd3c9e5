package sample

import (
	"fmt"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The limits of one reading. What exceeds them is reported as not checked.
const (
	MaxQueues      = 50_000
	MaxExchanges   = 20_000
	MaxConnections = 20_000
	MaxChannels    = 30_000
	// MaxConsumers is checked before the request, because that listing has no pages.
	MaxConsumers = 50_000
	MaxHistories = 100
	// MaxQueuesForBindings is the size of a cluster up to which the bindings are listed three times instead of once.
	MaxQueuesForBindings = 5000
	// MaxListingTime ends a listing after the page in progress.
	MaxListingTime = 2 * time.Minute
)

// covered records whether an optional input that has no pages was read.
func (o *session) covered(input advise.Input, err error) {
	if err != nil {
		o.cover(input, false, err.Error())
	} else {
		o.cover(input, true, "")
	}
}

// paged reads a listing up to its limits, and records its coverage. It fails only if the first page does.
func paged[T any, P interface {
	*T
	ReadAt(time.Time)
}](o *session, input advise.Input, limit int, pages broker.Pages[T]) (items []T, err error) {
	deadline, first := o.Now().Add(MaxListingTime), true
	for page, err := range pages {
		if err != nil && !first {
			o.cover(input, true, fmt.Sprintf("only the first %d %s were read: %v", len(items), input, err))
			break
		}
		if o.covered(input, err); err != nil {
			return nil, err
		}
		now := o.Now()
		for i := range page.Items {
			P(&page.Items[i]).ReadAt(now)
		}
		items, first = append(items, page.Items...), false
		if page.Next >= limit || (page.Next > 0 && now.After(deadline)) {
			o.cover(input, true, fmt.Sprintf("only the first %d of %d %s were read: the limits are %d and %s",
				len(items), page.Total, input, limit, MaxListingTime))
			break
		}
	}
	return items, nil
}
