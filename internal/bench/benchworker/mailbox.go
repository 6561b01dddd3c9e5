package benchworker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/job"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/bench/store"
	"github.com/warren-mq/warren/internal/kube/apply"
)

// mailbox is the ConfigMaps in which the pods of a run meet, and hand back what they measured. The first pod gets the parts of the others,
// run by run, and makes the result of them: it judges while it has all of it, and only what charts need may have no room afterwards.
type mailbox struct {
	plan        job.Plan
	pod         int
	client      client.Reader
	writer      apply.Writer
	fingerprint bench.Fingerprint
	// What follows only the first pod has. cgroups are nil when the run samples none.
	cgroups *podCgroups
	// measured is of the scenario with the index at.
	measured job.Measured
	at       int
	// archive is the volume for results; nil without one. unstored says of each scenario why it is not there.
	archive  *store.Archive
	unstored map[int]error
}

const (
	// lookEvery is how often a pod looks for the others; meetLimit how long it waits until they arrive.
	lookEvery = 200 * time.Millisecond
	meetLimit = 10 * time.Minute
	// handBackLimit is how long it is tried to hand something back.
	handBackLimit = 30 * time.Second
)

// until looks every moment until done says so, with an error when the context ends.
func until(ctx context.Context, done func() (bool, error)) error {
	var last error
	err := wait.PollUntilContextCancel(ctx, lookEvery, true, func(context.Context) (ended bool, _ error) {
		ended, last = done()
		return ended, nil
	})
	if err != nil {
		return errors.Join(context.Cause(ctx), last)
	}
	return nil
}

// read a ConfigMap as it is now.
func (m *mailbox) read(ctx context.Context, name string) (found corev1.ConfigMap, err error) {
	err = m.client.Get(ctx, client.ObjectKey{Namespace: m.plan.Namespace, Name: name}, &found)
	return found, err
}

// meet says where this pod is, and waits until all others are there or further on.
func (m *mailbox) meet(ctx context.Context, at load.Place) error {
	if m.plan.Pods == 1 {
		return nil
	}
	if err := m.write(ctx, m.plan.Control, map[string]string{job.ArrivalKey(m.pod): strconv.Itoa(at.Order())}, nil); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, meetLimit, fmt.Errorf("the other pods did not reach %s of run %d within %s", at.Step, at.Run, meetLimit))
	defer cancel()
	return until(ctx, func() (bool, error) {
		control, err := m.read(ctx, m.plan.Control)
		return err == nil && m.allAt(control.Data, at.Order()), err
	})
}

func (m *mailbox) allAt(arrivals map[string]string, order int) bool {
	for pod := range m.plan.Pods {
		there, err := strconv.Atoi(arrivals[job.ArrivalKey(pod)])
		if err != nil || there < order {
			return false
		}
	}
	return true
}

// handBack keeps what was measured of one run.
func (m *mailbox) handBack(ctx context.Context, scenario int, part bench.Part, left map[string]int64, broken error) error {
	mine := job.Part{Fingerprint: m.fingerprint, Part: part, Left: left}
	run := load.Place{Scenario: scenario, Run: part.Run.Number}.Order()
	if m.plan.Pods > 1 { // others may wait to meet this pod, whose run broke off
		at := load.Place{Scenario: scenario, Run: part.Run.Number, Step: load.StepCounted}
		if err := m.write(context.WithoutCancel(ctx), m.plan.Control, map[string]string{job.ArrivalKey(m.pod): strconv.Itoa(at.Order())}, nil); err != nil {
			return err
		}
	}
	if m.pod > 0 {
		return m.send(ctx, run, mine)
	}
	if m.cgroups != nil {
		m.cgroups.machines(&mine.Fingerprint)
	}
	if m.at != scenario {
		m.at, m.measured = scenario, job.Measured{}
	}
	waiting, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if broken != nil { // the others may be at work for long
		stop(broken)
	}
	parts, err := m.receive(waiting, run, mine)
	if err == nil {
		err = m.measured.Add(m.plan.Scenarios[scenario], parts)
	}
	if err != nil {
		m.measured.Fault(part.Run.Number, err)
	}
	if m.archive != nil {
		m.unstored[scenario] = m.put(scenario)
	}
	data, binary, err := m.measured.Encode()
	if err != nil {
		return err
	}
	return m.write(context.WithoutCancel(ctx), m.plan.Measured[scenario], data, binary)
}

