package adoption

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

func TestAHookIsSkippedAfterTheLabelHasArrived(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	edits, skipped := SkipHook(&corev1.Pod{}, now)
	if len(edits) != 1 || skipped {
		t.Fatalf("without the label: %v, %t", edits, skipped)
	}
	pod := edits[0].After.(*corev1.Pod)
	for after, want := range map[time.Duration]bool{0: false, skipDelay - time.Second: false, skipDelay: true, -time.Hour: true} {
		if edits, skipped := SkipHook(pod, now.Add(after)); len(edits) > 0 || skipped != want {
			t.Errorf("after %s: %v, %t", after, edits, skipped)
		}
	}
	pod.Labels[labelSkipHook] = "true"
	if edits, skipped := SkipHook(pod, now); len(edits) > 0 || !skipped {
		t.Errorf("with a user's label: %v, %t", edits, skipped)
	}
}

func TestAbandoningRemovesOnlyWarrensLabel(t *testing.T) {
	f := running(stored(t))
	f.Pods[0].Labels[labelSkipHook], f.Pods[1].Labels[labelSkipHook] = "true", skipPrefix+"1"
	for step := Abandon(*f); !step.RemoveFinalizer; step = Abandon(*f) {
		f.write(t, step)
	}
	if users, own := f.Pods[0].Labels[labelSkipHook], f.Pods[1].Labels[labelSkipHook]; users != "true" || own != "" {
		t.Errorf("the labels are %q and %q", users, own)
	}
}

func TestTheGracePeriodOfAPreviousPodIsOnlyShortened(t *testing.T) {
	of := func(seconds int64) corev1.PodSpec { return corev1.PodSpec{TerminationGracePeriodSeconds: &seconds} }
	if got := GracePeriod(&corev1.Pod{Spec: of(604800)}, of(600)); got == nil || *got != 600 {
		t.Errorf("a week becomes %v", got)
	}
	if got := GracePeriod(&corev1.Pod{Spec: of(120)}, of(600)); got != nil {
		t.Errorf("two minutes become %d seconds", *got)
	}
}
