package sample

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/broker"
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
	// MaxListingTime ends a listing after the page in progress.
	MaxListingTime = 2 * time.Minute

	pageSize = 500
)

// listing is a resource with pages.
type listing struct {
	input    advise.Input
	resource string
	limit    int
	columns  string
}

var (
	queues = listing{advise.Queues, "queues", MaxQueues, "vhost,name,type,durable,auto_delete,exclusive,arguments,state,node,policy," +
		"effective_policy_definition,messages,messages_ready,message_bytes,consumers," +
		counters("publish deliver get get_no_ack get_empty")}
	exchanges = listing{advise.Exchanges, "exchanges", MaxExchanges,
		"vhost,name,type,arguments,policy," + counters("publish_in publish_out")}
	connections = listing{advise.Connections, "connections", MaxConnections,
		"name,vhost,user,node,peer_host,client_properties.connection_name"}
	channels = listing{advise.Channels, "channels", MaxChannels, "name,vhost,user,connection_details.name,confirm,transactional," +
		"consumer_count,messages_unconfirmed,global_prefetch_count," +
		counters("publish deliver_get get_empty drop_unroutable return_unroutable")}
)

const (
	nodeColumns = "name,running,mem_used,mem_limit,disk_free,disk_free_limit,fd_used,fd_total," +
		"sockets_used,sockets_total,run_queue,processors"
	consumerColumns = "queue.vhost,queue.name,channel_details.name,channel_details.connection_name,channel_details.user," +
		"prefetch_count,ack_required"
)

func counters(names string) string {
	return "message_stats." + strings.ReplaceAll(names, " ", ",message_stats.")
}

// decode tolerates fields of another type, because RabbitMQ writes [] for an empty object.
func decode[T any](body json.RawMessage, into *T) error {
	var mismatch *json.UnmarshalTypeError
	if err := json.Unmarshal(body, into); err != nil && (!errors.As(err, &mismatch) || mismatch.Field == "") {
		return err
	}
	return nil
}

// unpaged reads a resource in one request. A slash in resource separates the words of its path.
func unpaged[T any](ctx context.Context, o *session, resource, columns string) ([]T, error) {
	var query url.Values
	if columns != "" {
		query = url.Values{"columns": {columns}}
	}
	words := strings.Split(resource, "/")
	body, err := o.API.Read(ctx, words[0], words[1:], query)
	if err != nil {
		return nil, err
	}
	var raw []json.RawMessage
	if err := json.Unmarshal(body, &raw); err != nil {
		return nil, fmt.Errorf("read /api/%s: the answer is not a list", resource)
	}
	var items []T
	for _, text := range raw {
		var item T
		if decode(text, &item) == nil { // an object without statistics is []
			items = append(items, item)
		}
	}
	return items, nil
}

// whole is unpaged for an optional input.
func whole[T any](ctx context.Context, o *session, input advise.Input, resource, columns string) []T {
	items, err := unpaged[T](ctx, o, resource, columns)
	if err != nil {
		o.cover(input, false, err.Error())
	} else {
		o.cover(input, true, "")
	}
	return items
}

type page struct {
	Items *[]json.RawMessage `json:"items"`
	Pages int                `json:"page_count"`
	Total int                `json:"total_count"`
}

func (o *session) page(ctx context.Context, l listing, number int) (p page, err error) {
	query := url.Values{"page": {strconv.Itoa(number)}, "page_size": {strconv.Itoa(pageSize)}, "columns": {l.columns}}
	body, err := o.API.Read(ctx, l.resource, nil, query)
	if err == nil && (json.Unmarshal(body, &p) != nil || p.Items == nil || len(*p.Items) > pageSize) {
		err = fmt.Errorf("read /api/%s: the answer is not a page of a list", l.resource)
	}
	return p, err
}

// paged reads a listing up to its limits, and records its coverage. It fails only if the first page does.
func paged[T any, P interface {
	*T
	ReadAt(time.Time)
}](ctx context.Context, o *session, l listing) (items []T, err error) {
	deadline, seen := o.Now().Add(MaxListingTime), map[[2]string]bool{}
	for number, pages := 1, 1; number <= pages; number++ {
		p, err := o.page(ctx, l, number)
		switch {
		case number > 1 && broker.IsInvalid(err): // the list became shorter
			return items, nil
		case err != nil && number == 1:
			o.cover(l.input, false, err.Error())
			return nil, err
		case err != nil:
			o.cover(l.input, true, fmt.Sprintf("only the first %d %s were read: %v", len(items), l.input, err))
			return items, nil
		}
		o.cover(l.input, true, "")
		now := o.Now()
		for _, text := range *p.Items {
			var item T
			var id struct{ VHost, Name string }
			// An object appears on two pages if the list grows between them.
			if decode(text, &item) == nil && decode(text, &id) == nil && !seen[[2]string{id.VHost, id.Name}] {
				seen[[2]string{id.VHost, id.Name}] = true
				P(&item).ReadAt(now)
				items = append(items, item)
			}
		}
		if pages = p.Pages; number < pages && (number*pageSize >= l.limit || now.After(deadline)) {
			o.cover(l.input, true, fmt.Sprintf("only the first %d of %d %s were read: the limits are %d and %s",
				len(items), p.Total, l.input, l.limit, MaxListingTime))
			break
		}
	}
	return items, nil
}
