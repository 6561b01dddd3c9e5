package workloadcluster

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
)

// BootFailure is a node that does not come up with a configuration that no other node has.
type BootFailure struct {
	// Pod is "" if there is none.
	Pod, Why string
	// Said is what the node says of it; "" if nothing.
	Said string
}

// Plugins is what became of plugins that running nodes are to enable.
type Plugins struct {
	// Waits says what nodes enable, and what that waits for; "" if nothing.
	Waits string
	// Refused says why they cannot, so that they restart for it; "" if they can.
	Refused string
	// Missing names a node whose image does not have one of its plugins; "" if there is none.
	Missing string
}

// configuration is nil until it is known which one is wanted. A revision is good when every node is ready with it. One with which
// the first node does not come up is taken back: it is written down here, and the next pass acts by it.
func configuration(in state, now time.Time) *v1alpha1.ConfigurationStatus {
	before, is := in.Object.Status.Configuration, in.Configuration
	if is.Revision == "" {
		return before
	}
	out := &v1alpha1.ConfigurationStatus{Revision: is.Revision}
	if before != nil {
		out.LastGood = before.LastGood
		if before.TakenBack.Is(is.Wanted, is.Image) {
			out.TakenBack = before.TakenBack
		}
	}
	if in.Plugins.Refused != "" || before != nil && before.RestartsFor == is.Plugins {
		out.RestartsFor = is.Plugins
	}
	switch failure := in.BootFailure; {
	case everyNodeHas(in, is.Revision):
		out.LastGood = is.Revision
	case out.TakenBack == nil && failure.Pod != "" && is.CanGoBack:
		reason := failure.Why
		if failure.Said != "" {
			reason += ": " + failure.Said
		}
		out.TakenBack = &v1alpha1.TakenBackConfiguration{
			Revision: is.Wanted, Image: is.Image, Generation: in.Object.Generation, Pod: failure.Pod, Reason: reason, Time: metav1.NewTime(now.Truncate(time.Second)),
		}
	}
	return out
}

func everyNodeHas(in state, revision string) bool {
	if len(in.Pods) == 0 || len(in.Pods) < int(in.Object.Spec.Nodes()) || in.Rollout.Rolling || in.Rollout.Verb != gate.Rest {
		return false
	}
	for _, pod := range in.Pods {
		if !gate.Ready(&pod) || desired.RevisionOf(pod) != revision {
			return false
		}
	}
	return true
}

func takenBack(back *v1alpha1.TakenBackConfiguration) status.Verdict {
	return status.No(v1alpha1.ReasonConfigurationTakenBack, fmt.Sprintf(
		"the configuration of generation %d was rolled back, because the node in pod %s did not start with it (%s). The nodes keep the last good "+
			"configuration, and no other change restarts them. Fix the spec or the Secrets and ConfigMaps that it references, or revert the change",
		back.Generation, back.Pod, back.Reason))
}
