package bench

import (
	"reflect"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// SampleOf fills each field whose JSON name is a key of the broker's table of series. Fields whose series are absent stay nil.
func SampleOf(metrics broker.Metrics) Sample {
	s := Sample{Node: metrics.Node()}
	for field, into := range reflect.ValueOf(&s).Elem().Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if value := metrics.Value(key); value != nil {
			into.Set(reflect.ValueOf(value))
		}
	}
	return s
}

// Join adds to a sample what another source said of the same node at about the same time: what a has stays.
func Join(a, b Sample) Sample {
	a.join(&b)
	return a
}
