package routes_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/routes"
)

func TestRoutesOfferTLSWithoutChangingWhatApplicationsHave(t *testing.T) {
	both := routes.Where{Name: "work", Hosts: []string{"work.shop.svc:5672"}, VHost: "/", AlsoTLS: true}
	layout := &routes.Layout{
		Source:  routes.Where{Name: "old", Hosts: []string{"old"}, VHost: "/"},
		Targets: map[string]routes.Where{"work": both},
		Queues:  map[string]string{"jobs": "work"},
	}
	text, err := routes.Combined("", layout, nil)
	if err != nil {
		t.Fatal(err)
	}
	accepted(t, text)
	if !strings.Contains(text, `"work":{"hosts":["work.shop.svc"],"vhost":"/"}`) || !strings.Contains(text, `"old:5672"`) {
		t.Errorf("the file is %s", text)
	}

	moving := strings.ReplaceAll(text, routes.Before, routes.Flipped)
	got, err := routes.Variables([]string{moving})
	want := map[string]string{
		"RMQ_WORK_HOSTS":         "work.shop.svc:5672",
		"RMQ_WORK_TLS_ADDRESSES": "work.shop.svc:5671",
		"RMQ_WORK_OLD_HOSTS":     "old:5672",
	}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("the variables are %v, %v", got, err)
	}
}
