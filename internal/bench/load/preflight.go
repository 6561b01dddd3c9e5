package load

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/warren-mq/warren/internal/bench"
)

// EnoughFiles sees that this process may have as many sockets as the scenario needs.
func EnoughFiles(s bench.Scenario) error {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return nil
	}
	if need := uint64(s.Connections()) + 100; need > limit.Cur {
		return fmt.Errorf("scenario %s needs %d open files, but the limit of this process is %d: raise `ulimit -n`", s.Name, need, limit.Cur)
	}
	return nil
}

// statisticsSettle is how long traces of an earlier benchmark may take to leave the broker's statistics.
const statisticsSettle = 12 * time.Second

// Safe refuses a cluster that must not be put under load.
func Safe(ctx context.Context, api API, scenarios []bench.Scenario, production bool) error {
	deadline := time.Now().Add(statisticsSettle)
	return wait.PollUntilContextCancel(ctx, 2*time.Second, true, func(ctx context.Context) (bool, error) {
		dangers, err := Dangers(ctx, api, scenarios)
		if err != nil {
			return false, err
		}
		var reasons []string
		waits := true
		for _, d := range dangers {
			if !d.Production || !production {
				reasons = append(reasons, d.Reason)
			}
			waits = waits && d.Production
		}
		if len(reasons) == 0 {
			return true, nil
		}
		if !waits || time.Now().After(deadline) {
			return false, UnsafeError{reasons: reasons, mayAllow: waits}
		}
		return false, nil
	})
}

// UnsafeError says why a cluster must not be put under load.
type UnsafeError struct {
	reasons []string
	// mayAllow: whoever answers for the cluster may allow it.
	mayAllow bool
}

func (e UnsafeError) Error() string { return e.Explain("pass --yes-production") }

// Explain the refusal; allow is how it is allowed.
func (e UnsafeError) Explain(allow string) string {
	text := "it is not safe to put this cluster under load: " + strings.Join(e.reasons, "; ")
	if e.mayAllow {
		text += ". To accept the risk, " + allow
	}
	return text
}
