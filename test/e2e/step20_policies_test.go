//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestPoliciesAreInForceAsTheBrokerSays: queues that a client declares get the policy and its replicas, and the status
// counts what the broker counts (case C7 on the mirrored line).
func TestPoliciesAreInForceAsTheBrokerSays(t *testing.T) {
	eachLine(t, func(t *testing.T, l *line) {
		names := []string{l.prefix + "a", l.prefix + "b", l.prefix + "c"}
		if err := l.rabbit().Declare(t.Context(), l.queueType, append(names, "other")...); err != nil {
			t.Fatal(err)
		}
		eventually(t, 2*time.Minute, "the broker has the policy in force", func(ctx context.Context) (string, error) {
			queues, err := l.rabbit().Queues(ctx)
			if err != nil {
				return "", err
			}
			return l.fault(queues, names), nil
		})
		eventually(t, time.Minute, "status counts the same", func(ctx context.Context) (string, error) {
			queues, err := l.rabbit().Queues(ctx)
			if err != nil {
				return "", err
			}
			n := 0
			for _, queue := range queues {
				if queue.Policy == l.policy {
					n++
				}
			}
			object, err := getPolicy(ctx, l.namespace, l.policy)
			if want := fmt.Sprintf("%d/%d", n, n); err != nil || object.Status.InForce != want {
				return fmt.Sprintf("status.inForce is %q, the broker says %s", object.Status.InForce, want), err
			}
			return "", nil
		})
		waitPolicy(t, l.namespace, l.policy)
	})
}

// TestConfirmedMessagesSurviveTheLossOfTheirLeader: the pod that leads the queue is killed, and all messages are there.
func TestConfirmedMessagesSurviveTheLossOfTheirLeader(t *testing.T) {
	eachLine(t, func(t *testing.T, l *line) {
		const messages = 200
		queue := l.prefix + "survivor"
		if err := l.rabbit().Declare(t.Context(), l.queueType, queue); err != nil {
			t.Fatal(err)
		}
		leader := l.replicated(t, queue)
		publish(t, l.rabbit(), queue, messages)
		before := uids(t, l.rabbit())
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: l.namespace, Name: leader}}
		if err := k.Client.Delete(t.Context(), pod, client.GracePeriodSeconds(1)); err != nil {
			t.Fatal(err)
		}
		eventually(t, patience, "the pod is replaced", func(context.Context) (string, error) {
			if uids(t, l.rabbit())[leader] == before[leader] {
				return leader + " is still there", nil
			}
			return "", nil
		})
		if got := consume(t, l.rabbit(), queue, messages); got != messages {
			t.Errorf("%d of %d confirmed messages of %s are left after its leader %s was lost", got, messages, queue, leader)
		}
		waitCluster(t, l.namespace, l.cluster)
		waitPolicy(t, l.namespace, l.policy)
	})
}

// TestDriftIsCorrected: a policy that somebody deletes or edits behind Warren's back returns, and an event says so (E1).
func TestDriftIsCorrected(t *testing.T) {
	eachLine(t, func(t *testing.T, l *line) {
		rabbit := l.rabbit()
		waitPolicy(t, l.namespace, l.policy)
		want, err := rabbit.Policy(t.Context(), l.policy)
		if err != nil || want == nil {
			t.Fatalf("policy %s: %v, %v", l.policy, want, err)
		}
		returns := func(what string) {
			began := time.Now()
			eventually(t, 3*cluster.PollInterval, "the policy is as before after it was "+what, func(ctx context.Context) (string, error) {
				got, err := rabbit.Policy(ctx, l.policy)
				if err != nil || fmt.Sprint(got) == fmt.Sprint(want) {
					return "", err
				}
				return fmt.Sprintf("the broker has %v, wanted %v", got, want), nil
			})
			t.Logf("%s: back after %.0f s", what, time.Since(began).Seconds())
		}
		if err := rabbit.DeletePolicy(t.Context(), l.policy); err != nil {
			t.Fatal(err)
		}
		returns("deleted")
		edited := *want
		edited.Pattern, edited.Priority = "^nothing$", 1
		if err := rabbit.PutPolicy(t.Context(), l.policy, edited); err != nil {
			t.Fatal(err)
		}
		returns("edited")
		eventually(t, time.Minute, "event DriftCorrected", func(ctx context.Context) (string, error) {
			all, err := events(ctx, l.namespace, "QueuePolicy", l.policy)
			if !slices.ContainsFunc(all, func(e string) bool { return strings.HasPrefix(e, "DriftCorrected: ") }) {
				return strings.Join(all, "\n"), err
			}
			return "", err
		})
		waitPolicy(t, l.namespace, l.policy)
	})
}

