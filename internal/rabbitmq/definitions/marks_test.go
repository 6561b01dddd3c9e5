package definitions

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

func TestTheMarkOfAQueuePolicyIsNoDifference(t *testing.T) {
	plain := broker.Exchange{Type: "direct"}
	marked := broker.Exchange{Type: "direct", Arguments: map[string]any{ownership.MadeFor: "shop/reports"}}

	if difference := exchangeDiffers(marked, plain); difference != "" {
		t.Errorf("a copy without the mark: %s", difference)
	}
	if difference := exchangeDiffers(plain, marked); difference != "" {
		t.Errorf("a copy with the mark: %s", difference)
	}

	marked.Arguments["alternate-exchange"] = "unrouted"
	if exchangeDiffers(marked, plain) == "" {
		t.Error("the mark hides another argument")
	}
}
