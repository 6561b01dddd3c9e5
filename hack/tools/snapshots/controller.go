package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	snapshotclient "github.com/kubernetes-csi/external-snapshotter/client/v8/clientset/versioned"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

// controller does the work of the external provisioner and snapshotter. It polls, since a local cluster has few volumes.
type controller struct {
	pool
	core      kubernetes.Interface
	snapshots snapshotclient.Interface
}

func control(images pool, kubeconfig string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1
	c := controller{pool: images, core: kubernetes.NewForConfigOrDie(config), snapshots: snapshotclient.NewForConfigOrDie(config)}
	for ctx := context.Background(); ; time.Sleep(time.Second) {
		if err := errors.Join(c.volumes(ctx), c.contents(ctx)); err != nil {
			log.Print(err)
		}
	}
}

// volumes deletes the volumes that were released, and creates those that claims wait for.
func (c controller) volumes(ctx context.Context) error {
	volumes, err := c.core.CoreV1().PersistentVolumes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	claims, err := c.core.CoreV1().PersistentVolumeClaims("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	exists := map[string]bool{}
	for _, v := range volumes.Items {
		exists[v.Name] = true
		if v.Spec.CSI != nil && v.Spec.CSI.Driver == driver && v.Status.Phase == corev1.VolumeReleased &&
			v.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete {
			err = errors.Join(err, os.RemoveAll(c.image(v.Name)),
				c.core.CoreV1().PersistentVolumes().Delete(ctx, v.Name, metav1.DeleteOptions{}))
		}
	}
	for _, claim := range claims.Items {
		name := "pvc-" + string(claim.UID)
		if claim.Annotations["volume.kubernetes.io/storage-provisioner"] == driver && claim.Spec.VolumeName == "" && !exists[name] {
			err = errors.Join(err, c.provision(ctx, &claim, name))
		}
	}
	return err
}

func (c controller) provision(ctx context.Context, claim *corev1.PersistentVolumeClaim, name string) error {
	if err := c.fill(ctx, claim, c.image(name)); err != nil {
		return fmt.Errorf("claim %s/%s: %w", claim.Namespace, claim.Name, err)
	}
	_, err := c.core.CoreV1().PersistentVolumes().Create(ctx, &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{"pv.kubernetes.io/provisioned-by": driver}},
		Spec: corev1.PersistentVolumeSpec{
			AccessModes: claim.Spec.AccessModes, Capacity: claim.Spec.Resources.Requests, StorageClassName: *claim.Spec.StorageClassName,
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
			ClaimRef: &corev1.ObjectReference{
				Kind: "PersistentVolumeClaim", Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID,
			},
			PersistentVolumeSource: corev1.PersistentVolumeSource{
				CSI: &corev1.CSIPersistentVolumeSource{Driver: driver, VolumeHandle: name, FSType: "ext4"},
			},
		},
	}, metav1.CreateOptions{})
	return err
}

// fill creates the image of a claim: an empty file system, or a copy of its snapshot.
func (c controller) fill(ctx context.Context, claim *corev1.PersistentVolumeClaim, image string) error {
	if claim.Spec.DataSource == nil {
		kibibytes := strconv.FormatInt(claim.Spec.Resources.Requests.Storage().Value()>>10, 10) + "k"
		return run("mkfs.ext4", "-q", "-F", "-E", "lazy_itable_init=1,lazy_journal_init=1", image, kibibytes)
	}
	snapshot, err := c.snapshots.SnapshotV1().VolumeSnapshots(claim.Namespace).Get(ctx, claim.Spec.DataSource.Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if snapshot.Status == nil || snapshot.Status.BoundVolumeSnapshotContentName == nil {
		return errors.New("its snapshot is not bound")
	}
	bound := *snapshot.Status.BoundVolumeSnapshotContentName
	content, err := c.snapshots.SnapshotV1().VolumeSnapshotContents().Get(ctx, bound, metav1.GetOptions{})
	if err != nil {
		return err
	}
	return run("cp", "--reflink=always", c.image(handleOf(content)), image)
}

// handleOf names the image of a snapshot. One that was imported brings its own.
func handleOf(content *snapshotv1.VolumeSnapshotContent) string {
	return *cmp.Or(content.Spec.Source.SnapshotHandle, &content.Name)
}

// contents takes the snapshots that the snapshot controller asks for, and deletes those that it has released.
func (c controller) contents(ctx context.Context) error {
	api := c.snapshots.SnapshotV1().VolumeSnapshotContents()
	list, err := api.List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, content := range list.Items {
		var failure error
		switch {
		case content.Spec.Driver != driver:
		case content.DeletionTimestamp != nil:
			if content.Spec.DeletionPolicy == snapshotv1.VolumeSnapshotContentDelete {
				failure = os.RemoveAll(c.image(handleOf(&content)))
			}
			if content.Finalizers = nil; failure == nil {
				_, failure = api.Update(ctx, &content, metav1.UpdateOptions{})
			}
		case content.Status == nil || content.Status.Error != nil:
			if content.Status, failure = c.throttled(&content); failure == nil {
				_, failure = api.UpdateStatus(ctx, &content, metav1.UpdateOptions{})
			}
		}
		err = errors.Join(err, failure)
	}
	return err
}

// throttled is snapshot with the errors that the CSI sidecar records while it retries. A snapshot of a class with the name "throttled" is
// taken after throttledFor, and keeps the error until it is ready, ten seconds later.
func (c controller) throttled(content *snapshotv1.VolumeSnapshotContent) (*snapshotv1.VolumeSnapshotContentStatus, error) {
	const throttledFor = 130 * time.Second
	if class := content.Spec.VolumeSnapshotClassName; class == nil || *class != "throttled" {
		return c.snapshot(content)
	}
	status, err := cmp.Or(content.Status, &snapshotv1.VolumeSnapshotContentStatus{}), error(nil)
	age := time.Since(content.CreationTimestamp.Time)
	if age > throttledFor && status.CreationTime == nil {
		if status, err = c.snapshot(content); err != nil {
			return nil, err
		}
	}
	status.ReadyToUse, status.Error = new(true), nil
	if age < throttledFor+10*time.Second {
		status.ReadyToUse = new(false)
		status.Error = &snapshotv1.VolumeSnapshotError{Time: &content.CreationTimestamp, Message: new("the rate limit is exceeded")}
	}
	return status, nil
}

// snapshot copies the image as the loop device has written it, without freezing or flushing the file system in it.
func (c controller) snapshot(content *snapshotv1.VolumeSnapshotContent) (*snapshotv1.VolumeSnapshotContentStatus, error) {
	handle := handleOf(content)
	if volume := content.Spec.Source.VolumeHandle; volume != nil {
		if err := run("cp", "--reflink=always", c.image(*volume), c.image(handle)); err != nil {
			return nil, err
		}
	}
	file, err := os.Stat(c.image(handle))
	if err != nil {
		return nil, err
	}
	return &snapshotv1.VolumeSnapshotContentStatus{
		SnapshotHandle: &handle, CreationTime: new(file.ModTime().UnixNano()), RestoreSize: new(file.Size()), ReadyToUse: new(true),
	}, nil
}
