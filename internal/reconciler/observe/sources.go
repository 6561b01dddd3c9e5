package observe

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// Source is the Secret or the ConfigMap that one of the references names. The informers have none that Warren did not make.
func (r Reader) Source(ctx context.Context, namespace string, secret, config *v1alpha1.LocalReference) (desired.Source, error) {
	out, s := desired.Source{}, r.Snapshots
	switch {
	case secret != nil:
		out.Secret, out.Name = true, secret.Name
	case config != nil:
		out.Name = config.Name
	}
	found := func(s desired.Source) bool { return s.Found }
	out, _, err := cellOf(s, s.sources, namespace+"/"+out.String()).Get(ctx, s, s.now().Add(-s.poll), found, func(ctx context.Context) (desired.Source, error) {
		return r.readSource(ctx, namespace, out)
	})
	return out, err
}

func (r Reader) readSource(ctx context.Context, namespace string, out desired.Source) (desired.Source, error) {
	out.Data = map[string]string{}
	var err error
	if out.Secret {
		var object corev1.Secret
		out.Found, err = r.Get(ctx, namespace, out.Name, &object)
		for key, value := range object.Data {
			out.Data[key] = string(value)
		}
		return out, err
	}
	var object corev1.ConfigMap
	out.Found, err = r.Get(ctx, namespace, out.Name, &object)
	for key, value := range object.Data {
		out.Data[key] = value
	}
	for key, value := range object.BinaryData {
		out.Data[key] = string(value)
	}
	return out, err
}
