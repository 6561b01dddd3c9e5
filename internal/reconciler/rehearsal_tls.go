package reconciler

import (
	"context"
	"time"

	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
)

// Play continues the rehearsal of a resource or its trials of TLS, and reports whether either did something. They never run together,
// because the cleanup of one would remove the scratch objects of the other. A script that has to wait is dropped, and stays due.
func (s Stage) Play(ctx context.Context, state *rehearsal.State, script *rehearsal.Script, tls *encryption.Memory,
	pairs []encryption.Sample,
) (played bool, err error) {
	tls.Observe(pairs, s.Now())

	rehearses := state.Active() || script != nil
	if tls.Rehearsal.Active() || !rehearses {
		if tried, err := s.tryTLS(ctx, tls, pairs); tried {
			state.JustEnded = false
			return true, err
		}
	}
	return rehearses, s.Rehearse(ctx, state, script)
}

// tryTLS continues the running trial, and begins those that are due. It reports whether it did either.
func (s Stage) tryTLS(ctx context.Context, memory *encryption.Memory, pairs []encryption.Sample) (tried bool, err error) {
	ends := s.Ends
	s.Ends = func(runner, peer string) LinkEnds {
		out := ends(runner, peer)
		out.Trust = memory.TrialTrust()
		return out
	}

	for end := time.Now().Add(rehearseFor); time.Now().Before(end); {
		script := memory.Begin(pairs, s.Now())
		if script == nil && !memory.Rehearsal.Active() {
			break
		}
		tried = true

		if script != nil {
			memory.Rehearsal.Begin(*script, s.Now())
		}
		err = s.Rehearse(ctx, &memory.Rehearsal, nil)
		if memory.Rehearsal.Active() {
			break
		}
		memory.End(s.Now())
		if err != nil {
			break
		}
	}
	return tried, err
}