// send gives the first pod a part, piece by piece. It ends when all of it was taken, or nobody wants more of the run. The first pod may be at work on the run for
// long yet; if it dies, so does this one.
func (m *mailbox) send(ctx context.Context, run int, part job.Part) error {
	packed, err := job.EncodePart(part)
	if err != nil {
		return err
	}
	pieces := slices.Collect(slices.Chunk(packed, job.MostOfPiece(m.plan.Pods)))
	for i, bytes := range pieces {
		piece := job.Piece{Run: run, Number: i, Of: len(pieces)}
		err := m.write(context.WithoutCancel(ctx), m.plan.Exchange, map[string]string{job.PieceKey(m.pod): piece.String()}, map[string][]byte{job.BytesKey(m.pod): bytes})
		if err != nil {
			return err
		}
		closed := false
		err = until(ctx, func() (bool, error) {
			control, err := m.read(ctx, m.plan.Control)
			last, unset := strconv.Atoi(control.Data[job.KeyClosed])
			closed = unset == nil && last >= run
			return closed || control.Data[job.TakenKey(m.pod)] == piece.String(), err
		})
		if closed || ctx.Err() != nil { // told to stop: the first pod is too
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// receive the parts of the other pods, after this one's. What is not there when the context ends is not waited for.
func (m *mailbox) receive(ctx context.Context, run int, mine job.Part) ([]job.Part, error) {
	if m.plan.Pods == 1 {
		return []job.Part{mine}, nil
	}
	writing := context.WithoutCancel(ctx)
	got, whole := make([][]byte, m.plan.Pods), make([]bool, m.plan.Pods)
	next := make([]int, m.plan.Pods)
	whole[0] = true
	err := until(ctx, func() (bool, error) {
		exchange, err := m.read(writing, m.plan.Exchange)
		taken, from := map[string]string{}, []int(nil)
		for pod := range m.plan.Pods {
			piece, found := job.PieceOf(exchange.Data, pod)
			if whole[pod] || !found || piece.Run != run || piece.Number != next[pod] {
				continue
			}
			taken[job.TakenKey(pod)], from = piece.String(), append(from, pod)
		}
		if len(from) == 0 {
			return !slices.Contains(whole, false), err
		}
		if err := m.write(writing, m.plan.Control, taken, nil); err != nil {
			return false, err // and they are taken once more
		}
		for _, pod := range from {
			piece, _ := job.PieceOf(exchange.Data, pod)
			got[pod] = append(got[pod], exchange.BinaryData[job.BytesKey(pod)]...)
			next[pod]++
			whole[pod] = next[pod] == piece.Of
		}
		return !slices.Contains(whole, false), nil
	})
	closed := m.write(writing, m.plan.Control, map[string]string{job.KeyClosed: strconv.Itoa(run)}, nil)
	if err := errors.Join(err, closed); err != nil {
		return nil, err
	}
	parts := []job.Part{mine}
	for pod := 1; pod < m.plan.Pods; pod++ {
		part, err := job.DecodePart(got[pod])
		if err != nil {
			return nil, fmt.Errorf("cannot read the results of pod %d: %w", pod, err)
		}
		parts = append(parts, part)
	}
	return parts, nil
}

func (m *mailbox) end(ctx context.Context, ending job.Ending) error {
	text, err := json.Marshal(ending)
	if err != nil {
		return err
	}
	return m.write(ctx, m.plan.Control, map[string]string{job.EndingKey(m.pod): string(text)}, nil)
}

// storeRoot is where the volume is mounted.
func storeRoot() string { return cmp.Or(os.Getenv(job.EnvStore), job.StorePath) }

// put keeps what was measured of a scenario on the volume, whole. That it cannot ends no run: it is handed back all the same.
func (m *mailbox) put(scenario int) error {
	packed, err := job.EncodeWhole(m.measured)
	if err != nil {
		return err
	}
	return m.archive.Put(scenario, packed)
}

// store makes the run's folder on the volume, and says in the ending what became of it.
func (m *mailbox) store(ctx context.Context, ending *job.Ending) {
	if m.archive == nil || ending.Code == job.Refused {
		return
	}
	if ending.Code == job.Stopped && m.abandoned(ctx) {
		if err := m.archive.Drop(); err != nil {
			ending.StoreFault = err.Error()
		}
		return
	}
	if err := errors.Join(slices.Collect(maps.Values(m.unstored))...); err != nil {
		ending.StoreFault = err.Error()
		return
	}
	folder, err := m.archive.Keep(m.plan.Scenarios, m.plan.Namespace+"/"+m.plan.Store.Benchmark, time.Now().UTC())
	if ending.Folder = folder; err != nil {
		ending.StoreFault = err.Error()
	}
	if folder == "" && err == nil {
		ending.StoreFault = "nothing was measured"
	}
}

// abandoned tells whether the run was cut short because its Benchmark is deleted. Then the ConfigMap says so, or is gone already, or
// the right to read it is.
func (m *mailbox) abandoned(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, handBackLimit)
	defer cancel()
	control, err := m.read(ctx, m.plan.Control)
	return control.Data[job.KeyAbandoned] != "" || apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err)
}

// write tries again while the API server does not answer.
func (m *mailbox) write(ctx context.Context, name string, data map[string]string, binary map[string][]byte) error {
	ctx, cancel := context.WithTimeout(ctx, handBackLimit)
	defer cancel()
	var err error
	_ = wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		err = m.writer.HandBack(ctx, m.plan.Namespace, name, data, binary)
		return err == nil || apierrors.IsNotFound(err), nil // without its ConfigMap, the run is nobody's any more
	})
	if err != nil {
		return fmt.Errorf("write results to ConfigMap %s: %w", name, err)
	}
	return nil
}
