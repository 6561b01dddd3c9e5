package clustersplit

import (
	"cmp"
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

func (r *Reconciler) alias(s *v1alpha1.ClusterSplit, hosts ...string) string {
	return execution.Alias(hosts, s.Namespace, cmp.Or(r.ClusterDomain, "cluster.local"))
}

func (r *Reconciler) point(ctx context.Context, s *v1alpha1.ClusterSplit, class string, live *corev1.Service, alias string) error {
	plan, err := execution.PlanService(s, class, live, alias)
	if err == nil {
		_, err = r.Writer.Objects(writelog.WithReason(ctx, "the applications of class "+class+" connect to "+alias), plan)
	}
	return err
}

// checkServices notes in the input why the Service of a class cannot be used.
func (r *Reconciler) checkServices(ctx context.Context, s *v1alpha1.ClusterSplit, approved *split.Plan, in *split.Input) error {
	for i, class := range s.Spec.Classes {
		if !class.Service {
			continue
		}
		live, err := find[corev1.Service](ctx, r.Reader, s, execution.ServiceName(s, class.Name))
		if err != nil {
			return err
		}
		if live != nil && !execution.OwnService(s, live) {
			in.Classes[i].ServiceFault = "Service " + live.Name + " exists and does not belong to this ClusterSplit"
			continue
		}
		home, err := r.firstHome(ctx, s, in.Layout, in.Classes[i])
		if err != nil {
			return err
		}
		target, certificate, err := certificateOf(ctx, r.Reader, s, class)
		if err != nil {
			return err
		}

		requiresTLS := target != nil && target.Spec.TLS != nil && target.Spec.TLS.Required
		if requiresTLS && staysOnTarget(s, approved, in.Classes[i]) {
			home.TLS = true // its applications use TLS now, whatever the source offers
		}
		in.Classes[i].ServiceFault = execution.ServiceFault(s, class.Name, home, target, certificate)
	}
	return nil
}

// firstHome is the cluster that shows how the applications of a class connect: the source, or else one of the present homes.
func (r *Reconciler) firstHome(ctx context.Context, s *v1alpha1.ClusterSplit, l *split.Layout, class split.Class) (routes.Where, error) {
	l = cmp.Or(l, &split.Layout{})
	source, others, err := Wheres(ctx, r.Reader, s, l.Approved)
	switch {
	case !l.NoSource:
		return source, err
	case l.Approved == nil:
		return others[class.Target], err
	}
	return others[l.HomeOf(cmp.Or(l.Approved.Relays.Class(class.Name), &l.Approved.Relays.Classes[0]))], err
}

// staysOnTarget reports whether a class has moved, and neither an edit nor a rollback moves it again.
func staysOnTarget(s *v1alpha1.ClusterSplit, approved *split.Plan, class split.Class) bool {
	if approved == nil || approved.Relays == nil {
		return false
	}

	planned := approved.Relays.Class(class.Name)
	keepsTarget := planned != nil && planned.Target == class.Target
	return keepsTarget && relay.Arrived(s, approved, class.Name)
}

// hasRelays reports whether a class has relays, or may have them.
func (st *state) hasRelays(class string) bool {
	return st.input.Relayed && (st.relays == nil || st.relays.Plan.Relays.Class(class) != nil)
}

// offerServices points the Services of new classes at the cluster that their queues are on, so that applications can use them before the
// approval. Once a class has relays, only its recorded home counts.
func (r *Reconciler) offerServices(ctx context.Context, st *state) error {
	s := st.Object
	for _, class := range st.input.Classes {
		if !class.Service || st.Plan.Relays == nil || st.hasRelays(class.Name) {
			continue
		}
		live, err := find[corev1.Service](ctx, r.Reader, s, execution.ServiceName(s, class.Name))
		if err != nil {
			return err
		}
		home, others, err := Wheres(ctx, r.Reader, s, st.Plan)
		if from := st.Plan.Relays.MoveOf(class.Name).From; from != relay.Source {
			home = others[from]
		}
		free := live == nil || (execution.OwnService(s, live) && (st.input.Relayed || live.Spec.ExternalName != r.alias(s, targetHost(class.Target))))
		if err == nil && free && home.Hosts != nil && execution.ServiceFault(s, class.Name, home, nil, nil) == "" {
			err = r.point(ctx, s, class.Name, live, r.alias(s, home.Hosts...))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// certificateOf returns the target of a class, if it is known, and the certificate that it serves.
func certificateOf(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass,
) (*v1alpha1.WorkloadCluster, []byte, error) {
	clusters, err := r.Clusters(ctx, nil)
	if err != nil {
		return nil, nil, err
	}
	c := target.Named(s.Namespace, split.RefOf(class), clusters).Cluster
	if c == nil && class.Target.Template != nil {
		c, _ = FromTemplate(r, s, class) // the plan reports an invalid one
	}
	if c == nil || c.Spec.TLS == nil {
		return c, nil, nil
	}
	var secret corev1.Secret
	_, err = r.Get(ctx, c.Namespace, c.Spec.TLS.SecretRef.Name, &secret)
	return c, secret.Data[corev1.TLSCertKey], err
}

func targetHost(key string) string {
	ref := split.RefOfKey(key)
	return desired.ClientHost(ref.Namespace, ref.Name)
}

// switchServices points the Service of each class at the cluster that its status announces, and returns where they lead. A class whose
// Service cannot be read has no entry. source is nil if its address is not known.
func (r *Reconciler) switchServices(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, source []string,
) (leads map[string]v1alpha1.SplitHome, failures error) {
	leads = map[string]v1alpha1.SplitHome{}
	for _, class := range plan.Relays.Classes {
		if !class.Service {
			continue
		}
		live, err := find[corev1.Service](ctx, r.Reader, s, execution.ServiceName(s, class.Name))
		if err != nil {
			failures = errors.Join(failures, err)
			continue
		}
		aliases := map[v1alpha1.SplitHome]string{v1alpha1.HomeTarget: r.alias(s, targetHost(class.Target))}
		move := plan.Relays.MoveOf(class.Name)
		if move.From != relay.Source {
			aliases[move.Home()] = r.alias(s, targetHost(move.From))
		} else if source != nil {
			aliases[move.Home()] = r.alias(s, source...)
		}
		leads[class.Name] = move.Home()
		if live != nil && live.Spec.ExternalName == aliases[v1alpha1.HomeTarget] && move.From != class.Target {
			leads[class.Name] = v1alpha1.HomeTarget
		}
		if is := relay.Recorded(s, class.Name); is != nil && aliases[relay.Announced(*is)] != "" {
			if err = r.point(ctx, s, class.Name, live, aliases[relay.Announced(*is)]); err == nil {
				leads[class.Name] = relay.Announced(*is)
			}
		}
		failures = errors.Join(failures, err)
	}
	return leads, failures
}
