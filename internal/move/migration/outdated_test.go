package migration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// fetchingTwo is a migration whose two queues have running shovels with this connection.
func fetchingTwo(remote broker.Remote) Input {
	m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere, VHost: "/", Strategy: v1alpha1.StrategyShovel}}
	m.Status.Ledger = "FF"
	now := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	in := Input{Object: m, Now: now, SourceName: "old", Source: emptying(now, 7, 7), Target: emptying(now, 0, 0), Shovels: map[string]Shovel{}}
	for i := range 2 {
		queue := fmt.Sprint("q", i)
		m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: queue})
		in.Shovels[Prefix("")+short(queue)] = Shovel{Declared: true, State: broker.ShovelRunning, Remote: remote}
	}
	return in
}

// replacedIn returns the queues whose shovels one decision creates, and leaves those shovels in a state.
func replacedIn(t *testing.T, in *Input, state broker.ShovelState) (queues []string) {
	t.Helper()
	in.Now = in.Now.Add(10 * time.Second)
	d, err := Next(*in)
	if err != nil {
		t.Fatal(err)
	}
	in.Heard = d.Heard
	for _, order := range d.Shovels {
		queues = append(queues, order.Queue)
		in.Shovels[order.Name] = Shovel{Declared: true, State: state, Remote: broker.Remote{Connects: true, Generation: link.Generation}}
	}
	return queues
}

func TestOutdatedShovelsAreReplacedInTurn(t *testing.T) {
	for state, want := range map[broker.ShovelState][][]string{
		broker.ShovelRunning:  {{"q0"}, {"q1"}, nil},
		broker.ShovelStarting: {{"q0"}, nil, nil},
	} {
		in := fetchingTwo(broker.Remote{Connects: true})
		for i := range want {
			if got := replacedIn(t, &in, state); !slices.Equal(got, want[i]) {
				t.Errorf("with new shovels that are %s, decision %d replaces %q, want %q", state, i, got, want[i])
			}
		}
	}
}

func TestAShovelChangesToTLS(t *testing.T) {
	in := fetchingTwo(broker.Remote{Connects: true, Generation: link.Generation})
	in.Trust.Proven = true
	if got := replacedIn(t, &in, broker.ShovelRunning); len(got) != 1 {
		t.Errorf("the shovels of %q are replaced", got)
	}
}

func TestANewShovelWaitsForTheTrialOfTLS(t *testing.T) {
	in := fetchingTwo(broker.Remote{})
	in.Shovels = nil
	in.Trust.Missing = "Warren is checking TLS"
	d, err := Next(in)
	if err != nil || len(d.Shovels) > 0 || !NeedsShovels(in, d) {
		t.Errorf("got %+v, %v", d, err)
	}
}

func TestAShovelIsNotReplacedByOneThatCannotVerifyTheSource(t *testing.T) {
	in := fetchingTwo(broker.Remote{Connects: true})
	in.Trust.Missing = "the CA certificate is missing"
	if got := replacedIn(t, &in, broker.ShovelRunning); len(got) > 0 {
		t.Errorf("the shovels of %q are replaced", got)
	}
}
