package gate

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestAnEmptyNodeJoinsMembersWhileOneHasData(t *testing.T) {
	at := new(metav1.Unix(100, 0))
	oneLost := []v1alpha1.NodeVolume{{Name: "a", RefillingSince: at}, {Name: "b"}}
	allLost := []v1alpha1.NodeVolume{{Name: "a", RefillingSince: at}, {Name: "b", RefillingSince: at}}

	for name, c := range map[string]struct {
		records []v1alpha1.NodeVolume
		b       Volume
		want    string
	}{
		"a new cluster":                     {nil, Volume{}, ""},
		"the only node with data is down":   {oneLost, Volume{}, "ab"},
		"all have lost their data":          {allLost, Volume{}, ""},
		"all were wiped under their claims": {allLost, Volume{Used: true}, ""},
		"a node serves before its refill":   {allLost, Volume{Ready: true}, "ab"},
		"a claim has outlived the status":   {nil, Volume{Used: true}, "b"},
		"that claim was wiped":              {nil, Volume{Used: true, FoundEmptyAt: at}, ""},
		"a single node began empty":         {nil, Volume{Used: true, FoundEmptyAt: at, Ready: true}, "b"},
	} {
		c.b.Pod = "b"
		if got := strings.Join(Members(c.records, []Volume{{Pod: "a"}, c.b}), ""); got != c.want {
			t.Errorf("%s: the members are %q, want %q", name, got, c.want)
		}
	}
}
