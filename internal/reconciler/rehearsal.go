package reconciler

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"

	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

const (
	// rehearseFor is how long one reconcile begins further trials.
	rehearseFor = 5 * time.Second
	// A reconcile checks the trials that it has begun quickChecks times, checkInterval apart. Later reconciles check them once.
	quickChecks   = 8
	checkInterval = 250 * time.Millisecond
	trialsAtOnce  = 4
)

// Stage is where the rehearsals of one resource take place.
type Stage struct {
	Prefix rehearsal.Prefix
	// Ends returns the clusters with these keys. A cluster that does not respond has no Client.
	Ends func(runner, peer string) LinkEnds
	// Seen is what this reconcile has read of each cluster, by key.
	Seen map[string][]*topology.Vhost
	Now  func() time.Time
}

// Rehearse begins a script if there is one, and continues the rehearsal. Without a rehearsal, it removes what an earlier one has left.
// The error is that of a cleanup, which the next reconcile repeats.
func (s Stage) Rehearse(ctx context.Context, state *rehearsal.State, script *rehearsal.Script) error {
	ctx = writelog.WithReason(ctx, "rehearsing a move with scratch queues")
	state.JustEnded = false
	if len(state.Running) == 0 {
		if err := s.Clean(ctx); err != nil {
			return err
		}
	}
	if script != nil {
		state.Begin(*script, s.Now())
		state.JustEnded = !state.Active() // it has no trials
	}
	for end := time.Now().Add(rehearseFor); state.Active() && time.Now().Before(end); {
		failure := s.play(ctx, state)
		if failure == nil && len(state.Running) > 0 {
			return nil
		}
		places := state.Places
		if failure != nil {
			state.End(link.Redact(failure.Error()), s.Now())
		} else if !state.Active() {
			state.End("", s.Now())
			state.JustEnded = true
		}
		if err := s.sweep(ctx, places); err != nil {
			return err
		}
	}
	return nil
}

// play begins the next trials unless some are running, and removes those from Running that have passed.
func (s Stage) play(ctx context.Context, state *rehearsal.State) error {
	// A trial can need several checks, and slow readings may have left no time for them.
	checks := 1
	if s.Now().Sub(state.Since) >= rehearsal.Within {
		checks = quickChecks
	}
	if len(state.Running) == 0 {
		state.Take(s.Now())
		failures := make([]error, len(state.Running))
		if len(failures) == 1 { // controller-runtime recovers a panic only on the goroutine of the reconcile
			failures[0] = s.begin(ctx, state.Running[0])
		} else {
			workqueue.ParallelizeUntil(ctx, trialsAtOnce, len(failures), func(i int) { failures[i] = s.begin(ctx, state.Running[i]) })
		}
		if err := cmp.Or(append(failures, ctx.Err())...); err != nil {
			return err
		}
		if err := s.checkPolicies(ctx, state.Running); err != nil {
			return err
		}
		checks, state.Since = quickChecks, s.Now()
	}
	return s.await(ctx, state, checks)
}

// await checks the running trials so many times. Those that are late fail at the last check.
func (s Stage) await(ctx context.Context, state *rehearsal.State, checks int) (failure error) {
	// Trials that are still running after the last check are left to the next reconcile.
	_ = wait.ExponentialBackoffWithContext(ctx, wait.Backoff{Duration: checkInterval, Steps: checks}, func(ctx context.Context) (bool, error) {
		checks--
		late := checks == 0 && s.Now().Sub(state.Since) >= rehearsal.Within
		failure = s.checkRunning(ctx, state, late)
		return len(state.Running) == 0, failure
	})
	return cmp.Or(failure, ctx.Err())
}

// checkRunning removes the trials that have passed from those that are running. It returns the first failure.
func (s Stage) checkRunning(ctx context.Context, state *rehearsal.State, late bool) (failure error) {
	state.Running = slices.DeleteFunc(slices.Clone(state.Running), func(t rehearsal.Trial) bool {
		passed, err := s.check(ctx, t, state)
		if !passed && late {
			err = cmp.Or(err, undelivered(t, state.Shovels[t.Link.Name]))
		}
		if err != nil && failure == nil {
			failure = fmt.Errorf("%s: %w", t, err)
		}
		return passed
	})
	return failure
}

