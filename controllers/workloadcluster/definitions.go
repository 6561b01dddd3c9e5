package workloadcluster

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/internal/importer"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// definitions imports spec.definitionsFrom.
func (r *Reconciler) definitions(ctx context.Context, s *state) error {
	s.Definitions = r.keepDefinitions(ctx, s)
	return nil
}

// keepDefinitions brings the broker to spec.definitionsFrom unless held; nil says that there is nothing to ask, or nobody.
func (r *Reconciler) keepDefinitions(ctx context.Context, s *state) *Definitions {
	c := s.Object
	if c.Spec.DefinitionsFrom == nil {
		return nil
	}
	source, err := DefinitionsSource(ctx, r.Reader, c)
	if err != nil {
		return &Definitions{Problem: &status.Problem{Reason: v1alpha1.ReasonUnknown, Message: err.Error()}}
	}
	if problem := missing("definitionsFrom", []desired.Source{source}); problem != nil {
		return &Definitions{Problem: problem}
	}
	document, err := observe.ParseDefinitions(ctx, source)
	if err != nil && ctx.Err() != nil {
		return &Definitions{Problem: &status.Problem{Reason: v1alpha1.ReasonUnknown, Message: "definitionsFrom: " + err.Error()}}
	}
	if err != nil {
		return &Definitions{Problem: &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: fmt.Sprintf("definitionsFrom: %s: %v", source, err)}}
	}
	if !s.Broker.Asked || s.Broker.Err != nil {
		return nil
	}
	i := importer.Importer{Reader: r.Reader, Cluster: c, Together: AllRun(c, s.Broker)}
	out, err := r.importInto(ctx, &i, s, document)
	if err != nil {
		out.Problem = &status.Problem{Reason: v1alpha1.ReasonUnreachable, Message: err.Error()}
	}
	out.Source, out.Missing, out.Fixed, out.Waits = source.String(), i.Missing, i.Fixed, i.Waits
	return out
}

// importInto sends what is missing or was changed, and then looks at what became of it.
func (r *Reconciler) importInto(ctx context.Context, i *importer.Importer, s *state, document definitions.Document) (*Definitions, error) {
	out := &Definitions{}
	var err error
	if i.API, err = r.Reader.Connect(ctx, i.Cluster); err != nil {
		return out, err
	}
	if i.Want, out.Adapted, err = importer.Importable(ctx, r.Reader, i.Cluster, s.Broker.Overview, document); err != nil {
		return out, err
	}
	out.Objects = i.Want.Len()
	put, err := i.Look(ctx, false)
	if err != nil || put.Put.Len() == 0 {
		return out, err
	}
	if s.holds.Spec {
		i.Waits = gate.OnHold(s.holds.Cause)
		return out, nil
	}
	if before := put.Fingerprint(); DefinitionsRest(i.Cluster, before, r.Now()) {
		out.Refused = before
		return out, nil
	}
	if put, err = i.Look(ctx, true); err != nil || put.Put.Len() == 0 { // what was seen may be a poll old
		return out, err
	}
	if err := i.Send(ctx, put.Put, r.Now); err != nil {
		return out, err
	}
	after, err := i.Look(ctx, true)
	if err == nil && after.Fingerprint() == put.Fingerprint() { // the broker takes nothing of it
		out.Refused, out.Sent = after.Fingerprint(), true
	}
	r.Events.Eventf(i.Cluster, nil, corev1.EventTypeNormal, "DefinitionsImported", "Import", "%s",
		reconciler.Note(fmt.Sprintf("imported %d objects into the broker, and %d are still not in effect; the first: %s", put.Put.Len(), after.Put.Len(), put.Why[0])))
	return out, err
}

// DefinitionsSource is what definitionsFrom names.
func DefinitionsSource(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (desired.Source, error) {
	return r.Source(ctx, c.Namespace, c.Spec.DefinitionsFrom.SecretRef, c.Spec.DefinitionsFrom.ConfigMapRef)
}
