package workloaduser

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/users"
)

// publish chooses the password and writes the Secrets. It runs before the brokers are written, so that they never get a password
// that is stored nowhere. Each write is guarded by the version that was read.
func (p *pass) publish(ctx context.Context, visits []*visit) (*status.Problem, error) {
	u := p.object
	var endpoints []users.Endpoint
	for _, v := range visits {
		if v.admin != nil {
			endpoints = append(endpoints, users.Endpoint{Cluster: v.target.Cluster, Admin: v.admin})
		}
	}
	endpoints, err := p.withEntries(ctx, endpoints)
	if err != nil {
		return nil, err
	}
	live, err := p.liveSecrets(ctx, users.SecretNames(u, endpoints))
	if err != nil {
		return nil, err
	}
	if problem, err := p.choosePassword(ctx, live[users.BindingName(u)]); problem != nil || err != nil {
		return problem, err
	}
	plan, problem := users.PlanSecrets(u, p.password, endpoints, live)
	if problem != nil || u.Spec.Paused {
		return problem, nil
	}
	p.secretsChanged = len(plan.Writes) > 0
	return nil, p.writeSecrets(ctx, plan)
}

// withEntries marks the endpoints of the Secrets that follow a split.
func (p *pass) withEntries(ctx context.Context, endpoints []users.Endpoint) ([]users.Endpoint, error) {
	splits, err := p.splits(ctx)
	if err != nil {
		return nil, err
	}

	endpoints = users.WithBindingEntry(p.object, endpoints, splits)
	if !p.object.Spec.TopologyOperatorSecret {
		return endpoints, nil
	}
	live, err := p.liveSecrets(ctx, nil)
	return users.WithTopologyEntry(p.object, endpoints, splits, live[users.TopologyName(p.object)]), err
}

func (p *pass) choosePassword(ctx context.Context, binding *corev1.Secret) (problem *status.Problem, err error) {
	var source *corev1.Secret
	switch spec := p.object.Spec.Password; {
	case spec.None:
	case spec.HashSecretRef != nil:
		if source, err = p.readSecret(ctx, spec.HashSecretRef.Name); err == nil {
			p.hash, problem = users.HashFrom(*spec.HashSecretRef, source)
		}
	case spec.SecretRef != nil:
		if source, err = p.readSecret(ctx, spec.SecretRef.Name); err == nil {
			p.password, problem = users.PasswordFrom(*spec.SecretRef, source)
		}
	default:
		p.password = users.Generated(p.object, binding, rand.Text())
	}
	return problem, err
}

// writeSecrets stops at a failure only if the password is not stored.
func (p *pass) writeSecrets(ctx context.Context, plan users.SecretPlan) (failure error) {
	ctx = writelog.WithReason(ctx, "the WorkloadUser's login or its clusters changed")
	binding := users.BindingName(p.object)
	for _, write := range plan.Writes {
		var err error
		if write.Before == nil {
			err = p.Writer.Create(ctx, write.After)
		} else {
			err = p.Writer.Edits(ctx, []object.Edit{write})
		}
		if err != nil && write.After.GetName() == binding {
			return err
		}
		failure = cmp.Or(failure, err)
	}
	p.stored, p.binding = true, &v1alpha1.LocalSecretReference{Name: binding}
	return cmp.Or(failure, p.Writer.Delete(ctx, plan.Delete...))
}

// liveSecrets are the object's Secrets in the informer. The API server is asked for the named ones that it lacks.
func (p *pass) liveSecrets(ctx context.Context, names []string) (map[string]*corev1.Secret, error) {
	var list corev1.SecretList
	if err := p.Reader.Cached.List(ctx, &list, client.InNamespace(p.object.Namespace), client.MatchingFields{indexOwner: p.object.Name}); err != nil {
		return nil, fmt.Errorf("list Secrets: %w", err)
	}
	live := map[string]*corev1.Secret{}
	for i := range list.Items {
		live[list.Items[i].Name] = &list.Items[i]
	}
	for _, name := range names {
		if live[name] != nil {
			continue
		}
		secret, err := p.readSecret(ctx, name)
		if err != nil {
			return nil, err
		}
		if secret != nil {
			live[name] = secret
		}
	}
	return live, nil
}

// readSecret asks the API server, and returns nil if the Secret does not exist.
func (p *pass) readSecret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	if found, err := p.Reader.Get(ctx, p.object.Namespace, name, secret); !found {
		return nil, err
	}
	return secret, nil
}