func undelivered(t rehearsal.Trial, shovel broker.ShovelRun) error {
	runner, peer := t.Ends()
	advice := "check the log of " + runner.Name
	if runner.Cluster != peer.Cluster {
		advice += ", that its nodes can connect to " + peer.Name + ", and that they trust its certificate if it serves TLS"
	}
	if shovel.State != "" {
		reported := strings.TrimSuffix(string(shovel.State)+": "+shovel.Reason, ": ")
		advice = fmt.Sprintf("%s reports the shovel as %q; %s", runner.Name, reported, advice)
	}
	if t.Waiver != "" {
		advice += "; " + t.Waiver
	}
	return fmt.Errorf("its message did not arrive within %s; %s", rehearsal.Within, advice)
}

// client returns the cluster of an end.
func (s Stage) client(of rehearsal.End) (observe.Broker, error) {
	if api := s.Ends(of.Cluster, of.Cluster).Runner.Broker; api.Client != nil {
		return api, nil
	}
	return observe.Broker{}, errors.New(of.Name + " does not respond")
}

// begin creates the scratch objects and the link of a trial, and publishes its message.
func (s Stage) begin(ctx context.Context, t rehearsal.Trial) (err error) {
	step := func(on rehearsal.End, do func(broker.Client) error) {
		if err != nil {
			return
		}
		var api observe.Broker
		if api, err = s.client(on); err == nil {
			err = do(api.Client)
		}
		if err != nil {
			err = fmt.Errorf("%s, on %s: %w", t, on.Name, err)
		}
	}
	from, to := t.Scratch()
	step(t.From, func(api broker.Client) error { return broker.SendAll(ctx, api, from) })
	step(t.To, func(api broker.Client) error { return broker.SendAll(ctx, api, to) })
	if !t.Federation && !t.Blocked {
		step(t.From, func(api broker.Client) error { return api.Enqueue(ctx, t.Link.VHost, t.Link.Queue, "rehearsal") })
	}
	if err != nil {
		return err
	}
	runner, peer := t.Ends()
	if ends := s.Ends(runner.Cluster, peer.Cluster); t.Federation {
		err = ends.Federate(ctx, broker.Upstream{VHost: t.Link.VHost, Name: t.Link.Name, Exchange: t.Link.Queue}, t.Link.Into)
	} else {
		err = ends.Create(ctx, t.Link)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", t, err)
	}
	return nil
}

// checkPolicies checks that each queue that a trial empties has the policy of its name, since a link waits until its relay has its
// policy. Before RabbitMQ 4.2, only the listing of a whole vhost reports that at once.
func (s Stage) checkPolicies(ctx context.Context, trials []rehearsal.Trial) error {
	listed := map[[2]string][]broker.Queue{}
	for _, t := range trials {
		place := [2]string{t.From.Cluster, t.Link.VHost}
		api, err := s.client(t.From)
		if err == nil && listed[place] == nil && !t.Federation {
			listed[place], err = api.QueuesNamed(ctx, t.Link.VHost, s.Prefix.Owns)
		}
		applies := func(q broker.Queue) bool { return q.Name == t.Link.Queue && q.Policy != nil && *q.Policy == q.Name }
		if err == nil && !t.Federation && !slices.ContainsFunc(listed[place], applies) {
			err = fmt.Errorf("policy %q does not apply to its %s queue: check for a policy with a higher priority, and for keys that "+
				"the broker adds", t.Link.Queue, t.From.Type)
		}
		if err != nil {
			return fmt.Errorf("%s, on %s: %w", t, t.From.Name, err)
		}
	}
	return nil
}

// check reports whether a trial has passed, and notes what the broker reports of a link that does not run.
func (s Stage) check(ctx context.Context, t rehearsal.Trial, state *rehearsal.State) (passed bool, err error) {
	runner, peer := t.Ends()
	ends, l := s.Ends(runner.Cluster, peer.Cluster), t.Link
	if ends.Runner.Client == nil || ends.Peer.Client == nil {
		return false, errors.New("one of its clusters does not respond")
	}
	if !t.Blocked {
		to, _ := s.client(t.To)
		if nothing, err := to.HoldsNothing(ctx, l.VHost, l.Into); err != nil || !nothing {
			return err == nil, err
		}
	}
	if t.Federation {
		bindings, err := ends.Peer.Bindings(ctx, l.VHost)
		bound := slices.ContainsFunc(bindings, func(b broker.Binding) bool { return b.Source == l.Queue }) // the link's last step
		if bound && !t.Blocked {
			_, err = ends.Peer.Tell(ctx, l.VHost, l.Queue, "rehearsal")
		}
		return t.Blocked && bound, err
	}
	runs, err := ends.Runner.RunningShovels(ctx, l.VHost)
	for _, run := range runs {
		if run.Name == l.Name {
			state.Note(run)
			passed = t.Blocked && link.Shovel{State: run.State}.Runs()
		}
	}
	return passed, err
}
