// Package statustest has assertions for tests of conditions.
package statustest

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ExpectCondition checks the status and reason of a condition, and a part of its message.
func ExpectCondition(t testing.TB, conditions []metav1.Condition, kind string, status metav1.ConditionStatus, reason, says string) {
	t.Helper()
	c := meta.FindStatusCondition(conditions, kind)
	if c == nil {
		t.Errorf("no condition %s", kind)
		return
	}
	if c.Status != status || c.Reason != reason || !strings.Contains(c.Message, says) {
		t.Errorf("%s is %s/%s %q; want %s/%s %q", kind, c.Status, c.Reason, c.Message, status, reason, says)
	}
}
