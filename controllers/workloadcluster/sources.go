package workloadcluster

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// resolve answers what the spec and all that it takes from elsewhere mean, or why nothing may be applied. Of a paused cluster only the spec
// is looked at.
func (r *Reconciler) resolve(ctx context.Context, s *state, volumes desired.Volumes) (resolved desired.Resolved, problem *status.Problem, err error) {
	c := s.Object
	s.TLS, problem, err = r.planTLS(ctx, s) // first: it is renewed whatever else is wrong
	resolved, faults := desired.Resolve(c, r.ImageTemplate)
	faults = append(faults, desired.FamilyFaults(c, r.Manager, s.StatefulSet)...)
	if faults = slices.Concat(faults, desired.NetworkFaults(c, r.Manager), volumes.Faults); len(faults) > 0 {
		return resolved, &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: strings.Join(faults, "; ")}, nil
	}
	if problem != nil || err != nil || c.Spec.Paused {
		return resolved, problem, err
	}
	sources, err := Sources(ctx, r.Reader, c)
	if err != nil {
		return resolved, nil, err
	}
	if problem := cmp.Or(missing("configFrom", sources.Config), missing("envFrom", sources.Env), missing("advancedConfigFrom", sources.Advanced)); problem != nil {
		return resolved, problem, nil
	}
	resolved.Sourced, faults = sources.Read(c.Spec, resolved.Capabilities)
	faults = append(faults, desired.ExposureFaults(c.Spec, sources)...)
	if faults = append(faults, desired.LockoutFaults(c, resolved.Sourced)...); len(faults) > 0 {
		return resolved, &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: strings.Join(faults, "; ")}, nil
	}
	return resolved, nil, nil
}

// missing names the sources that do not exist.
func missing(field string, sources []desired.Source) *status.Problem {
	var names []string
	for _, source := range sources {
		if !source.Found {
			names = append(names, source.String())
		}
	}
	if len(names) == 0 {
		return nil
	}
	return &status.Problem{Reason: v1alpha1.ReasonSourceMissing, Message: field + ": " + strings.Join(names, " and ") + " does not exist in this " +
		"namespace: create it, or correct the reference. Running nodes keep their configuration"}
}

// Sources are what the configuration of the nodes is taken from, at most a poll old; one that does not exist is asked for each time.
func Sources(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (out desired.Sources, err error) {
	add := func(to *[]desired.Source, secret, config *v1alpha1.LocalReference) {
		if err != nil {
			return
		}
		var source desired.Source
		source, err = r.Source(ctx, c.Namespace, secret, config)
		*to = append(*to, source)
	}
	for _, from := range c.Spec.ConfigFrom {
		add(&out.Config, from.SecretRef, from.ConfigMapRef)
	}
	for _, from := range c.Spec.EnvFrom {
		add(&out.Env, from.SecretRef, from.ConfigMapRef)
	}
	if from := c.Spec.AdvancedConfigFrom; from != nil {
		add(&out.Advanced, from.SecretRef, from.ConfigMapRef)
	}
	return out, err
}

// ConfigSecret has the API server asked for the Secret with what the sources hold when the informers do not have it: one that is taken
// for absent would be made anew with another salt, and restart the nodes.
func ConfigSecret(ctx context.Context, r observe.Reader, s *state) error {
	c := s.Object
	key := object.Key{Kind: "Secret", Name: desired.ConfigSecretName(c.Name)}
	if !desired.ReadsSources(c, s.StatefulSet) || s.Live[key] != nil || s.Absent[key] {
		return nil
	}
	secret := &corev1.Secret{}
	found, err := r.Get(ctx, c.Namespace, key.Name, secret)
	if found {
		secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(key.Kind))
		s.Live[key] = secret
	}
	s.Absent[key] = err == nil && !found
	return err
}
