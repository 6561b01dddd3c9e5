package observe

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/object"
)

// Sources are what the configuration of the nodes is taken from, at most a poll old; one that does not exist is asked for each time.
func (r Reader) Sources(ctx context.Context, c *v1alpha1.WorkloadCluster) (out desired.Sources, err error) {
	add := func(to *[]desired.Source, secret, config *v1alpha1.LocalReference) {
		if err != nil {
			return
		}
		var source desired.Source
		source, err = r.named(ctx, c.Namespace, secret, config)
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

// source is the Secret or the ConfigMap that one of the references names. The informers have none that Warren did not make.
func (r Reader) named(ctx context.Context, namespace string, secret, config *v1alpha1.LocalReference) (desired.Source, error) {
	out, s := desired.Source{}, r.Snapshots
	switch {
	case secret != nil:
		out.Secret, out.Name = true, secret.Name
	case config != nil:
		out.Name = config.Name
	}
	found := func(s desired.Source) bool { return s.Found }
	out, _, err := cellOf(s, s.sources, namespace+"/"+out.String()).get(ctx, s, s.now().Add(-s.poll), found, func(ctx context.Context) (desired.Source, error) {
		return r.readSource(ctx, namespace, out)
	})
	return out, err
}

func (r Reader) readSource(ctx context.Context, namespace string, out desired.Source) (desired.Source, error) {
	out.Data = map[string]string{}
	var err error
	if out.Secret {
		var object corev1.Secret
		out.Found, err = r.direct(ctx, namespace, out.Name, &object)
		for key, value := range object.Data {
			out.Data[key] = string(value)
		}
		return out, err
	}
	var object corev1.ConfigMap
	out.Found, err = r.direct(ctx, namespace, out.Name, &object)
	for key, value := range object.Data {
		out.Data[key] = value
	}
	for key, value := range object.BinaryData {
		out.Data[key] = string(value)
	}
	return out, err
}

// ConfigSecret has the API server asked for the Secret with what the sources hold when the informers do not have it: one that is taken
// for absent would be made anew with another salt, and restart the nodes.
func (r Reader) ConfigSecret(ctx context.Context, c *v1alpha1.WorkloadCluster, seen Cluster) error {
	key := object.Key{Kind: "Secret", Name: desired.ConfigSecretName(c.Name)}
	if !desired.ReadsSources(c, seen.StatefulSet) || seen.Live[key] != nil || seen.Absent[key] {
		return nil
	}
	secret := &corev1.Secret{}
	found, err := r.direct(ctx, c.Namespace, key.Name, secret)
	if found {
		secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(key.Kind))
		seen.Live[key] = secret
	}
	seen.Absent[key] = err == nil && !found
	return err
}
