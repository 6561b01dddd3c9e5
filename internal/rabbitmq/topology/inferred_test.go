package topology

import (
	"reflect"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestInferEffective(t *testing.T) {
	type definition = map[string]any
	ttl := definition{"message-ttl": int64(5)}
	small := definition{"target-group-size": int64(1)}
	can, err := broker.CapabilitiesOf(broker.Version{Major: 4, Minor: 1})
	if err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		reported        *string
		operatorPattern string
		want            definition
	}{
		"no policy":                      {new(""), "^other", definition{}},
		"an operator policy":             {new(""), "^jobs", small},
		"both":                           {new("ttl"), "^jobs", definition{"message-ttl": int64(5), "target-group-size": int64(1)}},
		"no reported name":               {nil, "^other", ttl},
		"a policy that was just deleted": {new("gone"), "^other", nil},
		"a recursive pattern":            {new(""), `^(j(?1)?)obs`, nil},
	} {
		v := Vhost{
			Capabilities:     can,
			Policies:         []broker.Policy{{Name: "ttl", Pattern: ".*", Definition: ttl}},
			OperatorPolicies: []broker.Policy{{Name: "small", Pattern: c.operatorPattern, Definition: small}},
			Queues:           []broker.Queue{{Name: "jobs", Type: broker.Quorum, Policy: c.reported}},
		}

		InferEffective(&v)

		if got := v.Queues[0].EffectiveDefinition; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %#v, want %#v", name, got, c.want)
		}
	}
}
