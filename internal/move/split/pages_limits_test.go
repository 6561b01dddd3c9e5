package split

import (
	"errors"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestPagesThatUnpackToTooMuchAreRejected(t *testing.T) {
	pages := pack([]byte(`{"queues":[`+strings.Repeat("{},", planLimits.Elements)+"{}]}"), mostBytes)
	if _, err := Unpack(pages); !errors.Is(err, broker.ErrTooLarge) {
		t.Errorf("got %v", err)
	}
}
