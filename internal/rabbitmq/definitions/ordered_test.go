package definitions

import (
	"bytes"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Two exports of one broker are the same bytes in whatever order its nodes list things, and say all that they said.
func TestOrderedExportsOfTheSameAreTheSame(t *testing.T) {
	hidden := broker.Exchange{VHost: "/", Name: "inner", Type: "topic", Durable: true, Internal: true}
	one := `{"rabbit_version":"4.3.6","later":{"x":1},"users":[{"name":"a","password_hash":"h","tags":[]},{"name":"b","tags":[]}],"vhosts":[{"name":"/"}],
		"queues":[{"vhost":"/","name":"q","durable":true,"auto_delete":false,"arguments":{"x-max-length":12345678901234567,"x-queue-type":"quorum"}}],"exchanges":[]}`
	two := `{"users":[{"tags":[],"name":"b"},{"tags":[],"password_hash":"h","name":"a"}],"vhosts":[{"name":"/"}],"rabbit_version":"4.3.6","later":{"x":1},
		"exchanges":[{"vhost":"/","name":"inner","type":"topic","durable":true,"auto_delete":false,"internal":true,"arguments":{}}],
		"queues":[{"vhost":"/","name":"q","arguments":{"x-queue-type":"quorum","x-max-length":12345678901234567},"durable":true,"auto_delete":false}]}`
	first, err := Ordered([]byte(one), []broker.Exchange{hidden})
	if err != nil {
		t.Fatal(err)
	}
	second, err := Ordered([]byte(two), []broker.Exchange{hidden})
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(first, second) {
		t.Errorf("they differ:\n%s\n%s", first, second)
	}
	for _, words := range []string{`"later":{"x":1}`, `"password_hash":"h"`, `"x-max-length":12345678901234567`, `"inner"`} {
		if !bytes.Contains(first, []byte(words)) {
			t.Errorf("%s is lost: %s", words, first)
		}
	}
	if d, err := Parse(first); err != nil || d.Len() != 5 {
		t.Errorf("%d objects, %v", d.Len(), err)
	}
	if _, err := Ordered([]byte(`{"users":`), nil); err == nil {
		t.Error("half an export is taken")
	}
}
