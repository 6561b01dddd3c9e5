// Package users decides for WorkloadUsers: who owns a broker's user, what to write to it, and which Secrets to publish. It is pure.
package users

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/limits"
)

// Input is a WorkloadUser on one cluster.
type Input struct {
	Object  *v1alpha1.WorkloadUser
	Cluster *v1alpha1.WorkloadCluster
	// Administrators are the users as which the operator logs in, or is about to.
	Administrators []string
	// Rivals are the other WorkloadUsers with the same username, on any cluster.
	Rivals []*v1alpha1.WorkloadUser
	// Password that the user is to have, or else its Hash. Both are empty with password.none.
	Password, Hash string
	// Have is the broker's user, or nil, and VHosts are the broker's vhosts.
	Have   *broker.Login
	VHosts []string
}

// Plan holds the writes that give a broker the user as specified.
type Plan struct {
	User    broker.User
	Actions []broker.LoginAction
	// RejectedTag is why User lacks a tag of the spec, or nil.
	RejectedTag *status.Problem
	// MissingVHosts do not exist and are not to be created. The rest of the spec does not wait for them.
	MissingVHosts []string
	// MissingExchanges are the topic permissions that the broker rejected for that reason.
	MissingExchanges []broker.TopicPermission
	// LockedOut: the broker limits the user to 0 connections, and keeps that limit.
	LockedOut bool
}

// PlanOf compares the spec with the broker. Restrictions are written before grants, so a plan that stops at any write has granted
// nothing beyond the previous and the new spec.
func PlanOf(in Input) Plan {
	u := in.Object
	tags, rejected := in.tags()
	user := broker.User{Name: u.Username(), Password: in.Password, Hash: in.Hash, Tags: append(tags, Marker(u))}
	plan := Plan{User: user, RejectedTag: rejected}
	var have broker.Login
	if in.Have != nil {
		have = *in.Have
	}
	var want broker.Login
	var create []broker.LoginAction
	for _, v := range in.specified() {
		permission := broker.Permission{VHost: v.Name, Configure: v.Permissions.Configure, Write: v.Permissions.Write, Read: v.Permissions.Read}
		if !slices.Contains(in.VHosts, v.Name) {
			if !v.Create {
				plan.MissingVHosts = append(plan.MissingVHosts, v.Name)
				continue
			}
			create = append(create, broker.LoginAction{Verb: broker.CreateVHost, Permission: permission, Why: fmt.Sprintf("vhost %q is missing", v.Name)})
		}
		want.Permissions = append(want.Permissions, permission)
		for _, t := range v.TopicPermissions {
			want.TopicPermissions = append(want.TopicPermissions, broker.TopicPermission{VHost: v.Name, Exchange: t.Exchange, Write: t.Write, Read: t.Read})
		}
	}
	want.Permissions = append(want.Permissions, in.otherVHosts()...)
	connections, limited := have.Limits[broker.MaxConnections]
	plan.LockedOut = limited && connections == 0
	grant, revoke := permissions(want.Permissions, have.Permissions)
	restrict, release := topicPermissions(want.TopicPermissions, have.TopicPermissions)
	for i, a := range restrict {
		restrict[i].CreateExchange = createsExchange(u, a.Topic)
		restrict[i].Revokes = topicRevokes(a.Topic, have)
	}
	plan.Actions = slices.Concat(revoke, in.account(plan.User), limitActions(in, have.Limits, plan.LockedOut), create, restrict, grant, release)
	return plan
}

// otherVHosts are the permissions of allVHosts.
func (in Input) otherVHosts() (out []broker.Permission) {
	spec := in.Object.Spec
	if spec.AllVHosts == nil {
		return nil
	}
	p := spec.AllVHosts.Permissions
	for _, name := range in.VHosts {
		if !slices.ContainsFunc(spec.VHosts, func(v v1alpha1.UserVHost) bool { return v.Name == name }) {
			out = append(out, broker.Permission{VHost: name, Configure: p.Configure, Write: p.Write, Read: p.Read})
		}
	}
	return out
}

// OnlyNewVHosts reports whether the actions do nothing but extend allVHosts to vhosts in which the user has no permissions yet.
func (in Input) OnlyNewVHosts(actions []broker.LoginAction) bool {
	return in.Object.Spec.AllVHosts != nil && in.Have != nil && !slices.ContainsFunc(actions, func(a broker.LoginAction) bool {
		return a.Verb != broker.PutPermission ||
			slices.ContainsFunc(in.Have.Permissions, func(p broker.Permission) bool { return p.VHost == a.Permission.VHost })
	})
}

func createsExchange(u *v1alpha1.WorkloadUser, p broker.TopicPermission) bool {
	return slices.ContainsFunc(u.Spec.VHosts, func(v v1alpha1.UserVHost) bool {
		return v.Name == p.VHost && slices.ContainsFunc(v.TopicPermissions, func(t v1alpha1.UserTopicPermission) bool {
			return t.Exchange == p.Exchange && t.CreateExchange
		})
	})
}

// Withholds reports whether an action has to wait, because it would grant access to a vhost in which a topic permission is missing.
// The previous topic permissions stay as long as the previous permissions do.
func (p Plan) Withholds(a broker.LoginAction) bool {
	return slices.ContainsFunc(p.MissingExchanges, func(missing broker.TopicPermission) bool {
		return a.Verb == broker.PutPermission && a.Permission.VHost == missing.VHost ||
			a.Verb == broker.DeleteTopicPermission && a.Topic.VHost == missing.VHost
	})
}

