package backup

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/users"
)

// mostNamed is how many users and policies each list of the status names.
const mostNamed = 20

// revived are the users and policies of a backup whose objects have since been deleted, or have left the cluster.
type revived struct {
	remove            []desired.Removal
	removed, retained []string
	// results are those of the Jobs that have run.
	results string
}

// revived compares the owners in the backup with those that exist now.
func (f RestoreFacts) revived(p *v1alpha1.RestoreStatus) (out revived) {
	all, listed := f.Stored.owners(p)
	if !listed {
		return revived{retained: []string{"all users and policies, because the backup is gone or does not list their owners"}}
	}
	out.results = strings.Join(slices.Collect(maps.Values(f.JobResults)), " ")
	out.addUsers(all.Users, f.Tenants.Users, f.Cluster, f.Moves.Named)
	// Beside a copy of a backup, a QueuePolicy may be missing because it has not been applied yet. Its queues could lose messages
	// without the policy.
	out.addPolicies(all.Policies, f.Tenants.Policies, f.Cluster, metav1.GetControllerOf(f.Stored.Secret) == nil)
	return out
}

func (r *revived) add(name string, retained bool, removals ...desired.Removal) {
	if retained {
		r.retained = append(r.retained, name)
		return
	}
	if r.remove = append(r.remove, removals...); removals[0].KeptIn(r.results) {
		r.retained = append(r.retained, name+", because another policy could drop messages without it")
	} else {
		r.removed = append(r.removed, name)
	}
}

// addUsers retains the copy of a user if no split names the cluster, because its WorkloadUser then cannot find it again.
func (r *revived) addUsers(owned []ownedUser, live []v1alpha1.WorkloadUser, c *v1alpha1.WorkloadCluster, inSplit bool) {
	byKey := map[string]*v1alpha1.WorkloadUser{}
	for i := range live {
		byKey[keyOf(&live[i])] = &live[i]
	}
	for _, o := range owned {
		granted := c.GrantsUsers(o.namespace()) // a revoked grant overrides Retain
		if u := byKey[o.Object]; u != nil && u.Username() == o.Name {
			if u.DeletionTimestamp.IsZero() && (users.UserIsFor(u, c) || (o.Copied && granted && inSplit)) {
				continue
			}
			o.owner = ownerOf(u, u.Spec.DeletionPolicy == v1alpha1.RetainOnDelete || (o.Copied && u.DeletionTimestamp.IsZero()))
		}
		r.add(fmt.Sprintf("user %q of WorkloadUser %s", o.Name, o.Object), o.Retains && granted,
			desired.Removal{Kind: desired.RemoveUser, Name: o.Name, Within: o.Marker})
	}
}

func (r *revived) addPolicies(owned []ownedPolicy, live []v1alpha1.QueuePolicy, c *v1alpha1.WorkloadCluster, retainAll bool) {
	byName := map[[2]string][]*v1alpha1.QueuePolicy{}
	for i := range live {
		name := [2]string{live[i].Spec.VHost, live[i].BrokerPolicyName()}
		byName[name] = append(byName[name], &live[i])
	}
	for _, o := range owned {
		vhost, name := o.Owned.VHost, o.Owned.Name
		named := byName[[2]string{vhost, name}]
		if slices.ContainsFunc(named, func(p *v1alpha1.QueuePolicy) bool {
			return p.DeletionTimestamp.IsZero() && policy.IsFor(p, c) && o.passesTo(p, c)
		}) {
			continue
		}
		if i := slices.IndexFunc(named, func(p *v1alpha1.QueuePolicy) bool { return keyOf(p) == o.Object }); i >= 0 {
			o.owner = ownerOf(named[i], named[i].Spec.DeletionPolicy == v1alpha1.RetainOnDelete)
		}
		removals := []desired.Removal{{Kind: desired.RemovePolicy, Name: name, Within: vhost}}
		if o.Owned.Operator {
			removals = append(removals, desired.Removal{Kind: desired.RemoveOperatorPolicy, Name: name, Within: vhost})
		}
		r.add(fmt.Sprintf("policy %q in vhost %q of QueuePolicy %s", name, vhost, o.Object), o.Retains || retainAll, removals...)
	}
}

// bounded sorts a list for the status, and replaces its end with a count.
func bounded(names []string) []string {
	if slices.Sort(names); len(names) <= mostNamed {
		return names
	}
	return append(names[:mostNamed:mostNamed], fmt.Sprintf("%d more", len(names)-mostNamed))
}

// lastSteps runs the Jobs that have to succeed before clients may connect, one after the other, and then completes the restore.
func (f RestoreFacts) lastSteps(p *v1alpha1.RestoreStatus) (action *desired.Action, doing string) {
	c, revived := f.Cluster, f.revived(p)
	actions := append([]desired.Action{desired.Unlink(c)}, desired.RemoveRevived(c, revived.remove)...)
	switch next := slices.IndexFunc(actions, f.outstanding); {
	case next < 0:
		p.Phase, p.LinksHeld = v1alpha1.RestoreCompleted, p.LinksHeld || f.Moves.Named
		p.Removed, p.Retained = bounded(revived.removed), bounded(revived.retained)
		return nil, "opening the client Service"
	case !firstReady(c, f.Pods, int(p.Nodes)):
		return nil, "starting all nodes"
	case next == 0:
		return &actions[0], "removing the links of splits and migrations"
	default:
		return &actions[next], "removing the users and policies of deleted WorkloadUsers and QueuePolicies"
	}
}

// outstanding reports whether the Job of an action has yet to succeed. One whose result was lost with its pod runs again.
func (f RestoreFacts) outstanding(a desired.Action) bool {
	return !f.succeeded(a) || (a.Name == desired.ActionRemove && f.JobResults[desired.ActionName(f.Cluster.Name, a)] == "")
}
