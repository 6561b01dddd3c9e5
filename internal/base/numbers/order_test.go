package numbers

import (
	"cmp"
	"testing"
)

func TestCompareNames(t *testing.T) {
	ordered := []string{
		"", "data-mq-2", "data-mq-10", "mq", "mq-", "mq-0", "mq-2", "mq-9", "mq-10", "mq-31", "mq-a", "mq2-11", "mq10-1",
		"rabbit@mq-1.mq-nodes.a", "rabbit@mq-1.mq-nodes.b", "rabbit@mq-2.mq-nodes.a", "rabbit@mq-11.mq-nodes.a",
	}
	for i, a := range ordered {
		for j, b := range ordered {
			if got, want := CompareNames(a, b), cmp.Compare(i, j); got != want {
				t.Errorf("CompareNames(%q, %q) is %d, want %d", a, b, got, want)
			}
		}
	}
}
