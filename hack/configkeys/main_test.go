package main

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

func TestUpdate(t *testing.T) {
	keys, err := parse("gone p 3.12,3.13\nkept p all\nlater p 3.13.9\nonly p 3.13\nsince p 3.13.2\n")
	if err != nil {
		t.Fatal(err)
	}
	keys.update(broker.Version{Major: 3, Minor: 13, Patch: 7},
		[]brokers.ConfigKey{{Pattern: "kept", Owner: "p"}, {Pattern: "since", Owner: "p"}, {Pattern: "new.$name", Owner: "q"}})
	const want = "gone p 3.12\nkept p all\nlater p 3.13.9\nnew.$name q 3.13.7\nsince p 3.13.2\n"
	if got := keys.String(); got != want {
		t.Errorf("the table is\n%s", got)
	}
}
