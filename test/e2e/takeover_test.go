//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/adoption/adoptiontest"
	"github.com/warren-mq/warren/test/cluster"
)

// takeover is a RabbitmqCluster. Its clients use the default user and the previous labels throughout.
type takeover struct {
	*cluster.Rabbit
	t        *testing.T
	source   *unstructured.Unstructured
	image    string
	replicas int32
	// tls is spec.tls of the WorkloadCluster.
	tls *v1alpha1.TLSSpec
}

func (a *takeover) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

// start creates the RabbitmqCluster with additional fields of its spec.
func (a *takeover) start(fields string) *takeover {
	t, namespace, name := a.t, a.Namespace, a.Name
	a.source = &unstructured.Unstructured{}
	a.Selector, a.LoginSecret = map[string]string{"app.kubernetes.io/name": name}, name+"-default-user"
	definition := &unstructured.Unstructured{}
	a.must(definition.UnmarshalJSON([]byte(adoptiontest.Definition)))
	a.must(client.IgnoreAlreadyExists(k.Client.Create(t.Context(), definition)))
	a.must(k.Client.Get(t.Context(), client.ObjectKeyFromObject(definition), definition))
	a.must(a.source.UnmarshalJSON(fmt.Appendf(nil, `{"apiVersion": "rabbitmq.com/v1beta1", "kind": "RabbitmqCluster",
		"metadata": {"namespace": %q, "name": %q},
		"spec": {"replicas": %d, "image": %q, "persistence": {"storage": "1Gi"}, "delayStartSeconds": 0,
		%s, "resources": {"requests": {"cpu": "100m", "memory": "256Mi"}, "limits": {"cpu": "1", "memory": "1Gi"}}}}`,
		namespace, name, a.replicas, a.image, fields)))
	eventually(t, time.Minute, "the RabbitmqCluster is created", func(ctx context.Context) (string, error) {
		if err := k.Client.Create(ctx, a.source); err != nil {
			return err.Error(), nil
		}
		return "", nil
	})
	if definition.GetLabels()["stand-in"] != "" {
		for _, o := range adoptiontest.Of(a.source, a.image).Objects() {
			createAll(t, o)
		}
	}
	a.waitPrevious()
	return a
}

// waitPrevious waits until the RabbitmqCluster's own StatefulSet has ready pods of its template, and their nodes are one cluster.
func (a *takeover) waitPrevious() {
	a.t.Helper()
	eventually(a.t, patience, "the RabbitmqCluster runs", func(ctx context.Context) (string, error) {
		var set appsv1.StatefulSet
		err := k.Client.Get(ctx, client.ObjectKey{Namespace: a.Namespace, Name: a.Name + "-server"}, &set)
		if s := set.Status; !metav1.IsControlledBy(&set, a.source) || s.ReadyReplicas != a.replicas || s.UpdatedReplicas != a.replicas {
			return fmt.Sprintf("%+v", s), client.IgnoreNotFound(err)
		}
		if nodes, err := a.nodes(ctx); strings.Count(nodes, "true") != int(a.replicas) {
			return fmt.Sprint(nodes, err), nil
		}
		return "", nil
	})
}

func (a *takeover) nodes(ctx context.Context) (string, error) {
	var nodes []struct {
		Name    string
		Running bool
	}
	err := a.Call(ctx, "GET", "nodes?sort=name", nil, &nodes)
	return fmt.Sprint(nodes), err
}

// successor has the deletion policy Delete, which must not apply until the adoption is complete.
func (a *takeover) successor() *v1alpha1.WorkloadCluster {
	c := single(a.Namespace, a.Name, "")
	c.Spec.Adopt, c.Spec.Image, c.Spec.Replicas = &v1alpha1.AdoptSpec{From: v1alpha1.AdoptRabbitmqCluster}, a.image, &a.replicas
	c.Spec.TLS = a.tls
	c.Spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: a.LoginSecret}}
	return c
}
