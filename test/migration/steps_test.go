//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

func TestRelaysWaitForTheAlarmsOfTheSource(t *testing.T) {
	parallelInTurn(t)
	m, from, to := linked(t, "alarms", map[string]table{"a.one": nil})
	limit := func(expression string) {
		_, err := m.brokers[source].Run("rabbitmqctl", "eval", expression+".")
		must(t, err)
	}
	const (
		noMemory = "vm_memory_monitor:set_vm_memory_high_watermark({absolute, 1000000})"
		memory   = "vm_memory_monitor:set_vm_memory_high_watermark(0.4)"
		noDisk   = "rabbit_disk_monitor:set_disk_free_limit(1 bsl 60)"
		disk     = "rabbit_disk_monitor:set_disk_free_limit(50000000)"
	)
	waitsFor := func(alarm string) {
		m.await("the links wait for the "+alarm, func(s *v1alpha1.ClusterSplitStatus) bool {
			c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionRelaysHealthy)
			return c != nil && strings.Contains(c.Message, "the end of the "+alarm)
		})
		if shovels, err := to.api.Shovels(t.Context()); err != nil || len(shovels) > 0 {
			t.Fatalf("during the %s there are shovels %+v: %v", alarm, shovels, err)
		}
	}

	limit(noMemory)
	m.await("the plan is blocked", func(s *v1alpha1.ClusterSplitStatus) bool {
		return slices.ContainsFunc(s.Plan.Findings, func(f v1alpha1.SplitFinding) bool {
			return f.InTheWay && f.Reason == string(split.SourceLacksMemory)
		})
	})
	limit(noDisk + ", " + memory)
	m.approve()
	waitsFor("disk alarm")
	limit(noMemory)
	waitsFor("memory alarm")
	sleep(t.Context(), 5*m.settings.Poll) // a new plan is made
	if waitsFor("memory alarm"); !meta.IsStatusConditionTrue(m.object.Status.Conditions, v1alpha1.ConditionExecutable) {
		t.Fatalf("the approved plan is blocked: %+v", m.object.Status.Plan.Findings)
	}
	limit(disk + ", " + memory)
	m.awaitTrue(v1alpha1.ConditionReady)
	from.send(letters(3, "ev", "a.one", ""))
	to.gets("a.one", 3, "a.one")
}
