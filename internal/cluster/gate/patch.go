package gate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// NextPatch decides on another image of the same release series. Most need no check, but a patch release can break applications too.
// Of Found, it needs only the Changes.
func NextPatch(f Upgrade) UpgradeDecision {
	if !f.Exists || f.Last.Line() != f.Target.Version.Line() {
		return UpgradeDecision{Verb: UpgradeNone}
	}

	var unaccepted []string
	for _, change := range broker.ChangesBetween(f.Last, f.Target.Version) {
		if change.Breaks && !slices.Contains(f.Accepted, change.Name) {
			unaccepted = append(unaccepted, change.Name)
		}
	}
	if len(unaccepted) == 0 {
		return UpgradeDecision{Verb: UpgradeNone}
	}

	// The new image may be what repairs the broker, so the message has a way around the check.
	if silence := cmp.Or(f.BrokerSilent, f.FoundSilent); silence != "" {
		return UpgradeDecision{UpgradeWait, fmt.Sprintf("cannot check for upgrade blockers: %s. To upgrade anyway, add %s to the annotation %s",
			silence, strings.Join(unaccepted, ","), v1alpha1.AnnotationAcceptChanges)}
	}
	if f.Found == nil {
		return UpgradeDecision{UpgradeAsk, "checking the broker for upgrade blockers"}
	}
	if reasons := f.breaking(); len(reasons) > 0 {
		return UpgradeDecision{UpgradeRefuse, strings.Join(reasons, "; ")}
	}
	return UpgradeDecision{Verb: UpgradeNone}
}
