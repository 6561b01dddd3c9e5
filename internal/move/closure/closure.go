// Package closure describes how Warren records on a broker why a vhost refuses connections.
//
// Each reason is an exchange of the vhost, called its marker. It keeps the limit to restore, so any later operator can reopen the vhost.
package closure

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

const (
	markerName = "warren-closed"

	ownerArgument = "warren-owner"
	limitArgument = "warren-max-connections"
)

// Reason is one cause for which a vhost is closed.
type Reason struct {
	// Owner is the split or the migration that ends it.
	Owner string
	// Limit is the connection limit that the vhost had before its first reason; nil for none.
	Limit *int
	// Name is that of its marker.
	Name string
}

// Shared returns a reason that can apply beside others.
func Shared(owner string, limit *int) Reason {
	digest := sha256.Sum256([]byte(owner))
	return Reason{Owner: owner, Limit: limit, Name: fmt.Sprintf("%s-by-%x", markerName, digest[:6])}
}

// Exclusive returns a reason of which a vhost can have only one: the broker rejects a second marker of that name with another owner.
func Exclusive(owner string, limit *int) Reason {
	return Reason{Owner: owner, Limit: limit, Name: markerName}
}

// Marker returns the exchange that records the reason.
func (r Reason) Marker(vhost string) broker.Exchange {
	limit := "none"
	if r.Limit != nil {
		limit = strconv.Itoa(*r.Limit)
	}
	return broker.Exchange{VHost: vhost, Name: r.Name, Type: "fanout", Durable: true, Internal: true,
		Arguments: map[string]any{ownerArgument: r.Owner, limitArgument: limit}}
}

// Reasons are all that one vhost has.
type Reasons []Reason

// Of returns the reasons that the exchanges of a vhost record.
func Of(exchanges []broker.Exchange) (reasons Reasons) {
	for _, exchange := range exchanges {
		if IsMarker(exchange.Name) {
			reasons = append(reasons, recordedBy(exchange))
		}
	}
	return reasons
}

// IsMarker reports whether the exchange of a name records a reason.
func IsMarker(name string) bool {
	return strings.HasPrefix(name, markerName) && ownership.OfName(name).IsMove()
}

func recordedBy(marker broker.Exchange) Reason {
	reason := Reason{Name: marker.Name}
	reason.Owner, _ = marker.Arguments[ownerArgument].(string)

	text, _ := marker.Arguments[limitArgument].(string)
	if limit, err := strconv.Atoi(text); err == nil {
		reason.Limit = &limit
	}
	return reason
}

// By returns the reason of an owner; nil if it has none.
func (r Reasons) By(owner string) *Reason {
	at := slices.IndexFunc(r, func(reason Reason) bool { return reason.Owner == owner })
	if at < 0 {
		return nil
	}
	return &r[at]
}

// LimitIn returns the connection limit of a vhost; nil if it has none.
func LimitIn(limits []broker.Limit, vhost string) *int {
	for _, limit := range limits {
		if limit.Of == vhost && limit.Name == broker.MaxConnections {
			return &limit.Value
		}
	}
	return nil
}

// Refuses reports whether a limit admits no connection.
func Refuses(limit *int) bool { return limit != nil && *limit == 0 }
