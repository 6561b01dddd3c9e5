package split

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// NeedsOutbox returns the argument with which a relay of the queue would drop messages; "" for none. No policy can lift an argument.
func NeedsOutbox(q *broker.Queue) string {
	limit, limitsDeliveries := q.Arguments["x-delivery-limit"].(int64)
	_, _, deadLetters := DeadLetterRoute(q)

	switch {
	case limitsDeliveries && limit >= 0:
		return "x-delivery-limit"
	case q.Arguments["x-expires"] != nil:
		return "x-expires"
	case q.Arguments["x-message-ttl"] != nil && !deadLetters:
		return "x-message-ttl"
	case AlwaysDropsHead(q) && LimitsLength(q):
		return "x-overflow"
	}
	return ""
}

// LimitsLength reports whether a queue has a length limit among its arguments.
func LimitsLength(q *broker.Queue) bool {
	return q.Arguments["x-max-length"] != nil || q.Arguments["x-max-length-bytes"] != nil
}

// AlwaysDropsHead reports whether a queue has an argument that prevails over the overflow of its policy.
func AlwaysDropsHead(q *broker.Queue) bool {
	return q.Type == broker.Classic && q.Arguments["x-overflow"] == "drop-head"
}