// TestMirroringIsRefusedWhereItDoesNotExist: HATwo on 4.x is refused with the way out, and nothing is sent (C7).
func TestMirroringIsRefusedWhereItDoesNotExist(t *testing.T) {
	l := lines[0]
	l.ready(t)
	before, err := metrics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	object := newPolicy(l, "mirrored", "^mirrored\\.")
	object.Spec.Replication.Mode = v1alpha1.HATwo
	object.Spec.QuorumDecision = &v1alpha1.QuorumDecision{By: "2027-09-30"}
	if err := k.Client.Create(t.Context(), object); err != nil {
		t.Fatal(err)
	}
	said := ""
	eventually(t, time.Minute, "Accepted=False", func(ctx context.Context) (string, error) {
		got, err := getPolicy(ctx, l.namespace, object.Name)
		said = condition(got, got.Status.Conditions, v1alpha1.ConditionAccepted)
		if !strings.HasPrefix(said, "False "+v1alpha1.ReasonUnsupportedByServer) {
			return said, err
		}
		return "", err
	})
	t.Log(said)
	if !strings.Contains(said, "Quorum") {
		t.Errorf("the refusal names no way out: %s", said)
	}
	if sent, err := l.rabbit().Policy(t.Context(), object.Name); err != nil || sent != nil {
		t.Errorf("the broker has %v, %v", sent, err)
	}
	after, err := metrics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if n := brokerWrites(after) - brokerWrites(before); n != 0 {
		t.Errorf("%v writes were sent to brokers", n)
	}
	deletePolicyObject(t, object)
}

// TestDeletedQueuePolicyLeavesNoPolicy: the broker's policy goes with the object (E2 (d): one that is gone already too).
func TestDeletedQueuePolicyLeavesNoPolicy(t *testing.T) {
	eachLine(t, func(t *testing.T, l *line) {
		for _, gone := range []bool{false, true} {
			object := newPolicy(l, "passing", "^passing/ü .*")
			object.Spec.Definition = &runtime.RawExtension{Raw: []byte(`{"max-length":1000,"overflow":"reject-publish"}`)}
			object.Spec.PolicyName = "passing / ü %2F"
			if err := k.Client.Create(t.Context(), object); err != nil {
				t.Fatal(err)
			}
			waitPolicy(t, l.namespace, object.Name)
			if sent, err := l.rabbit().Policy(t.Context(), object.Spec.PolicyName); err != nil || sent == nil {
				t.Fatalf("the broker has %v, %v", sent, err)
			}
			if gone {
				err := l.rabbit().DeletePolicy(t.Context(), object.Spec.PolicyName)
				if status, ok := err.(*cluster.StatusError); err != nil && (!ok || status.Code != http.StatusNotFound) {
					t.Fatal(err)
				}
			}
			deletePolicyObject(t, object)
			if left, err := l.rabbit().Policy(t.Context(), object.Spec.PolicyName); err != nil || left != nil {
				t.Errorf("the broker still has %v, %v", left, err)
			}
		}
	})
}

func deletePolicyObject(t *testing.T, object *v1alpha1.QueuePolicy) {
	t.Helper()
	if err := k.Client.Delete(t.Context(), object); err != nil {
		t.Fatal(err)
	}
	eventually(t, time.Minute, "QueuePolicy "+object.Name+" goes", func(ctx context.Context) (string, error) {
		left, err := getPolicy(ctx, object.Namespace, object.Name)
		if apierrors.IsNotFound(err) {
			return "", nil
		}
		return fmt.Sprintf("still there: %+v", left.Status.Conditions), err
	})
}
