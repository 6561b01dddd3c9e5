package management

import (
	"cmp"
	"context"
	"fmt"
	"net/url"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// maxListed is the limit of queues in one vhost.
const maxListed = 250_000

// listing reads the queues of a vhost without statistics, as of one moment. The broker would list them all again for each page, so a
// list of several pages is read in one response.
func (c *client) listing(ctx context.Context, op, vhost string, query url.Values) ([]queueReply, error) {
	what := call{op: op, path: at("queues").named(vhost), query: query}

	// Only the envelope of a page tells an empty vhost from the answer of a proxy.
	first, err := readPage[queueReply](ctx, c, what, 1, maxListed)
	if err != nil {
		return nil, err
	}
	if len(*first.Items) == *first.Total {
		return *first.Items, checkVHost(op, vhost, *first.Items)
	}

	return c.longListing(ctx, op, vhost, query, *first.Total)
}

// longListing is listing for a vhost that is known to have more queues than a page.
func (c *client) longListing(ctx context.Context, op, vhost string, query url.Values, known int) ([]queueReply, error) {
	var items []queueReply
	if err := c.list(ctx, op, at("queues").named(vhost), query, &items); err != nil {
		return nil, err
	}
	if len(items) == 0 {
		return nil, &broker.Error{Kind: broker.Unavailable, Op: op, Reason: fmt.Sprintf("the broker reports %d queues, and lists none", known)}
	}
	return items, checkVHost(op, vhost, items)
}

// totals returns the lengths that the queues report now. What it misses stays unknown. listed is their number, or 0 if that is unknown.
func (c *client) totals(ctx context.Context, op, vhost string, listed int) (_ map[string]queueReply, err error) {
	var items []queueReply
	if listed > c.options.PageSize { // the broker would ask every queue for the first page, and then again
		items, err = c.longListing(ctx, op, vhost, withTotals(), listed)
	} else {
		items, err = c.listing(ctx, op, vhost, withTotals())
	}
	if err != nil {
		return nil, err
	}

	known := map[string]queueReply{}
	for _, item := range items {
		known[item.Name] = item
	}
	return known, nil
}

// queueStatistics reads pages, because all statistics at once could raise the broker's memory alarm. What it misses stays unknown.
func (c *client) queueStatistics(ctx context.Context, op, vhost string) (map[string]queueReply, error) {
	known := map[string]queueReply{}
	for page, err := range pages[queueReply](ctx, c, call{op: op, path: at("queues").named(vhost)}, maxListed) {
		if err = cmp.Or(err, checkVHost(op, vhost, page.Items)); err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			known[item.Name] = item
		}
	}
	return known, nil
}

// checkVHost: an answer about another vhost must not be taken for the one that was asked about.
func checkVHost(op, vhost string, items []queueReply) error {
	for i := range items {
		switch {
		case items[i].VHost == vhost:
		case vhost == "detailed":
			return refused(op, "since 3.13, the management API uses this vhost's name for its list of the queues of all vhosts")
		default:
			return misdirected(op, items[i].VHost)
		}
	}
	return nil
}

// misdirected is an answer about another vhost than the one asked about.
func misdirected(op, vhost string) error {
	return &broker.Error{Kind: broker.Unavailable, Op: op,
		Reason: fmt.Sprintf("the response is for vhost %q: path escaping broken by a proxy?", vhost)}
}

func listOp(vhost string) string { return fmt.Sprintf("list queues of vhost %q", vhost) }
