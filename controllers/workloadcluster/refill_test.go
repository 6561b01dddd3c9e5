package workloadcluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// memberCounts answers with the number of internal members for the pods that it has.
type memberCounts struct {
	broker.Connector
	internal map[string]int
	asked    atomic.Int32
}

func (m *memberCounts) RaftMembers(_ context.Context, address, _ string, _ broker.Capabilities) (broker.RaftMembers, error) {
	m.asked.Add(1)
	for pod, n := range m.internal {
		if strings.Contains(address, "//"+pod+".") {
			return broker.RaftMembers{Internal: n}, nil
		}
	}
	return broker.RaftMembers{}, errors.New("no answer")
}

func TestAStartedNodeIsReadUntilItHasBeenCompared(t *testing.T) {
	const wiped, whole = "runtime-0", "runtime-1"
	nodes := &memberCounts{internal: map[string]int{wiped: 1}}
	r := &Reconciler{}
	r.Connector, r.Reader.Snapshots = nodes, observe.NewSnapshots(time.Now, time.Hour)
	s := &state{Object: clusterNamed("runtime")}
	s.Broker.Overview.RabbitMQVersion, s.Identity.Admin = "4.3.6", &corev1.Secret{}
	for _, name := range []string{wiped, whole} {
		s.Pods = append(s.Pods, corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name)}})
		s.Volumes = append(s.Volumes, v1alpha1.NodeVolume{Name: name})
	}
	for range 3 {
		if got := r.wipedAmong(t.Context(), s, []string{wiped}); got != nil || nodes.asked.Load() != 1 {
			t.Fatalf("without a ready peer: %v after %d requests", got, nodes.asked.Load())
		}
	}
	if got := r.wipedAmong(t.Context(), s, []string{wiped, whole}); got != nil || !slices.Contains(s.Uncompared, wiped) {
		t.Fatalf("while the peer does not answer: %v, and not compared: %v", got, s.Uncompared)
	}
	nodes.internal[whole] = 2
	if got := r.wipedAmong(t.Context(), s, []string{wiped, whole}); !slices.Equal(got, []string{wiped}) {
		t.Fatalf("once the peer answers: %v", got)
	}
	nodes.internal[wiped] = 2
	r.wipedAmong(t.Context(), s, []string{wiped, whole})
	before := nodes.asked.Load()
	if got := r.wipedAmong(t.Context(), s, []string{wiped, whole}); got != nil || nodes.asked.Load() != before {
		t.Errorf("after the comparison: %v and %d more requests", got, nodes.asked.Load()-before)
	}
}
