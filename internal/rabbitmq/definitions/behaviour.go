package definitions

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// MessageKeys are the keys of policies that change what becomes of messages.
var MessageKeys = []string{"dead-letter-exchange", "dead-letter-routing-key", "expires", "max-length", "max-length-bytes",
	"message-ttl", "overflow"}

// Lost names what is in force today and would not be.
func Lost(was, will map[string]any, to broker.QueueType) string {
	for _, key := range MessageKeys {
		before, had := was[key]
		after, has := will[key]
		switch {
		case !had && has && key == "dead-letter-routing-key" && was["dead-letter-exchange"] != nil:
			return fmt.Sprintf("the original routing keys of its dead-lettered messages (replaced by %v)", after)
		case !had:
		case key == "overflow" && to == broker.Quorum && before == "reject-publish-dlx":
			return "overflow reject-publish-dlx, which quorum queues do not support"
		case !has:
			return fmt.Sprintf("%s %v", key, before)
		case strings.HasPrefix(key, "dead-letter") && before != after:
			return fmt.Sprintf("%s %v (replaced by %v)", key, before, after)
		}
	}
	return ""
}

// Dropped names a limit that the target has and the source has not, or not so low, and that the messages in the queue are above, or
// may be.
func Dropped(q *broker.Queue, was, will map[string]any) string {
	for _, limit := range []struct {
		key   string
		depth *int64
	}{{"max-length", q.Messages}, {"max-length-bytes", q.MessageBytes}, {"message-ttl", nil}, {"expires", nil}} {
		after, has := will[limit.key].(int64)
		before, had := was[limit.key].(int64)
		if !has || had && before <= after || limit.depth != nil && *limit.depth <= after {
			continue
		}
		return fmt.Sprintf("%s %d", limit.key, after)
	}
	if was["overflow"] == "reject-publish" && will["overflow"] == "drop-head" {
		return "overflow drop-head"
	}
	return ""
}
