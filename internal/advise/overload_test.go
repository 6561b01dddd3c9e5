package advise_test

import (
	"regexp"
	"testing"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
)

func TestTheReportAnswersWhetherANodeIsOverloaded(t *testing.T) {
	read := []string{"memory-headroom"}
	for want, r := range map[string]advise.Report{
		"No overload was found.":                            {Passed: read, Findings: []advise.Finding{{Rule: "polling", Severity: advise.Warning}}},
		"A node is overloaded, or close to it (run-queue).": {Passed: read, Findings: []advise.Finding{{Rule: "run-queue", Severity: advise.Warning}}},
		"It is unknown whether a node is overloaded.":       {},
	} {
		if got := r.Overload(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAdviceForAWorkloadClusterNamesOnlyTheFlagsOfThePlugin(t *testing.T) {
	flags := regexp.MustCompile(`--(pid|cgroup|cpus|prometheus|wal-size|max-connections)`)
	for _, version := range advisetest.Versions {
		for _, scene := range advisetest.Scenes {
			observed := advisetest.Load(t, version, scene).Observe(t)
			text := report.Text(advise.Evaluate(observed, advise.Target{Cluster: "c", Namespace: "n", FromSpec: true}))
			if flag := flags.Find(text); flag != nil {
				t.Errorf("%s %s: the report suggests %s", version, scene, flag)
			}
		}
	}
}
