package split

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// KeyPlan of the ConfigMaps with a plan.
const KeyPlan = "plan.json.gz"

// mostBytes of one ConfigMap: the API server takes 1 MiB in all.
const mostBytes = 900 << 10

// planLimits bound what the ConfigMaps of a plan unpack to: any user of the namespace may edit them.
var planLimits = broker.JSONLimits{Bytes: 128 << 20, Elements: 800_000}

// Which plan ConfigMaps hold, as the value of their label.
const (
	Current  = "current"
	Approved = "approved"
)

// Copies labels the ConfigMap in which the relays of a split record their copies, under KeyCopies.
const (
	Copies    = "copies"
	KeyCopies = "copies.json.gz"
)

// PageName is the ConfigMap with the page number i of a plan, from 0.
func PageName(split, which string, i int) string {
	name := split + "-plan"
	if which != Current {
		name = split + "-" + which
	}
	if i == 0 {
		return name
	}
	return fmt.Sprintf("%s-%d", name, i+1)
}

// Pages are the ConfigMaps that hold a plan. One after another they are one file of gzip.
func Pages(s *v1alpha1.ClusterSplit, which string, p *Plan) ([]object.Object, error) {
	text, err := json.Marshal(p)
	if err != nil {
		return nil, err
	}
	if _, err := planLimits.Check(bytes.NewReader(text)); err != nil {
		return nil, fmt.Errorf("the plan is %w: split fewer vhosts at a time", err)
	}
	parts := pack(text, mostBytes)
	var out []object.Object
	for i, part := range parts {
		page := Page(s, which, i, KeyPlan, part)
		page.Annotations = map[string]string{v1alpha1.AnnotationPlanRevision: p.Revision}
		if which == Approved && p.Relays != nil {
			release(page)
		}
		out = append(out, page)
	}
	return out, nil
}

// Page is a ConfigMap of a split that holds one file.
func Page(s *v1alpha1.ClusterSplit, which string, i int, key string, data []byte) *corev1.ConfigMap {
	name := object.LabelValue(s.Name)
	page := &corev1.ConfigMap{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: s.Namespace, Name: PageName(s.Name, which, i),
			Labels: map[string]string{"app.kubernetes.io/name": "warren-split", "app.kubernetes.io/instance": name,
				object.LabelManagedBy: object.ManagedBy, v1alpha1.LabelSplit: name, v1alpha1.LabelPlan: which},
			OwnerReferences: []metav1.OwnerReference{ownedBy(s)},
		},
		BinaryData: map[string][]byte{key: data},
	}
	if isPlan := which == Current || which == Approved; !isPlan {
		release(page)
	}
	return page
}

// Unpack a plan from its pages, in their order.
func Unpack(pages [][]byte) (*Plan, error) {
	text, err := definitions.Gunzip(slices.Concat(pages...), planLimits)
	if err != nil {
		return nil, err
	}
	// This decoder gives whole numbers as int64, as in a plan that was just made.
	var out Plan
	return &out, utiljson.Unmarshal(text, &out)
}

// As is the plan that goes on under the hash by which it was approved.
func (p *Plan) As(hash string) {
	p.Hash = hash
	p.Revision = revisionOf(p)
}

// pack a text into as many parts as it needs. Members of gzip that follow one another are read as one.
func pack(text []byte, most int) [][]byte {
	out := textfile.Gzip(text)
	if len(out) <= most || len(text) < 2 {
		return [][]byte{out}
	}
	return append(pack(text[:len(text)/2], most), pack(text[len(text)/2:], most)...)
}

// Settled tells whether the ConfigMaps that the status names are there, with this revision, and no others.
func Settled(s *v1alpha1.ClusterSplit, live map[object.Key]object.Object, revision string) bool {
	if s.Status.Plan == nil || len(live) != len(s.Status.Plan.ConfigMaps) {
		return false
	}
	for _, name := range s.Status.Plan.ConfigMaps {
		page := live[object.Key{Kind: "ConfigMap", Name: name}]
		if page == nil || !metav1.IsControlledBy(page, s) || page.GetAnnotations()[v1alpha1.AnnotationPlanRevision] != revision {
			return false
		}
	}
	return true
}

// ownPage reports whether a page belongs to the split. A restore from a backup may drop owner references.
func ownPage(s *v1alpha1.ClusterSplit, page object.Object) bool {
	labels := page.GetLabels()
	restored := metav1.GetControllerOf(page) == nil && labels[v1alpha1.LabelSplit] == object.LabelValue(s.Name) &&
		labels[v1alpha1.LabelPlan] != ""
	return restored || metav1.IsControlledBy(page, s)
}

// Replace says how the pages that are there become those that are wanted. A ConfigMap of such a name that somebody else made is left
// alone, and then nothing is written.
func Replace(s *v1alpha1.ClusterSplit, wanted []object.Object, live map[object.Key]object.Object) (object.Plan, error) {
	var out object.Plan
	keep := map[object.Key]bool{}
	for _, obj := range wanted {
		key := object.KeyOf(obj)
		keep[key] = true
		if there := live[key]; there != nil && !ownPage(s, there) {
			out.Taken = append(out.Taken, fmt.Sprintf("%s %s exists and does not belong to this ClusterSplit", key.Kind, key.Name))
		}
		intent, err := object.Intent(obj)
		if err != nil {
			return object.Plan{}, err
		}
		out.Apply = append(out.Apply, intent)
	}
	for key, obj := range live {
		if !keep[key] && ownPage(s, obj) {
			out.Delete = append(out.Delete, obj)
		}
	}
	if len(out.Taken) > 0 {
		return object.Plan{Taken: out.Taken}, nil
	}
	return out, nil
}

// revisionOf a plan covers its hash, the queues that were added under that hash, and its blockers.
func revisionOf(plan *Plan) string {
	sum := sha256.New()
	fmt.Fprintln(sum, plan.Hash)
	for _, f := range plan.Findings {
		if f.Weight == Blocks {
			fmt.Fprintln(sum, f.Code)
		}
	}
	for i := range plan.Queues {
		if q := &plan.Queues[i]; q.Fate == Blocked || q.Added {
			fmt.Fprintf(sum, "%q %q", q.VHost, q.Name)
			for _, r := range q.Reasons {
				fmt.Fprint(sum, " ", r.Code)
			}
			fmt.Fprintln(sum)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:4])
}
