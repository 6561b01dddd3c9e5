package lease_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/warren-mq/warren/internal/kube/lease"
)

const validity = 10 * time.Second

// lock is a Lease in memory, whose writes take delay and then return err.
type lock struct {
	resourcelock.Interface
	holder string
	delay  time.Duration
	err    error
}

func (l *lock) Identity() string { return "self" }

func (l *lock) Get(context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	return &resourcelock.LeaderElectionRecord{HolderIdentity: l.holder}, nil, nil
}

func (l *lock) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.Update(ctx, record)
}

func (l *lock) Update(_ context.Context, record resourcelock.LeaderElectionRecord) error {
	time.Sleep(l.delay)
	if l.err == nil {
		l.holder = record.HolderIdentity
	}
	return l.err
}

var self = resourcelock.LeaderElectionRecord{HolderIdentity: "self"}

func allows(ctx context.Context, guard *lease.Guard) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return guard.Wait(ctx) == nil
}

// TestWritesNeedARecentRenewal runs under synctest, so its sleeps advance a fake clock and take no real time.
func TestWritesNeedARecentRenewal(t *testing.T) {
	for name, c := range map[string]struct {
		after func(context.Context, *lease.Guard, *lock)
		want  bool
	}{
		"recently acquired": {func(context.Context, *lease.Guard, *lock) { time.Sleep(validity - time.Second) }, true},
		"not renewed":       {func(context.Context, *lease.Guard, *lock) { time.Sleep(validity) }, false},
		"renewed while the write waits": {func(ctx context.Context, g *lease.Guard, _ *lock) {
			time.Sleep(2 * validity)
			time.AfterFunc(time.Second/2, func() { _ = g.Update(ctx, self) })
		}, true},
		"the renewal failed": {func(ctx context.Context, g *lease.Guard, l *lock) {
			time.Sleep(validity)
			l.err = errors.New("conflict")
			_ = g.Update(ctx, self)
		}, false},
		"the response to the renewal came late": {func(ctx context.Context, g *lease.Guard, l *lock) {
			l.delay = validity
			_ = g.Update(ctx, self)
		}, false},
		"released": {func(ctx context.Context, g *lease.Guard, _ *lock) {
			_ = g.Update(ctx, resourcelock.LeaderElectionRecord{})
		}, false},
		"another replica led meanwhile and released the Lease": {func(ctx context.Context, g *lease.Guard, l *lock) {
			l.holder = ""
			_, _, _ = g.Get(ctx)
			_ = g.Update(ctx, self)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				stored := &lock{holder: "a predecessor"}
				guard := &lease.Guard{Interface: stored, Validity: validity}
				if _, _, err := guard.Get(t.Context()); err != nil || allows(t.Context(), guard) {
					t.Fatalf("a standby may write, or cannot read the Lease: %v", err)
				}
				if err := guard.Create(t.Context(), self); err != nil {
					t.Fatal(err)
				}
				c.after(t.Context(), guard, stored)
				if got := allows(t.Context(), guard); got != c.want {
					t.Errorf("writes are allowed: %t, want %t", got, c.want)
				}
			})
		})
	}
}

type accepting struct{}

func (accepting) RoundTrip(*http.Request) (*http.Response, error) {
	return httptest.NewRecorder().Result(), nil
}

func TestAStandbyOnlyReadsAndReviews(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, c := range []struct {
		method, path string
		want         bool
	}{
		{http.MethodGet, "/api/v1/pods", true},
		{http.MethodPost, "/apis/authentication.k8s.io/v1/tokenreviews", true},
		{http.MethodPost, "/apis/authorization.k8s.io/v1/subjectaccessreviews", true},
		{http.MethodPost, "/api/v1/namespaces/shop/secrets", false},
		{http.MethodPatch, "/api/v1/namespaces/shop/secrets/reviews", false},
		{http.MethodDelete, "/api/v1/namespaces/shop/pods/orders-0", false},
	} {
		for guard, want := range map[*lease.Guard]bool{{}: c.want, nil: true} {
			response, err := guard.Transport(accepting{}).RoundTrip(httptest.NewRequestWithContext(ended, c.method, c.path, http.NoBody))
			if err == nil {
				_ = response.Body.Close()
			}
			if (err == nil) != want {
				t.Errorf("%s %s with leader election %t: error %v, want it sent: %t", c.method, c.path, guard != nil, err, want)
			}
		}
	}
}
