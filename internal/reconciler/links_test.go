package reconciler

import (
	"crypto/rand"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestARejectedLinkQuotesTheBrokerWithoutCredentials(t *testing.T) {
	password := rand.Text()
	for _, reason := range []string{
		`"amqp://link:` + password + `@old:5672/%2F" not a valid URI: malformed`,
		`Unrecognised terms [{<<"password">>,<<"` + password + `">>}]: malformed`,
	} {
		err := secretly(&broker.Error{Kind: broker.Invalid, Op: "put shovel", Reason: reason})
		if !broker.IsInvalid(err) || strings.Contains(err.Error(), password) || !strings.Contains(err.Error(), "malformed") {
			t.Errorf("the error is %v", err)
		}
	}
}
