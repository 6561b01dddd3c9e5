package management

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// maxSurveyed is the limit of objects in a list of statistics.
const maxSurveyed = 10_000_000

// pageReply is one page. Pointers tell a page from any other JSON object.
type pageReply[T any] struct {
	Items *[]T `json:"items"`
	Pages *int `json:"page_count"`
	Total *int `json:"total_count"`
}

// pages reads a list of at most limit objects, page by page. It can miss an object of a list that changes meanwhile.
func pages[T any](ctx context.Context, c *client, what call, limit int) broker.Pages[T] {
	return func(yield func(broker.Page[T], error) bool) {
		for number := 1; ; number++ {
			reply, err := readPage[T](ctx, c, what, number, limit)
			if number > 1 && outOfRange(err) {
				return
			}
			if err != nil {
				yield(broker.Page[T]{}, err)
				return
			}
			page := broker.Page[T]{Items: *reply.Items, Total: *reply.Total}
			if number < *reply.Pages {
				page.Next = number * c.options.PageSize
			}
			if !yield(page, nil) || page.Next == 0 {
				return
			}
		}
	}
}

func readPage[T any](ctx context.Context, c *client, what call, number, limit int) (p pageReply[T], err error) {
	op, size, query := what.op, c.options.PageSize, what.query
	what.query = url.Values{"page": {strconv.Itoa(number)}, "page_size": {strconv.Itoa(size)}}
	maps.Copy(what.query, query)
	what.list = true
	switch err := c.read(ctx, what, &p); {
	case err != nil:
		return p, err
	case p.Items == nil || p.Pages == nil || p.Total == nil:
		return p, &broker.Error{Kind: broker.Unavailable, Op: op,
			Reason: "the response is not a paginated list: path escaping broken by a proxy?"}
	case *p.Total < 0 || *p.Total > limit || *p.Pages > limit/size+1 || len(*p.Items) > maxPageSize:
		return p, &broker.Error{Kind: broker.Unavailable, Op: op, Err: broker.ErrTooLarge, Reason: fmt.Sprintf(
			"the broker reports %d objects on %d pages, %d on this one; the limit is %d in a list, %d on a page",
			*p.Total, *p.Pages, len(*p.Items), limit, maxPageSize)}
	}
	return p, nil
}

// outOfRange: there are fewer pages than before. The broker's sentence is the only mark of it.
func outOfRange(err error) bool {
	var refusal *broker.Error
	return errors.As(err, &refusal) && refusal.Kind == broker.Invalid && strings.HasPrefix(refusal.Reason, "Page out of range")
}

// lenient decodes an object of the statistics. RabbitMQ writes [] for an empty object, so a field of another type keeps its zero value.
type lenient struct{ into any }

// UnmarshalJSON fails only if text is not an object.
func (l *lenient) UnmarshalJSON(text []byte) error {
	var mismatch *json.UnmarshalTypeError
	if err := json.Unmarshal(text, l.into); err != nil && (!errors.As(err, &mismatch) || mismatch.Field == "") {
		return err
	}
	return nil
}

// row is an element of a list of statistics. An object that has no statistics yet is [], and is not reported.
type row[T any] struct {
	value    T
	id       struct{ VHost, Name string }
	reported bool
}

// UnmarshalJSON implements json.Unmarshaler.
func (r *row[T]) UnmarshalJSON(text []byte) error {
	if r.reported = string(text) != "[]"; !r.reported {
		return nil
	}
	return errors.Join((&lenient{&r.value}).UnmarshalJSON(text), (&lenient{&r.id}).UnmarshalJSON(text))
}

// paged reads a list of statistics. An object that is on two pages, because the list grew between them, is returned once.
func paged[T any](ctx context.Context, c *client, what call) broker.Pages[T] {
	return func(yield func(broker.Page[T], error) bool) {
		seen := map[struct{ VHost, Name string }]bool{}
		for rows, err := range pages[row[T]](ctx, c, what, maxSurveyed) {
			page := broker.Page[T]{Total: rows.Total, Next: rows.Next}
			for _, r := range rows.Items {
				if r.reported && !seen[r.id] {
					page.Items, seen[r.id] = append(page.Items, r.value), r.id.VHost+r.id.Name != "" // a list may omit these columns
				}
			}
			if !yield(page, err) {
				return
			}
		}
	}
}

// unpaged reads a list of statistics in one request.
func unpaged[T any](ctx context.Context, c *client, what call) (items []T, err error) {
	var rows []row[T]
	if err := c.read(ctx, what, &rows); err != nil {
		return nil, err
	}
	for _, r := range rows {
		if r.reported {
			items = append(items, r.value)
		}
	}
	return items, nil
}

func collect[T any](pages broker.Pages[T]) (items []T, err error) {
	for page, err := range pages {
		if err != nil {
			return nil, err
		}
		items = append(items, page.Items...)
	}
	return items, nil
}

func columns(names string) url.Values { return url.Values{"columns": {names}} }
