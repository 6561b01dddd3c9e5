// Package writelog logs one line for each write to Kubernetes or a broker. The code that decides on a write puts the reason into the
// context, and the code that sends it logs it. Without a logger in the context, as in the commands, nothing is logged.
package writelog

import (
	"context"

	"github.com/go-logr/logr"
)

type reasonKey struct{}

// WithReason sets the reason of the writes that use the returned context. It must not contain a Secret's value.
func WithReason(ctx context.Context, reason string) context.Context {
	if reason == "" {
		return ctx
	}
	return context.WithValue(ctx, reasonKey{}, reason)
}

// Log records a write that was sent. result is a status such as Conflict, and never an error's text, which can quote what was written.
func Log(ctx context.Context, action, object, result string) {
	reason, _ := ctx.Value(reasonKey{}).(string)
	// The logger samples lines that have the same message, so the message names the write.
	logr.FromContextOrDiscard(ctx).Info(action+" "+object, "action", action, "object", object, "reason", reason, "result", result)
}
