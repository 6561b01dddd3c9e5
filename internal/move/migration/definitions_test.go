package migration

import (
	"fmt"
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestImportsLeaveMigrationsAlone(t *testing.T) {
	const (
		limits = `"parameters":[{"vhost":"/","component":"vhost-limits","name":"limits","value":{"max-connections":9}}]`
		own    = `{"users":[{"name":"shop","password":"x","tags":""}],` + limits + `,
			"queues":[{"vhost":"/","name":"a","durable":true},{"vhost":"/","name":"b","durable":true},{"vhost":"other","name":"a","durable":true}],
			"bindings":[{"vhost":"/","source":"x","destination":"a","destination_type":"queue","routing_key":""}]}`
		binding = `of queue "a" to exchange "x" by ""`
	)
	transit := transitOf("uid", "a")
	saved := fmt.Sprintf(`{%s,"exchanges":[{"vhost":"/","name":%q,"type":"fanout","durable":true}],"queues":[{"vhost":"/","name":%q,"durable":true}]}`, limits, "warren-closed", transit)
	for _, c := range []struct {
		name, document, ledger string
		inPlace                bool
		want                   []string
	}{
		{"nothing has begun", own, "..", false, nil},
		{"a queue has moved away", own, "M.", false, []string{"a", binding, "shop"}},
		{"a queue is replaced", own, "P.", true, []string{"a", binding, "vhost-limits/limits"}},
		{"all were replaced", own, "MM", true, nil},
		{"saved while a vhost was closed", saved, "..", true, []string{"vhost-limits/limits", transit, "warren-closed"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &v1alpha1.QueueMigration{}
			m.Spec.VHost, m.Spec.Queues, m.Status.Ledger = "/", []v1alpha1.MigratedQueue{{Name: "a"}, {Name: "b"}}, c.ledger
			if !c.inPlace {
				m.Spec.Target.ClusterRef, m.Spec.FencedUsers = &v1alpha1.PolicyClusterReference{Name: "new"}, []string{"shop"}
			}
			document, err := definitions.Parse([]byte(c.document))
			if err != nil {
				t.Fatal(err)
			}
			_, left := Importable([]*v1alpha1.QueueMigration{m}, document)
			var got []string
			for _, finding := range left {
				got = append(got, finding.Object.Name)
			}
			if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(c.want))) {
				t.Errorf("left out: %q, want %q", got, c.want)
			}
		})
	}
}
