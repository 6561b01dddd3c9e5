package workloadcluster

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestTheStatusSaysWhereDeliveriesStayUnlimited(t *testing.T) {
	changes := broker.ChangesBetween(broker.Version{Major: 3, Minor: 13}, broker.Version{Major: 4})
	for kind, kept := range map[broker.QueueType]bool{broker.Quorum: true, broker.Classic: false} {
		usage := gate.Usage{Queues: []broker.Queue{{VHost: "/", Name: "jobs", Type: kind, EffectiveDefinition: map[string]any{}}}}
		if got := upgradeChanges(gate.FindChanges(changes, usage))[0]; got.Kept != kept || !strings.Contains(got.Message, "any other vhost") {
			t.Errorf("with a %s queue the change is %+v", kind, got)
		}
	}
}

func TestTheStatusNamesQueuesWithoutAReportedPolicy(t *testing.T) {
	changes := broker.ChangesBetween(broker.Version{Major: 3, Minor: 13}, broker.Version{Major: 4})
	usage := gate.Usage{Queues: []broker.Queue{{VHost: "/", Name: "jobs", Type: broker.Quorum}}}

	got := upgradeChanges(gate.FindChanges(changes, usage))[0]
	if got.Kept || got.AffectedCount != nil || !strings.Contains(got.Message, "policies of jobs") {
		t.Errorf("the change is %+v", got)
	}
}
