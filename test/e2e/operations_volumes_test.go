//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// expandVolumes has Warren recreate the StatefulSet of a target around its pods.
func (d *dayTwo) expandVolumes(t *testing.T) {
	before := brokerPods(t, d.orders)
	target := &line{namespace: dayTwoNamespace, cluster: d.orders.Name}

	kubectlIn(t, dayTwoNamespace, "patch", "storageclass/block", "-p", `{"allowVolumeExpansion": true}`)
	d.apply(t, "WorkloadCluster/orders", `storage: {size: 2Gi, className: block, deletionPolicy: Delete}`)

	eventually(t, rollsWithin, "the StatefulSet is recreated", func(ctx context.Context) (string, error) {
		set, err := statefulSet(ctx, target)
		if err != nil {
			return "", err
		}
		if size := set.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage().String(); size != "2Gi" {
			return "it requests " + size, playResizer(ctx, target)
		}
		return "", playResizer(ctx, target)
	})

	waitSays(t, d.orders, v1alpha1.ConditionVolumesReady, "True")
	awaitNodes(t, d.orders)
	wantSamePods(t, before, d.orders)
}

// replaceVolume follows the manual for the node that has the only copy of a relay with counted traffic. The publishers do not pause.
func (d *dayTwo) replaceVolume(t *testing.T) {
	pod := d.classicRelayPods(t)["mail.work"]

	kubectlIn(t, dayTwoNamespace, "delete", "pvc/data-"+pod, "--wait=false")
	defer func() {
		loseDisk(t, dayTwoNamespace, pod)
		awaitNodes(t, d.orders)
	}()

	awaitProgress(t, "the node's relays are empty", func(ctx context.Context) (string, error) {
		split, err := d.split(ctx)
		if is := condition(split, split.Status.Conditions, v1alpha1.ConditionRelaysHealthy); !mentions(is, "you can delete its pod") {
			return is, err
		}
		return "", err
	})
}

// loseVolume deletes the claim and the pod of that node together.
func (d *dayTwo) loseVolume(t *testing.T) {
	pod := d.classicRelayPods(t)["mail.work"]

	d.whileDrained(t, func() { loseDisk(t, dayTwoNamespace, pod) })
	awaitNodes(t, d.orders)
}

func (d *dayTwo) loseAllData(t *testing.T) {
	d.whileDrained(t, func() { loseDisk(t, dayTwoNamespace, "mail-0") })
	awaitNodes(t, d.mail)
}

// backUpAndRestore follows the manual's steps for a target from a template. A queue that is newer than the backup has to survive.
func (d *dayTwo) backUpAndRestore(t *testing.T) {
	d.apply(t, "WorkloadBackup/nightly", `clusterRef: {name: mail}`)
	awaitProgress(t, "the backup is Ready", notReady("WorkloadBackup"))

	d.addQueue(t, &watchedQueue{name: "orders.newer", class: "orders", arguments: amqp.Table{amqp.QueueTypeArg: amqp.QueueTypeQuorum}})
	d.awaitSpread(t)

	d.layout.Paused = true
	d.applyLayout(t)
	d.awaitObserved(t)

	exported, err := d.mail.Object(t.Context())
	succeed(t, err)
	d.whileDrained(t, func() {
		pruneInForeground(t, "WorkloadCluster/mail")
		awaitNoPods(t, d.mail)
	})

	restored := &v1alpha1.WorkloadCluster{Spec: exported.Spec}
	restored.ObjectMeta = metav1.ObjectMeta{
		Namespace:   exported.Namespace,
		Name:        exported.Name,
		Labels:      exported.Labels,
		Annotations: exported.Annotations,
	}
	restored.Spec.Storage.RestoreFrom = &v1alpha1.RestoreSource{Name: "nightly"}
	createAll(t, restored)

	d.layout.Paused = false
	d.applyLayout(t)
	waitSays(t, d.mail, v1alpha1.ConditionRestored, "True "+v1alpha1.ReasonLinksHeld)
	eventually(t, spreadsWithin, "the split reports the held links", d.splitCondition(v1alpha1.ConditionReady, "False"))

	kubectlIn(t, dayTwoNamespace, "annotate", "wlc/mail", "--overwrite", "rabbitmq.warren.dev/resume-links="+string(restored.UID))
	awaitNodes(t, d.mail)
	patch(t, dayTwoNamespace, d.mail.Name, `{"storage": {"restoreFrom": null}}`)
}
