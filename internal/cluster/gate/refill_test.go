package gate

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestWhichNodesNeedARefill(t *testing.T) {
	earlier, now := time.Unix(100, 0), time.Unix(200, 0)
	whole := []v1alpha1.NodeVolume{{Name: "a", UID: "old"}}
	refilling := []v1alpha1.NodeVolume{{Name: "a", UID: "old", RefillingSince: &metav1.Time{Time: earlier}}}
	for name, c := range map[string]struct {
		before   []v1alpha1.NodeVolume
		volume   Volume
		recorded bool
		since    time.Time
	}{
		"a new node starts":          {nil, Volume{UID: "old"}, false, time.Time{}},
		"a new node is ready":        {nil, Volume{UID: "old", Ready: true}, true, time.Time{}},
		"a restart":                  {whole, Volume{UID: "old"}, true, time.Time{}},
		"the claim is gone":          {whole, Volume{}, true, now},
		"another claim":              {whole, Volume{UID: "new", Ready: true}, true, now},
		"wiped under the same claim": {whole, Volume{UID: "old", Ready: true, Emptied: true}, true, now},
		"empty before any record":    {nil, Volume{UID: "old", Ready: true, Emptied: true}, true, now},
		"the Job runs":               {refilling, Volume{UID: "old", Ready: true, Emptied: true}, true, earlier},
		"the Job succeeded":          {refilling, Volume{UID: "old", Ready: true, Refilled: true}, true, time.Time{}},
		"lost again meanwhile":       {refilling, Volume{UID: "new", Refilled: true}, true, now},
	} {
		c.volume.Pod = "a"
		got := NextVolumes(c.before, []Volume{c.volume, {Pod: "b"}}, now)
		var since time.Time
		if len(got) > 0 && got[0].RefillingSince != nil {
			since = got[0].RefillingSince.Time
		}
		if (len(got) == 1) != c.recorded || !since.Equal(c.since) {
			t.Errorf("%s: %+v", name, got)
		}
	}
	if got := NextVolumes(whole, []Volume{{Pod: "a", UID: "new"}}, now); got != nil {
		t.Errorf("a single node: %+v", got)
	}
}

func TestAPodThatFindsItsVolumeEmptyNeedsOneRefill(t *testing.T) {
	first, second := new(metav1.Unix(100, 0)), new(metav1.Unix(200, 0))
	var records []v1alpha1.NodeVolume
	for _, step := range []struct {
		name      string
		volume    Volume
		refilling bool
	}{
		{"the first start", Volume{FoundEmptyAt: first}, false},
		{"the node is ready", Volume{FoundEmptyAt: first, Ready: true}, false},
		{"its container restarts", Volume{FoundEmptyAt: first}, false},
		{"the kubelet omits the report", Volume{}, false},
		{"the kubelet repeats the report", Volume{FoundEmptyAt: first, Ready: true}, false},
		{"the disk was wiped, and the pod is not ready yet", Volume{FoundEmptyAt: second}, true},
		{"the Job runs", Volume{FoundEmptyAt: second, Ready: true}, true},
		{"the Job succeeded", Volume{FoundEmptyAt: second, Ready: true, Refilled: true}, false},
		{"the pod keeps its report", Volume{FoundEmptyAt: second, Ready: true}, false},
	} {
		step.volume.Pod, step.volume.UID = "a", "claim"
		records = NextVolumes(records, []Volume{step.volume, {Pod: "b"}}, time.Unix(300, 0))
		if refilling := len(Refilling(records)) > 0; refilling != step.refilling {
			t.Fatalf("%s: %+v", step.name, records)
		}
	}
}

func TestAClusterThatIsAppliedAgainRefillsTheNodesWithoutData(t *testing.T) {
	at := new(metav1.Unix(100, 0))
	kept := Volume{UID: "old", Used: true, Inherited: true}
	running := Volume{UID: "old", Used: true, Inherited: true, Ready: true, FoundEmptyAt: at}
	started := Volume{UID: "new", FoundEmptyAt: at}

	for name, c := range map[string]struct {
		other, first, later Volume
		refilling           bool
	}{
		"the volume was kept":              {kept, kept, kept, false},
		"the volume is missing":            {kept, Volume{}, Volume{UID: "new"}, true},
		"the volume was wiped":             {kept, kept, running, true},
		"the pods outlived the status":     {running, running, running, false},
		"a node of a new cluster has run":  {Volume{UID: "new", Used: true}, Volume{}, started, false},
		"the claims were created, not run": {Volume{UID: "old", Inherited: true}, Volume{}, started, false},
	} {
		c.other.Pod, c.first.Pod, c.later.Pod = "a", "b", "b"
		records := InheritedVolumes([]Volume{c.other, c.first})
		records = NextVolumes(records, []Volume{c.other, c.later}, time.Unix(200, 0))

		if refilling := strings.Join(Refilling(records), "") == "b"; refilling != c.refilling {
			t.Errorf("%s: %+v", name, records)
		}
	}
}

func TestARefillHoldsOnlyNodesThatServe(t *testing.T) {
	f := rolling(func(f *Facts) { f.Refilling = []string{f.Pods[2].Name} })
	if d := Next(f); d.Verb != Wait || !strings.Contains(d.Why, "have not caught up") {
		t.Errorf("a ready pod: %+v", d)
	}
	f.Pods[2].Latest, f.Pods[2].Ready, f.Pods[2].Broken = false, false, "CrashLoopBackOff"
	if d := Next(f); d.Verb != Replace || d.Pod != f.Pods[2].Name {
		t.Errorf("a pod that cannot run: %+v", d)
	}
}

func TestAScaleInWaitsForARemainingNodeThatBoots(t *testing.T) {
	s := newShrinking(5, 3)
	s.recorded, s.queues, s.unready = true, nil, nodeName(1)
	if d := NextScaleIn(s.facts()); d.Verb != ScaleWait || !strings.Contains(d.Why, "n1, which remains, is not ready") {
		t.Errorf("%+v", d)
	}
}

func TestWiped(t *testing.T) {
	members := map[string]broker.RaftMembers{
		"whole": {Internal: 2}, "empty queue": {Empty: 1, Internal: 2}, "no coordinator": {Internal: 1}, "new": {Internal: 1},
		"upgraded to 4.2": {Internal: 1, Incomplete: true},
	}
	records := []v1alpha1.NodeVolume{{Name: "whole"}, {Name: "empty queue"}, {Name: "no coordinator"}, {Name: "upgraded to 4.2"}}
	for pod, want := range map[string]bool{"whole": false, "empty queue": true, "no coordinator": true, "new": false, "upgraded to 4.2": false} {
		if got := Wiped(records, members, pod); got != want {
			t.Errorf("%s: wiped is %t, want %t", pod, got, want)
		}
	}
}
