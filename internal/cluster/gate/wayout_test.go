package gate

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAnUpdateThatMayBeTheCureProceedsOrGivesTheCommand(t *testing.T) {
	const (
		exec   = "kubectl exec -n shop runtime-2 -c rabbitmq -- rabbitmq-queues "
		byHand = exec + "check_if_node_is_quorum_critical && kubectl delete -n shop pod runtime-2"
	)
	outdated := func(f *Facts) { f.Namespace, f.Pods[2].Latest = "shop", false }
	lockedOut := func(f *Facts) { f.Nodes, f.BrokerSilent, f.LockedOut, f.QueuesRead = nil, "401", true, false }
	type edits = []func(*Facts)
	for _, c := range []struct {
		name  string
		edits edits
		verb  Verb
		says  string
	}{
		{"a lockout", edits{lockedOut}, Evict, "rejects the operator's login"},
		{"a lockout that the first pod did not end", edits{lockedOut, func(f *Facts) { f.Pods[0].Latest = true }}, Wait, byHand},
		{"a lockout with a pod that is not ready", edits{lockedOut, func(f *Facts) { f.Pods[0].Ready = false }}, Wait, "not ready yet"},
		{"a lockout on hold", edits{lockedOut, func(f *Facts) { f.Held = true }}, Wait, "on hold"},
		{"a lockout with mirrored queues", edits{lockedOut, func(f *Facts) { f.Mirrors = true }}, Wait,
			exec + "check_if_node_is_mirror_sync_critical && kubectl delete -n shop pod runtime-2"},
		{"a password that is being reset", edits{lockedOut, func(f *Facts) { f.LockedOut = false }}, Wait, byHand},
		{"the only node", edits{func(f *Facts) { f.Wanted, f.Pods, f.BrokerSilent, f.Mirrors = 1, f.Pods[:1], "timed out", true }},
			Evict, "only node"},
		{"queues that cannot be listed", edits{func(f *Facts) { f.QueuesSilent = "timed out" }}, Wait, byHand},
		{"alarms that are not reported", edits{func(f *Facts) { f.Nodes[0].DiskAlarm = nil }}, Wait, byHand},
		{"a node that has not joined", edits{func(f *Facts) { f.Nodes = f.Nodes[1:] }}, Wait, "kubectl delete -n shop pod runtime-0"},
		{"a node that is down", edits{func(f *Facts) { f.Nodes[1].Running = false }}, Wait, "kubectl delete -n shop pod runtime-1"},
		{"maintenance mode", edits{func(f *Facts) { f.Nodes[1].BeingDrained = new(true) }}, Wait,
			"kubectl exec -n shop runtime-1 -c rabbitmq -- rabbitmq-upgrade revive"},
		{"replicas that are down on an outdated node", edits{func(f *Facts) {
			f.Queues = []broker.Queue{quorum("orders", []string{"n0", "n1", "n2"}, []string{"n1", "n2"})}
		}}, Wait, "kubectl delete -n shop pod runtime-0"},
	} {
		if d := Next(rolling(slices.Concat(edits{outdated}, c.edits)...)); d.Verb != c.verb || !strings.Contains(d.Why, c.says) {
			t.Errorf("%s: %+v", c.name, d)
		}
	}
	if d := Next(rolling(func(f *Facts) { f.Nodes[2].Running = false })); strings.Contains(d.Why, "kubectl") {
		t.Errorf("a restart changes nothing about an updated pod: %s", d.Why)
	}
}

func TestTheHookOfAPreviousPodIsSkippedOnlyIfItCannotEnd(t *testing.T) {
	all := []string{"n0", "n1", "n2"}
	previous := func(f *Facts) { f.Namespace, f.Pods[1].Previous, f.Pods[1].Runs = "shop", true, true }
	with := func(q broker.Queue) func(*Facts) { return func(f *Facts) { f.Queues = []broker.Queue{q} } }
	for name, c := range map[string]struct {
		edit func(*Facts)
		skip bool
	}{
		"three replicas":           {with(quorum("q", all, all)), false},
		"two replicas":             {with(quorum("q", all[:2], all[:2])), true},
		"one replica elsewhere":    {with(quorum("q", all[:1], all[:1])), false},
		"a stream with one":        {with(broker.Queue{Type: broker.Stream, Members: all[1:2], Online: all[1:2]}), true},
		"a classic queue":          {with(broker.Queue{Type: broker.Classic, Node: "n1"}), false},
		"a policy without mirrors": {with(broker.Queue{Type: broker.Classic, Node: "n1", Mirrors: []string{}}), true},
		"two nodes":                {func(f *Facts) { f.Wanted, f.Pods = 2, f.Pods[:2] }, true},
		"a pod of Warren":          {func(f *Facts) { f.Wanted, f.Pods, f.Pods[1].Previous = 2, f.Pods[:2], false }, false},
	} {
		if d := Next(rolling(previous, c.edit)); d.Verb != Evict || d.Pod != "runtime-1" || d.SkipHook != c.skip {
			t.Errorf("%s: %+v", name, d)
		}
		stuck := Next(rolling(previous, c.edit, func(f *Facts) { f.Pods[1].Stopping, f.Pods[1].StoppingSeconds = true, 60 }))
		if strings.HasSuffix(stuck.Why, "kubectl exec -n shop runtime-1 -c rabbitmq -- rabbitmqctl stop") != c.skip {
			t.Errorf("%s, terminating: %s", name, stuck.Why)
		}
	}
	critical := func(f *Facts) {
		f.Queues = []broker.Queue{quorum("small", all[:2], all[:2]), quorum("q", all, all[:2])}
	}
	if d := Next(rolling(previous, critical)); d.Verb != Wait || d.SkipHook {
		t.Errorf("a quorum-critical node: %+v", d)
	}
}

func TestInitErrorIsThatOfTheLastRun(t *testing.T) {
	failed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: "chown: a:\nnot permitted\n"}}
	pod := &corev1.Pod{}
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "own", LastTerminationState: failed}}
	if got, other := InitError(pod, "own"), InitError(pod, "other"); got != "chown: a: not permitted" || other != "" {
		t.Errorf("got %q and %q", got, other)
	}
	pod.Status.InitContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{}
	if got := InitError(pod, "own"); got != "" {
		t.Errorf("after a success: %q", got)
	}
}
