package clustersplit

import (
	"bytes"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// The Secret with the record of users and policies has this suffix and label, and holds the record under this key.
const (
	followedPage = "followed"
	followedKey  = "followed.json.gz"
)

// followedSecret has no owner, so that it serves a split that is applied again.
func followedSecret(s *v1alpha1.ClusterSplit, record []byte) *corev1.Secret {
	page := split.Page(s, followedPage, 0, followedKey, record)
	return &corev1.Secret{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: metav1.ObjectMeta{Namespace: page.Namespace, Name: page.Name, Labels: page.Labels},
		Data:       page.BinaryData,
	}
}

func holdsFollowed(secret *corev1.Secret) bool {
	return secret != nil && secret.Labels[v1alpha1.LabelPlan] == followedPage
}

func (r *Reconciler) findFollowed(ctx context.Context, s *v1alpha1.ClusterSplit) (*corev1.Secret, error) {
	return find[corev1.Secret](ctx, r.Reader, s, split.PageName(s.Name, followedPage, 0))
}

// recallFollowing reads the record from its Secret after a restart of the operator.
func (r *Reconciler) recallFollowing(ctx context.Context, s *v1alpha1.ClusterSplit) (*following, error) {
	if state := r.following.Get(s.UID); state != nil {
		return state, nil
	}
	live, err := r.findFollowed(ctx, s)
	if err != nil {
		return nil, err
	}

	state := &following{seldom: map[string]seldomRead{}}
	if holdsFollowed(live) {
		state.stored = live.Data[followedKey]
		state.encoded = state.stored
		state.record, err = follow.Decode(state.stored)
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot read the record of users and policies; equal copies are adopted again", "secret", live.Name)
	}

	r.following.Set(s.UID, state)
	return state, nil
}

// storeFollowing returns a write that succeeds if a restarted operator would know of every loss that this reading shows.
func (r *Reconciler) storeFollowing(w *relayWrites, followed followingDecision) *writes.Write {
	if !w.split.DeletionTimestamp.IsZero() {
		return w.Add(func(ctx context.Context) error { return r.releaseFollowing(ctx, w.split) })
	}

	store := func(ctx context.Context) error {
		if err := r.replaceFollowed(ctx, w.split, followed.state); err != nil {
			return fmt.Errorf("cannot record the users and policies: %w", err)
		}
		return nil
	}
	return w.add("recording users and policies", store).Needs(w.Known(followed.unknown))
}

func (r *Reconciler) replaceFollowed(ctx context.Context, s *v1alpha1.ClusterSplit, state *following) error {
	live, err := r.findFollowed(ctx, s)
	switch {
	case err != nil:
		return err
	case live != nil && !holdsFollowed(live):
		return fmt.Errorf("the Secret %s does not belong to this ClusterSplit: rename it", live.Name)
	case live != nil && bytes.Equal(state.encoded, state.stored):
		return nil
	}

	intent, err := object.Intent(followedSecret(s, state.encoded))
	if err != nil {
		return err
	}
	_, err = r.Writer.Objects(ctx, object.Plan{Apply: []map[string]any{intent}})
	if err == nil {
		state.stored = state.encoded
	}
	return err
}

// releaseFollowing deletes the record of a deleted split whose relays are removed.
func (r *Reconciler) releaseFollowing(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	if s.Annotations[v1alpha1.AnnotationRemoveRelays] != "true" {
		return nil
	}

	live, err := r.findFollowed(ctx, s)
	if err != nil || !holdsFollowed(live) {
		return err
	}
	return r.Writer.Delete(ctx, live)
}
