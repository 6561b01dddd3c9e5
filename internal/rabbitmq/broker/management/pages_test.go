package management_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

func TestStatisticsTolerateAListThatChanges(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*brokertest.Server)
		want   int
		kind   broker.ErrorKind
	}{
		"a queue moves to the next page": {func(s *brokertest.Server) { s.AddQueue(broker.Queue{VHost: "v", Name: "aaa"}) }, 11, ""},
		"the next page is gone":          {func(s *brokertest.Server) { s.RemoveQueue("v", "q00010") }, 10, ""},
		"the next page fails":            {func(s *brokertest.Server) { s.FailNext(1, http.StatusGatewayTimeout) }, 10, broker.Unavailable},
	} {
		server := filled(t, brokertest.V4, "v", 11)
		onPage(server, 2, 1, func() { c.change(server) })
		var names []string
		var kind broker.ErrorKind
		for page, err := range clientOf(t, server, management.Options{PageSize: 10}).QueueStatistics(t.Context()) {
			for _, q := range page.Items {
				names = append(names, q.Name)
			}
			kind = broker.KindOf(err)
		}
		if len(names) != c.want || len(slices.Compact(names)) != c.want || kind != c.kind {
			t.Errorf("%s: got %v and an error of kind %q", name, names, kind)
		}
	}
}

// The lists that FlowOf reads have only the column state, and [] for an object without statistics.
func TestFlowCountsObjectsWithoutNames(t *testing.T) {
	const states = `[{"state":"flow"},[],{"state":"flow"},{"state":"blocking"},{"state":"running"}]`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("page") {
			fmt.Fprintf(w, `{"items":%s,"page_count":1,"total_count":5}`, states)
		} else {
			_, _ = io.WriteString(w, states)
		}
	}))
	defer server.Close()
	got, err := clientAt(t, server.URL, management.Options{}).FlowOf(t.Context(), "v")
	if want := (broker.Flow{ConnectionsInFlow: 2, ConnectionsBlocked: 1, ChannelsInFlow: 2, QueuesInFlow: 2}); err != nil || got != want {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}
