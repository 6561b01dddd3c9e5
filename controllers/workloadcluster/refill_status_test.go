package workloadcluster

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestTheStatusNamesEmptyNodesThatHaveNoMemberToJoin(t *testing.T) {
	for name, c := range map[string]struct {
		lost, ready int
		want        string
	}{
		"no node is ready":         {2, 0, "RabbitMQ runs on another node: runtime-0, runtime-1"},
		"a member is ready":        {2, 1, "not ready: runtime-0, runtime-1"},
		"all have lost their data": {3, 0, "0 of 3 nodes ready"},
	} {
		in := healthy()
		for i := range in.Pods {
			in.Volumes = append(in.Volumes, v1alpha1.NodeVolume{Name: in.Pods[i].Name})
		}
		for i := range c.lost {
			in.Volumes[i].RefillingSince = &metav1.Time{Time: noon}
		}
		for i := range len(in.Pods) - c.ready {
			in.Pods[i].Status.Conditions = nil
		}

		if got := nodesReady(in).Message; !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}
