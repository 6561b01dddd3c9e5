package split

import (
	"errors"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/broker"
)

func TestPagesThatUnpackToTooMuchAreRejected(t *testing.T) {
	pages, err := pack([]byte(`{"queues":[`+strings.Repeat("{},", planLimits.Elements)+"{}]}"), mostBytes)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Unpack(pages); !errors.Is(err, broker.ErrTooLarge) {
		t.Errorf("got %v", err)
	}
}
