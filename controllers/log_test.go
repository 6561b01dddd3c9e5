//go:build api

package controllers_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// logLine is one line of the operator's log.
type logLine struct {
	Namespace, Action, Object, Reason, Result string

	text string
}

// logLines keeps what the reconcilers of all tests log.
type logLines struct {
	mu    sync.Mutex
	lines []logLine
}

var operatorLog logLines

func (l *logLines) Write(text []byte) (int, error) {
	line := logLine{text: string(text)}
	_ = json.Unmarshal(text, &line) // lines of libraries can have these keys with other types
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, line)
	return len(text), nil
}

func (l *logLines) where(keep func(logLine) bool) []logLine {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.lines), func(line logLine) bool { return !keep(line) })
}

// unexplained is an error if any test caused a write that was logged without a reason.
func (l *logLines) unexplained() error {
	if lines := l.where(func(line logLine) bool { return line.Result != "" && line.Reason == "" }); len(lines) > 0 {
		return fmt.Errorf("%d writes were logged without a reason; the first: %s", len(lines), lines[0].text)
	}
	return nil
}

func TestEachWriteLogsOneLineAndASteadyStateNone(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Limits = &v1alpha1.LimitsSpec{VHosts: []v1alpha1.VHostLimits{{Name: "/", MaxQueues: ptr(int32(50))}}}
	})
	startCluster(t, c, "4.3.6")
	logged := func(keep func(logLine) bool) []logLine {
		return operatorLog.where(func(line logLine) bool { return line.Namespace == c.Namespace && keep(line) })
	}
	toBroker := func(line logLine) bool { return strings.Contains(line.Object, "/api/") }
	eventually(t, "each write to Kubernetes has one line", func() error {
		lines := logged(func(line logLine) bool { return line.Result != "" && line.Result != "Conflict" && !toBroker(line) })
		if sent := writes.of(c.Namespace); len(lines) != len(sent) {
			return fmt.Errorf("%d lines for the writes %v", len(lines), sent)
		}
		return ready(t, c)
	})
	for _, want := range []logLine{
		{Action: "apply", Object: "StatefulSet " + desired.StatefulSetName(c), Reason: "it differs from the desired state"},
		{Action: "update status", Object: "WorkloadCluster runtime", Reason: "the status changed; Ready is True (Ready)"},
		{Action: "PUT", Object: "/api/vhost-limits/%2F/max-queues", Reason: "spec.limits"},
	} {
		eventually(t, "the log has "+want.Object, func() error {
			if len(logged(func(line logLine) bool {
				return line.Action == want.Action && strings.HasSuffix(line.Object, want.Object) && line.Reason == want.Reason
			})) == 0 {
				return fmt.Errorf("it has %v", logged(func(logLine) bool { return true }))
			}
			return nil
		})
	}

	written := func(line logLine) bool { return line.Result != "Conflict" } // a conflict repeats a write that the cache has not seen yet
	before := len(logged(written))
	throughout(t, "a steady state logs nothing", func() error {
		if lines := logged(written); len(lines) > before {
			return fmt.Errorf("it logs %s", lines[before].text)
		}
		return nil
	})

	var admin, cookie corev1.Secret
	must(t, get(t, c.Namespace, desired.AdminSecretName(c.Name), &admin))
	must(t, get(t, c.Namespace, desired.CookieSecretName(c.Name), &cookie))
	for _, value := range [][]byte{admin.Data[desired.KeyAdminPassword], cookie.Data[desired.KeyErlangCookie]} {
		if lines := operatorLog.where(func(line logLine) bool { return strings.Contains(line.text, string(value)) }); len(lines) > 0 {
			t.Errorf("%d lines contain a Secret's value", len(lines))
		}
	}
}
