package split

import (
	"bytes"
	"compress/gzip"
	"io"
	"math/rand/v2"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// A plan that is too large for one ConfigMap is in several, which one after another are one file.
func TestPack(t *testing.T) {
	text := make([]byte, 300_000)
	random := rand.New(rand.NewPCG(3, 4))
	for i := range text {
		text[i] = "0123456789abcdef"[random.IntN(16)]
	}
	const most = 50_000
	parts := pack(text, most)
	for _, part := range parts {
		if len(part) > most {
			t.Errorf("a part has %d bytes", len(part))
		}
	}
	r, err := gzip.NewReader(bytes.NewReader(bytes.Join(parts, nil)))
	if err != nil {
		t.Fatal(err)
	}
	if back, err := io.ReadAll(r); err != nil || !bytes.Equal(back, text) || len(parts) < 3 {
		t.Errorf("%d parts give %d bytes back, of %d: %v", len(parts), len(back), len(text), err)
	}
}

// What was kept of an approved plan is read back.
func TestUnpack(t *testing.T) {
	pages, err := Pages(&v1alpha1.ClusterSplit{}, Approved, &Plan{Hash: "h", Queues: []Queue{{Name: "q", Arguments: map[string]any{"x-max-length": int64(5)}}}})
	if err != nil {
		t.Fatal(err)
	}
	packed := pages[0].(*corev1.ConfigMap).BinaryData[KeyPlan]
	back, err := Unpack([][]byte{packed[:10], packed[10:]})
	if err != nil || back.Hash != "h" || back.Queues[0].Name != "q" {
		t.Errorf("got %+v, %v", back, err)
	}
	if _, err := Unpack([][]byte{packed[:10]}); err == nil {
		t.Error("a part of it is taken for the whole")
	}
}

func TestReplacePages(t *testing.T) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "s", UID: "u"}}
	pages, err := Pages(s, Current, &Plan{Revision: "one"})
	if err != nil || len(pages) != 1 {
		t.Fatalf("%v %v", pages, err)
	}
	live := map[object.Key]object.Object{}
	plan, err := Replace(s, pages, live)
	if err != nil || len(plan.Apply) != 1 || Settled(s, live, "one") {
		t.Errorf("first: %+v %v", plan, err)
	}
	second := pages[0].DeepCopyObject().(object.Object)
	second.SetName(PageName("s", Current, 1))
	live[object.KeyOf(pages[0])], live[object.KeyOf(second)] = pages[0], second
	s.Status.Plan = &v1alpha1.SplitPlan{ConfigMaps: []string{"s-plan", "s-plan-2"}}
	if !Settled(s, live, "one") || Settled(s, live, "two") {
		t.Error("two pages of revision one are settled, and no others")
	}
	if plan, err = Replace(s, pages, live); err != nil || len(plan.Apply) != 1 || len(plan.Delete) != 1 || plan.Delete[0].GetName() != "s-plan-2" {
		t.Errorf("a page that is not needed any more goes: %+v %v", plan, err)
	}
	pages[0].SetOwnerReferences(nil)
	if plan, err = Replace(s, pages, live); err != nil || len(plan.Taken) > 0 || len(plan.Apply) != 1 {
		t.Errorf("a restored page is not adopted: %+v %v", plan, err)
	}
	pages[0].SetOwnerReferences([]metav1.OwnerReference{{Kind: "Other", Name: "other", UID: "other", Controller: new(true)}})
	if plan, err = Replace(s, pages, live); err != nil || len(plan.Taken) != 1 || len(plan.Apply) > 0 {
		t.Errorf("a page with another controller: %+v %v", plan, err)
	}
	pages[0].SetOwnerReferences(nil)
	pages[0].SetLabels(nil)
	if plan, err = Replace(s, pages, live); err != nil || len(plan.Taken) != 1 || len(plan.Apply) > 0 {
		t.Errorf("somebody else's ConfigMap: %+v %v", plan, err)
	}
}
