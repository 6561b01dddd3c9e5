package management

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// maxListed is the limit of queues in one vhost.
const maxListed = 250_000

// completeListing reads all queues of vhost without statistics. Pages that do not fit together are thrown away and
// read anew. On a broker whose queues come and go faster than that, the last attempt asks for all in one answer,
// which costs the broker more memory but is one moment's view; if that is too large, it is an error.
func (c *client) completeListing(ctx context.Context, op, vhost string) ([]queueReply, error) {
	query := url.Values{"disable_stats": {"true"}}
	for attempt := 0; attempt <= c.options.Restarts; attempt++ {
		items, err := c.consistentListing(ctx, op, vhost, query)
		if err == nil {
			return items, nil
		}
		if !errors.Is(err, errChanged) {
			return nil, err
		}
	}
	var items []queueReply
	if err := c.get(ctx, op, at("queues").named(vhost), query, &items); err != nil {
		return nil, err
	}
	return items, checkVHost(op, vhost, items)
}

// consistentListing reads all pages once. errChanged means that they do not fit together.
func (c *client) consistentListing(ctx context.Context, op, vhost string, query url.Values) (items []queueReply, err error) {
	seen, total, several := map[string]bool{}, 0, false
	for page, err := range pages[queueReply](ctx, c, call{op: op, path: at("queues").named(vhost), query: query}, strict, maxListed) {
		if err = cmp.Or(err, checkVHost(op, vhost, page.Items)); err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			seen[item.Name] = true
		}
		items, total, several = append(items, page.Items...), page.Total, several || page.Next > 0
	}
	if len(items) != total || len(seen) != total {
		return nil, errChanged
	}
	if several {
		err = c.census(ctx, op, vhost, items)
	}
	return items, err
}

// census compares the pages with the names of all queues, read in one small answer: when one queue goes and another
// comes between two pages, the totals stay equal and a queue at the border of the pages is missed.
func (c *client) census(ctx context.Context, op, vhost string, items []queueReply) error {
	var names []struct {
		Name string `json:"name"`
	}
	query := url.Values{"disable_stats": {"true"}, "columns": {"name"}}
	if err := c.get(ctx, op, at("queues").named(vhost), query, &names); err != nil {
		return err
	}
	have := make(map[string]bool, len(items))
	for _, item := range items {
		have[item.Name] = true
	}
	for _, one := range names {
		if !have[one.Name] {
			return errChanged
		}
	}
	if len(names) != len(items) {
		return errChanged
	}
	return nil
}

// auxiliary reads a listing that only adds to queues already known: what it misses stays unknown.
func (c *client) auxiliary(ctx context.Context, op, vhost string, query url.Values) (map[string]queueReply, error) {
	known := map[string]queueReply{}
	for page, err := range pages[queueReply](ctx, c, call{op: op, path: at("queues").named(vhost), query: query}, tolerant, maxListed) {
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
