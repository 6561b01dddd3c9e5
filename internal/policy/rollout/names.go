package rollout

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// idPart is how many hexadecimal digits each half of an ID has.
const idPart = policy.TemporaryID / 2

// ID of what is rolled out. Its first half follows from what the temporary policies hold too, so that they prove whose they
// are when the status is lost; its second half from the rest of the policy.
func ID(want broker.Policy) string {
	return contentID(want.VHost, want.Name, want.ApplyTo, want.Definition) + digest(want.Pattern, want.Priority)
}

// idOf is the ID of a policy with its hard limits: they are rolled out, and taken back, with it.
func idOf(want policy.Rendered) string {
	if want.Operator == nil {
		return ID(want.Policy)
	}
	return ID(want.Policy)[:idPart] + digest(want.Policy.Pattern, want.Policy.Priority, broker.NormalizeDefinition(want.Operator.Definition))
}

// currentID is the ID of what is wanted. It stays the recorded one if the same spec is rendered differently, as after an upgrade of
// Warren: a new ID would start the rollout again, even one that was rolled back.
func currentID(in Input) string {
	id := idOf(in.Rendered)
	if in.State == nil || in.State.ID == id {
		return id
	}

	for _, equivalent := range in.Rendered.Equivalents(in.Object) {
		if idOf(policy.Rendered{Policy: equivalent, Operator: in.Rendered.Operator}) == in.State.ID {
			return in.State.ID
		}
	}
	return id
}

func contentID(vhost, name string, applyTo broker.ApplyTo, definition map[string]any) string {
	return digest(vhost, name, applyTo, broker.NormalizeDefinition(definition))
}

func digest(parts ...any) string {
	text, err := json.Marshal(parts) // maps in the order of their keys
	if err != nil {
		text = fmt.Appendf(nil, "%v", parts) // what came out of JSON goes back into it
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])[:idPart]
}

// temporary is a policy on the exact names of a part of a batch.
type temporary struct {
	policy broker.Policy
	id     string
	batch  int
	part   int
	names  []string // nil when somebody else wrote another pattern
}

// readTemporary reads what a policy would be if it were a temporary one of policyName; ok is false for any other name.
func readTemporary(policyName string, p broker.Policy) (temporary, bool) {
	name, id, batch, part, ok := policy.ReadTemporaryName(p.Name)
	if !ok || name != policyName {
		return temporary{}, false
	}
	t := temporary{policy: p, id: id, batch: batch, part: part}
	t.names, _ = topology.ExactNames(p.Pattern)
	return t, true
}

// ownTemporaries finds those of the policy called name: by an ID that is known, or by what they hold. Whatever else has
// such a name is somebody else's. They come with other IDs than id first, then by batch.
func ownTemporaries(name, id string, known []string, policies []broker.Policy) []temporary {
	var out []temporary
	for _, p := range policies {
		t, ok := readTemporary(name, p)
		if !ok {
			continue
		}
		if t.id == id || slices.Contains(known, t.id) || (t.names != nil || p.ApplyTo == broker.ApplyToExchanges) && strings.HasPrefix(t.id, contentID(p.VHost, name, p.ApplyTo, p.Definition)) {
			out = append(out, t)
		}
	}
	slices.SortFunc(out, func(a, b temporary) int {
		return cmp.Or(-cmp.Compare(order(a.id != id), order(b.id != id)), cmp.Compare(a.id, b.id), cmp.Compare(a.batch, b.batch), cmp.Compare(a.part, b.part))
	})
	return out
}

func order(last bool) int {
	if last {
		return 1
	}
	return 0
}

// Ask has the broker judge a pattern that nobody else can: as that of a policy for exchanges, to which it says nothing, below all others. One
// that the broker takes goes at once.
func Ask(want broker.Policy) []broker.Action {
	p := broker.Policy{VHost: want.VHost, Name: want.Name, Pattern: want.Pattern, ApplyTo: broker.ApplyToExchanges, Priority: math.MinInt32,
		Definition: map[string]any{"overflow": "reject-publish"}}
	p.Name = policy.TemporaryName(want.Name, ID(p), 1, 1)
	return []broker.Action{{Verb: broker.PutPolicy, Policy: p, Why: "only the broker can validate the pattern", Absent: true},
		{Verb: broker.DeletePolicy, Policy: p, Why: "the broker accepts the pattern"}}
}

// ofSomeRollout tells whether a policy of anybody is a temporary one on exact names, and so one above its rollout's final
// priority.
func ofSomeRollout(p broker.Policy) bool {
	if _, _, _, _, ok := policy.ReadTemporaryName(p.Name); !ok {
		return false
	}
	_, exact := topology.ExactNames(p.Pattern)
	return exact
}

// finalPriority is that of a policy, or of what a temporary one is for.
func finalPriority(p broker.Policy) int {
	if ofSomeRollout(p) {
		return p.Priority - 1
	}
	return p.Priority
}