// Differences describes the first few actions.
func (p Plan) Differences() string {
	const most = 5
	var words []string
	for _, a := range p.Actions[:min(len(p.Actions), most)] {
		words = append(words, a.Why)
	}
	if more := len(p.Actions) - most; more > 0 {
		words = append(words, fmt.Sprintf("%d more differences", more))
	}
	return strings.Join(words, "; ")
}

// KnowsPassword reports whether the operator has the user's password, as opposed to its hash or none.
func KnowsPassword(u *v1alpha1.WorkloadUser) bool {
	return u.Spec.Password.HashSecretRef == nil && !u.Spec.Password.None
}

// samePassword compares the spec with the broker's user, which must exist.
func (in Input) samePassword() bool {
	if KnowsPassword(in.Object) {
		return definitions.IsHashOf(in.Password, in.Have.Hash)
	}
	return in.Hash == in.Have.Hash && (in.Hash == "" || in.Have.Hashing == "" || in.Have.Hashing == broker.HashingOf(in.Hash))
}

func (in Input) account(want broker.User) []broker.LoginAction {
	put := broker.LoginAction{Verb: broker.PutUser}
	if !KnowsPassword(in.Object) {
		put.Verb = broker.PutUserHash
	}
	switch {
	case in.Have == nil:
		put.Why = "the user is missing"
	case !in.samePassword():
		put.Why = "the password differs"
	case !slices.Equal(slices.Sorted(slices.Values(want.Tags)), slices.Sorted(slices.Values(in.Have.Tags))):
		put.Why = "the tags differ"
	default:
		return nil
	}
	if in.Have != nil && losesTag(want.Tags, in.Have.Tags) {
		put.Revokes = broker.EveryVHost
	}
	return []broker.LoginAction{put}
}

func permissions(want, have []broker.Permission) (put, remove []broker.LoginAction) {
	unwanted := map[string]broker.Permission{}
	for _, p := range have {
		unwanted[p.VHost] = p
	}
	for _, p := range want {
		was, exists := unwanted[p.VHost]
		p.Write = definitions.WithoutInletGrants(p.Write) // a spec that was converted from an export can have them
		grants := keptInletGrants(p.Write, was.Write)
		was.Write = definitions.WithoutInletGrants(was.Write)
		if delete(unwanted, p.VHost); exists && was == p {
			continue
		}
		a := broker.LoginAction{Verb: broker.PutPermission, Permission: p, Why: fmt.Sprintf("the permissions in vhost %q differ", p.VHost)}
		if !covers(p.Configure, was.Configure) || !covers(p.Write, was.Write) || !covers(p.Read, was.Read) {
			a.Revokes = p.VHost
		}
		a.Permission.Write += grants
		put = append(put, a)
	}
	for _, p := range have {
		if _, found := unwanted[p.VHost]; found {
			remove = append(remove, broker.LoginAction{Verb: broker.DeletePermission, Permission: p, Revokes: p.VHost,
				Why: fmt.Sprintf("the permissions in vhost %q are not in the spec", p.VHost)})
		}
	}
	return put, remove
}

func topicPermissions(want, have []broker.TopicPermission) (put, remove []broker.LoginAction) {
	subject := func(p broker.TopicPermission) string {
		return fmt.Sprintf("the topic permissions on exchange %q in vhost %q", p.Exchange, p.VHost)
	}
	for _, p := range want {
		if !slices.Contains(have, p) {
			put = append(put, broker.LoginAction{Verb: broker.PutTopicPermission, Topic: p, Why: subject(p) + " differ"})
		}
	}
	for _, p := range have {
		wanted := slices.ContainsFunc(want, func(w broker.TopicPermission) bool { return w.VHost == p.VHost && w.Exchange == p.Exchange })
		// The management UI can set one on the default exchange, where it has no effect and cannot be deleted by itself.
		if !wanted && broker.Unaddressable(p.Exchange) == "" {
			remove = append(remove, broker.LoginAction{Verb: broker.DeleteTopicPermission, Topic: p, Why: subject(p) + " are not in the spec"})
		}
	}
	return put, remove
}

// limitActions skips those that the WorkloadCluster sets, and a lockout: a QueueMigration fences publishers with it.
func limitActions(in Input, have map[string]int, lockedOut bool) (out []broker.LoginAction) {
	spec := in.Object.Spec.Limits
	for _, name := range []string{broker.MaxConnections, broker.MaxChannels} {
		want := map[string]*int32{broker.MaxConnections: spec.MaxConnections, broker.MaxChannels: spec.MaxChannels}[name]
		limit := broker.Limit{OfUser: true, Of: in.Object.Username(), Name: name}
		switch value, set := have[name]; {
		case limits.ManagesLimit(in.Cluster, limit) || lockedOut && name == broker.MaxConnections:
		case want == nil && set:
			out = append(out, broker.LoginAction{Verb: broker.DeleteUserLimit, Limit: limit, Why: "the limit " + name + " is not in the spec"})
		case want != nil && (!set || value != int(*want)):
			limit.Value = int(*want)
			out = append(out, broker.LoginAction{Verb: broker.PutUserLimit, Limit: limit, Why: "the limit " + name + " differs"})
		}
	}
	return out
}
