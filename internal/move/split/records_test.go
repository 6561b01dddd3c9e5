package split

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

func TestARecordOfAnEarlierReleaseLosesItsOwner(t *testing.T) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Name: "shop", UID: "1"}}
	page := Page(s, Copies, 0, KeyCopies, nil)
	live := map[object.Key]object.Object{object.KeyOf(page): page}
	if edits := KeepRecords(live); len(edits) > 0 {
		t.Errorf("a new record needs the edits %+v", edits)
	}

	page.OwnerReferences = []metav1.OwnerReference{ownedBy(s)}
	edits := KeepRecords(live)
	if len(edits) != 1 || len(edits[0].After.GetOwnerReferences()) > 0 || !ownPage(s, edits[0].After) {
		t.Errorf("the edits are %+v", edits)
	}
}
