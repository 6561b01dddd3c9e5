package split

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestOnlyASettledQuorumClassHasQuorumHomes(t *testing.T) {
	for name, edit := range map[string]func(*v1alpha1.ClusterSplit){
		"":               func(*v1alpha1.ClusterSplit) {},
		"classic":        func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].QueueType = v1alpha1.SplitToClassic },
		"other queues":   func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].Queues = []string{"^b"} },
		"another target": func(s *v1alpha1.ClusterSplit) { s.Namespace = "other" },
		"in a cutover":   func(s *v1alpha1.ClusterSplit) { s.Status.Classes[0].Phase = v1alpha1.CutoverSwitching },
		"rolled back":    func(s *v1alpha1.ClusterSplit) { s.Status.Classes[0].Home = v1alpha1.HomeSource },
	} {
		s := &v1alpha1.ClusterSplit{}
		s.Namespace = "n"
		s.Spec.Classes = []v1alpha1.SplitClass{{Name: "a", Queues: []string{"^a"}}}
		s.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "a", Home: v1alpha1.HomeTarget, Phase: v1alpha1.CutoverSettled}}
		edit(s)

		if got := QuorumHomes(s, "n/a")(Object{VHost: "/", Name: "a.q"}); got != (name == "") {
			t.Errorf("%q: got %v", name, got)
		}
	}
}
