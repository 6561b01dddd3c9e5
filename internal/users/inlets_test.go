package users

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestInletGrantsLastAsLongAsTheAccessBehindThem(t *testing.T) {
	grant := definitions.InletGrant("warren-0123456789ab-", definitions.EveryInlet)
	have := []broker.Permission{{VHost: "/", Write: "tasks|amq.default" + grant}}
	if put, _ := permissions([]broker.Permission{{VHost: "/", Write: "tasks|amq.default"}}, have); len(put) > 0 {
		t.Errorf("the grant counts as drift: %+v", put)
	}

	for specified, want := range map[string]struct{ grant, revokes string }{
		"tasks|amq.default|mail": {grant: grant},
		"amq.default":            {grant: grant, revokes: "/"},
		"tasks":                  {revokes: "/"},
		"":                       {revokes: "/"},
	} {
		put, _ := permissions([]broker.Permission{{VHost: "/", Write: specified}}, have)
		if len(put) != 1 || put[0].Permission.Write != specified+want.grant || put[0].Revokes != want.revokes {
			t.Errorf("%q: got %+v", specified, put)
		}
	}
}
