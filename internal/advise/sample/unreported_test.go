package sample_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/sample"
)

func TestOutagesAreSampledWithoutStatistics(t *testing.T) {
	answers := map[string]string{
		"/api/overview": `{"rabbitmq_version":"4.1.3","disable_stats":true}`,
		"/api/nodes":    `[{"name":"a","running":true}]`,
		"/api/vhosts":   `[{"name":"shop","cluster_state":{"a":"stopped"}}]`,
		"/api/queues":   `{"page":1,"page_count":1,"total_count":1,"filtered_count":1,"items":[{"vhost":"/","name":"q","state":"minority"}]}`,
	}
	s := advisetest.Serve(func(request *http.Request) ([]byte, error) {
		if answer, given := answers[request.URL.Path]; given {
			return []byte(answer), nil
		}
		return []byte(`[]`), nil
	})
	s.Now = time.Now
	s.Wait = sample.Sleep

	o, err := s.Observe(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(o.After.StoppedVHosts["a"], []string{"shop"}) {
		t.Errorf("the stopped vhosts are %v", o.After.StoppedVHosts)
	}
	if o.After.Queues[0].Definition != nil {
		t.Error("a queue in a minority is taken for one without a policy")
	}
}
