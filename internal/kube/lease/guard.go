// Package lease keeps a replica from writing unless it has renewed the leader election Lease recently.
//
// Leader election alone does not: a leader that was paused, and has been replaced meanwhile, keeps reconciling until its next renewal times out.
package lease

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

var errReplaced = errors.New("another replica has held the Lease since this one acquired it")

// Guard is the lock for leader election. It observes the renewals, and delays writes while the last one is too old.
type Guard struct {
	// Interface is the lock that stores the Lease. It must be set before the election starts.
	resourcelock.Interface
	// Validity is how long a renewal allows writes. It must be less than the duration of the Lease.
	Validity time.Duration

	until    atomic.Pointer[time.Time] // nil before this replica has acquired the Lease
	replaced atomic.Bool
}

// Get reads the Lease. A replica that finds itself replaced never writes again, because its running reconciles observed an outdated state.
func (g *Guard) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	record, raw, err := g.Interface.Get(ctx)
	if err == nil && g.until.Load() != nil && record.HolderIdentity != g.Identity() {
		g.replaced.Store(true)
	}
	return record, raw, err
}

// Create acquires a Lease that does not exist.
func (g *Guard) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return g.store(ctx, record, g.Interface.Create)
}

// Update acquires, renews or releases the Lease.
func (g *Guard) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return g.store(ctx, record, g.Interface.Update)
}

func (g *Guard) store(ctx context.Context, record resourcelock.LeaderElectionRecord, write func(context.Context, resourcelock.LeaderElectionRecord) error) error {
	if g.replaced.Load() {
		return errReplaced
	}
	if record.HolderIdentity != g.Identity() { // a release, after which another replica takes over at once
		g.until.Store(&time.Time{})
		return write(ctx, record)
	}
	until := time.Now().Add(g.Validity) // other replicas may start counting before the response arrives
	if err := write(ctx, record); err != nil {
		return err
	}
	g.until.Store(&until)
	return nil
}

// held also consults the wall clock, because the monotonic clock stops while a machine is suspended.
func (g *Guard) held() bool {
	now, until := time.Now(), g.until.Load()
	return until != nil && !g.replaced.Load() && now.Before(*until) && now.Round(0).Before(*until)
}

// Wait returns when this replica may write, or when ctx ends. It waits instead of failing because a late renewal often succeeds, and the
// operator exits if it does not. A nil Guard, which stands for no leader election, allows every write.
func (g *Guard) Wait(ctx context.Context) error {
	if g == nil || g.held() {
		return nil
	}
	err := wait.PollUntilContextCancel(ctx, 100*time.Millisecond, false, func(context.Context) (bool, error) { return g.held(), nil })
	if err != nil {
		return fmt.Errorf("waiting for the leader election Lease: %w", err)
	}
	return nil
}

// Transport wraps next, so that each write calls Wait before it is sent.
func (g *Guard) Transport(next http.RoundTripper) http.RoundTripper { return transport{g, next} }

type transport struct {
	guard *Guard
	next  http.RoundTripper
}

func (t transport) RoundTrip(request *http.Request) (*http.Response, error) {
	// TokenReviews and SubjectAccessReviews store nothing, and every replica needs them to serve its metrics.
	review := request.Method == http.MethodPost && strings.HasSuffix(request.URL.Path, "reviews")
	if request.Method != http.MethodGet && !review {
		if err := t.guard.Wait(request.Context()); err != nil {
			if request.Body != nil {
				_ = request.Body.Close()
			}
			return nil, err
		}
	}
	return t.next.RoundTrip(request)
}

// WrappedRoundTripper lets client-go find the transport below, whose idle connections it closes.
func (t transport) WrappedRoundTripper() http.RoundTripper { return t.next }
