package policy

import (
	"fmt"
	"regexp/syntax"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// byPart warns of queues of whose names a pattern without ^ or $ matches only a part: whoever takes patterns for names does not expect them.
func byPart(p *v1alpha1.QueuePolicy, want Rendered, v topology.Vhost) []string {
	if anchored(p.Spec.Pattern) || CatchAll(p.Spec.Pattern) {
		return nil
	}
	content := want.Policy
	if len(content.Definition) == 0 && want.Operator != nil {
		content = *want.Operator
	}
	matched, whole := v.Matches(content.Pattern), v.Matches("^(?:"+p.Spec.Pattern+")$")
	n, examples := 0, []string(nil)
	for i := range v.Queues {
		q := &v.Queues[i]
		if ofSplit(q) {
			continue
		}
		is, _ := matched.At(i)
		if all, known := whole.At(i); is && known && !all && topology.TakesPart(content, v.Capabilities, q) {
			n++
			examples = addExample(examples, q.Name)
		}
	}
	if n == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the pattern has neither ^ nor $, so it also matches parts of names: %s. Use ^(?:%s)$ to match whole names; any ^ or $ silences this warning",
		queuesOf(n, examples), p.Spec.Pattern)}
}

// anchored tells whether whoever wrote a pattern thought of where names begin or end. One that cannot be read passes for that.
func anchored(pattern string) bool {
	expression, err := syntax.Parse(topology.Latin1(pattern), syntax.Perl)
	if err != nil {
		return true
	}
	var has func(*syntax.Regexp) bool
	has = func(e *syntax.Regexp) bool {
		switch e.Op {
		case syntax.OpBeginLine, syntax.OpEndLine, syntax.OpBeginText, syntax.OpEndText:
			return true
		}
		return slices.ContainsFunc(e.Sub, has)
	}
	return has(expression)
}
