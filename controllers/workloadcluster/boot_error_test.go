package workloadcluster

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestABootErrorIsQuotedOnlyForAKnownConfiguration(t *testing.T) {
	const (
		at  = "2027-01-01 12:00:00.000000+00:00 "
		log = at + `[warning] <0.1.0> Failed to write PID file "/var/lib/rabbitmq/mnesia/a@b.pid": permission denied` + "\n" +
			at + "[error] <0.2.0> Failed to create Ra data directory\n" + at + "[error] <0.2.0>   crasher:\n" +
			at + "[error] <0.2.0>  pid: <0.2.0>\n"
		advice = "set storage.ownership to InitContainer"
	)
	s := &state{Object: &v1alpha1.WorkloadCluster{}}
	s.Configuration.Revision = "current"
	podOf := func(revision string) corev1.Pod {
		return corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "a-0", Annotations: map[string]string{"rabbitmq.warren.dev/config": revision}}}
	}
	if got := bootError(s, podOf("current"), log); !strings.Contains(got, "reports: Failed to create Ra data directory. ") ||
		!strings.HasSuffix(got, advice) {
		t.Error(got)
	}
	if got := bootError(s, podOf("earlier"), log); strings.Contains(got, "Failed") || !strings.HasSuffix(got, advice) {
		t.Errorf("a configuration that may come from Secrets: %s", got)
	}
	if got := bootError(s, podOf("current"), at+"[error] <0.2.0> invalid key\n"); got != "the node in pod a-0 reports: invalid key" {
		t.Errorf("another error: %s", got)
	}
}
