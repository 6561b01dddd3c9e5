package execution

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// finishedSplit has moved its class from the cluster old to new.
func finishedSplit() (*v1alpha1.ClusterSplit, *split.Plan) {
	s := &v1alpha1.ClusterSplit{Spec: v1alpha1.ClusterSplitSpec{ApprovedPlan: "0123abcd", SourceRetention: &metav1.Duration{}}}
	s.Spec.Source.ClusterRef = &v1alpha1.PolicyClusterReference{Name: "old"}
	s.Spec.Classes = []v1alpha1.SplitClass{{Name: "new"}}
	s.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "new", Home: v1alpha1.HomeTarget, Phase: v1alpha1.CutoverSettled}}

	relays := &split.Relays{Source: "old-1", RelayRules: split.Read(s.Spec, "a").Rules()}
	return s, &split.Plan{Source: "old", Targets: []split.Sent{{Key: "a/new", Identity: "new-1"}}, Relays: relays}
}

func TestAnOldHashApprovesOnlyAnEmptyLayout(t *testing.T) {
	s, stored := finishedSplit()
	s.Status.Classes = nil
	empty := &split.Plan{Hash: "ffffffff"}
	if Judge(s, nil, empty, nil).Stands {
		t.Error("it approves a plan with a source")
	}

	s.Spec.Source = v1alpha1.SplitSource{}
	if got := Judge(s, nil, empty, nil); !got.Stands || !got.Adopt {
		t.Errorf("the approval of an empty layout is %+v", got)
	}
	if Judge(s, stored, empty, nil).Stands {
		t.Error("it replaces a stored plan")
	}
	if Judge(s, nil, &split.Plan{Hash: "ffffffff", Queues: []split.Queue{{Name: "mail"}}}, nil).Stands {
		t.Error("it approves relays for existing queues")
	}
}

func TestThePlanNotesTheRetirementUntilARollback(t *testing.T) {
	s, plan := finishedSplit()
	now := time.Unix(1, 0)
	if NoteRetirement(s, plan, now) != nil {
		t.Error("a source that still has relays has retired")
	}

	s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionOldQueuesRemoved, Status: metav1.ConditionTrue}}
	plan = NoteRetirement(s, plan, now)
	if plan == nil || !plan.Relays.SourceRetired || NoteRetirement(s, plan, now) != nil {
		t.Fatalf("the retirement is not noted once: %+v", plan)
	}

	s.Spec.Classes[0].RollBack = true
	if back := NoteRetirement(s, plan, now); back == nil || back.Relays.SourceRetired {
		t.Error("the source stays retired although a class returns to it")
	}
}

func TestARecreatedClusterIsRecognizedByItsRelays(t *testing.T) {
	s, plan := finishedSplit()
	relays := definitions.Document{Exchanges: []broker.Exchange{{Name: relay.Owner(s) + "inlet"}}}
	source := &v1alpha1.WorkloadCluster{}
	in := &split.Input{Source: split.Source{Name: "old", Identity: "old-2"}, Targets: map[string]split.Target{"a/new": {Identity: "new-2"}}}
	if Recognize(s, plan, in, source) != nil {
		t.Error("empty clusters are recognized")
	}

	in.Source.Has = relays
	restored := &v1alpha1.WorkloadCluster{Status: v1alpha1.WorkloadClusterStatus{Restore: &v1alpha1.RestoreStatus{}}}
	if Recognize(s, plan, in, nil) != nil || Recognize(s, plan, in, restored) != nil {
		t.Error("an external or restored source is recognized")
	}

	in.Targets["a/new"] = split.Target{Identity: "new-2", Has: &relays}
	got := Recognize(s, plan, in, source)
	if got == nil || got.Relays.Source != "old-2" || got.Targets[0].Identity != "new-2" {
		t.Fatalf("the amended plan is %+v", got)
	}
	if Recognize(s, got, in, source) != nil {
		t.Error("the plan is amended again")
	}
}
