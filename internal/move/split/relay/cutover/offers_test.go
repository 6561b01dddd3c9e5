package cutover_test

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// connectNewUser connects a client whose user the target does not have.
func connectNewUser(w *relaytest.World, queues ...string) {
	logins := map[string]broker.Login{"app": {Hash: "hash", Permissions: []broker.Permission{{VHost: "/"}}}}
	w.Cluster(relay.Source).Offer = &offer.Offer{Logins: logins}
	w.Cluster("a").Offer = &offer.Offer{}
	w.Connect(relay.Source, broker.ClientConnection{Name: "late"}, queues...)
}

func TestAClassWaitsForAClientThatItsTargetWouldReject(t *testing.T) {
	w := relaytest.New(t, true)
	connectNewUser(w, "a.q")
	w.Move(0)
	w.Settle()
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	w.Reports("a fix: late (user app at 10.0.0.1) on WorkloadCluster a: the user has no permissions")

	w.Cluster("a").Offer = w.Cluster(relay.Source).Offer
	w.Cluster("a").OfferPending = "it restarts"
	w.Settle()
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	w.Reports("it restarts")

	w.Cluster("a").OfferPending = ""
	w.Reach(v1alpha1.CutoverDraining)
}

func TestAClientThatConnectsDuringTheSwitchKeepsItsConnection(t *testing.T) {
	w := relaytest.New(t, true)
	w.Reach(v1alpha1.CutoverSwitching)
	connectNewUser(w, "a.q")
	w.Settle()
	w.Expect(relaytest.Switching, relaytest.LinksBefore)
	w.Reports("add user:app to spec.acceptedDifferences")
	w.HasClosed()

	w.Split.Spec.AcceptedDifferences = []string{"user:app"}
	w.Reach(v1alpha1.CutoverDraining)
}

func TestAnIdleClientThatWouldBeRejectedHoldsTheSwitch(t *testing.T) {
	w := relaytest.New(t, true)
	w.Reach(v1alpha1.CutoverSwitching)
	connectNewUser(w)
	w.Settle()
	w.Expect(relaytest.Switching, relaytest.LinksBefore)
	w.Reports("add user:app to spec.acceptedDifferences")
}
