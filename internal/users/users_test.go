package users

import (
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

var noon = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)

func salted(sum []byte) string {
	return base64.StdEncoding.EncodeToString(append([]byte("salt"), sum...))
}

func newUser(namespace, name string) *v1alpha1.WorkloadUser {
	return &v1alpha1.WorkloadUser{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: "user", CreationTimestamp: metav1.NewTime(noon)},
		Spec: v1alpha1.WorkloadUserSpec{
			ClusterRef: &v1alpha1.PolicyClusterReference{Namespace: "mq", Name: "runtime"}, Username: "shop",
			Tags: []v1alpha1.UserTag{v1alpha1.TagManagement}, Limits: v1alpha1.WorkloadUserLimits{MaxConnections: new(int32(5))},
			VHosts: []v1alpha1.UserVHost{{
				Name: "a/b", Permissions: v1alpha1.UserPermissions{Read: ".*"}, TopicPermissions: []v1alpha1.UserTopicPermission{{Exchange: "x", Write: "^w"}},
			}},
		},
	}
}

// settled is an object in a namespace whose user the broker has, marked. The status records nothing.
func settled(namespace string) Input {
	u, sum := newUser(namespace, "app"), sha256.Sum256([]byte("saltsecret"))
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "mq", Name: "runtime", UID: "cluster"}}
	c.Spec.Access.UserNamespaces = []string{"team", "other"}
	return Input{Object: u, Cluster: c, Administrators: []string{"root"}, Password: "secret", VHosts: []string{"/", "a/b"}, Have: &broker.Login{
		Hash: salted(sum[:]), Tags: []string{Marker(u), "management"}, Limits: map[string]int{broker.MaxConnections: 5},
		Permissions:      []broker.Permission{{VHost: "a/b", Read: ".*"}},
		TopicPermissions: []broker.TopicPermission{{VHost: "a/b", Exchange: "x", Write: "^w"}},
	}}
}

type edit = func(*Input)

func edited(namespace string, edits []edit) Input {
	in := settled(namespace)
	for _, e := range edits {
		e(&in)
	}
	return in
}

func record(u *v1alpha1.WorkloadUser) {
	u.Status.Clusters = []v1alpha1.ClusterUserStatus{{Cluster: "mq/runtime", OwnedIn: "cluster"}}
}

func remove(u *v1alpha1.WorkloadUser) { u.DeletionTimestamp = &metav1.Time{Time: noon} }
func older(u *v1alpha1.WorkloadUser)  { u.CreationTimestamp.Time = noon.Add(-time.Hour) }

func absent(in *Input)        { in.Have = nil }
func unmarked(in *Input)      { in.Have.Tags = []string{"management"} }
func recorded(in *Input)      { record(in.Object) }
func deleted(in *Input)       { remove(in.Object) }
func adopt(in *Input)         { in.Object.Spec.Adopt = true }
func otherPassword(in *Input) { in.Password = "another" }
func otherRead(in *Input)     { in.Have.Permissions[0].Read = "^r" }
func administrator(in *Input) { in.Have.Tags = append(in.Have.Tags, "administrator") }
func rivalMarked(in *Input)   { in.Have.Tags = []string{"management", Marker(in.Rivals[0])} }
func revoked(in *Input)       { in.Cluster.Spec.Access.UserNamespaces = nil }

func rival(namespace string, edits ...func(*v1alpha1.WorkloadUser)) edit {
	return func(in *Input) {
		u := newUser(namespace, "rival")
		for _, e := range edits {
			e(u)
		}
		in.Rivals = append(in.Rivals, u)
	}
}

func reasonOf(p *status.Problem) string {
	if p == nil {
		return ""
	}
	return p.Reason
}

func TestPlan(t *testing.T) {
	short, long := md5.Sum([]byte("saltsecret")), sha512.Sum512([]byte("saltsecret"))
	for name, c := range map[string]struct {
		edit edit
		want string
	}{
		"settled":     {func(*Input) {}, ""},
		"SHA-512":     {func(in *Input) { in.Have.Hash = salted(long[:]) }, ""},
		"MD5":         {func(in *Input) { in.Have.Hash = salted(short[:]) }, ""},
		"no password": {func(in *Input) { in.Have.Hash = "" }, "PutUser"},
		"password":    {otherPassword, "PutUser"},
		"tags":        {administrator, "PutUser"},
		"marker":      {unmarked, "PutUser"},
		"permissions": {otherRead, "PutPermission"},
		"new, with its vhost": {func(in *Input) { in.Have, in.VHosts, in.Object.Spec.VHosts[0].Create = nil, nil, true },
			"PutUser PutUserLimit CreateVHost PutTopicPermission PutPermission"},
		"new, without its vhost": {func(in *Input) { in.Have, in.VHosts = nil, nil }, "PutUser PutUserLimit without a/b"},
		"another vhost": {func(in *Input) { in.Object.Spec.VHosts[0].Name = "/"; otherPassword(in) },
			"DeletePermission PutUser PutTopicPermission PutPermission DeleteTopicPermission"},
		"topic permission on the default exchange": {func(in *Input) {
			in.Have.TopicPermissions = append(in.Have.TopicPermissions, broker.TopicPermission{VHost: "a/b"})
		}, ""},
		"limits": {func(in *Input) { in.Have.Limits = map[string]int{broker.MaxConnections: 6, broker.MaxChannels: 0} }, "PutUserLimit DeleteUserLimit"},
		"fenced": {func(in *Input) { in.Have.Limits[broker.MaxConnections] = 0 }, "locked out"},
		"limit of the cluster": {func(in *Input) {
			in.Have.Limits[broker.MaxConnections] = 1
			in.Cluster.Spec.Limits = &v1alpha1.LimitsSpec{Users: []v1alpha1.UserLimits{{Name: "shop", MaxConnections: new(int32(1))}}}
		}, ""},
	} {
		plan := PlanOf(edited("mq", []edit{c.edit}))
		var words []string
		for _, a := range plan.Actions {
			words = append(words, string(a.Verb))
		}
		for _, vhost := range plan.MissingVHosts {
			words = append(words, "without "+vhost)
		}
		if plan.LockedOut {
			words = append(words, "locked out")
		}
		if got := strings.Join(words, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAnOwnedUserLosesARejectedTag(t *testing.T) {
	in := edited("team", []edit{recorded})
	in.Object.Spec.Tags, in.Have.Tags = append(in.Object.Spec.Tags, v1alpha1.TagPolicymaker, v1alpha1.TagAdministrator), append(in.Have.Tags, "policymaker")
	plan := PlanOf(in)
	if Rejection(in) != nil || reasonOf(plan.RejectedTag) != v1alpha1.ReasonTagNotAllowed || plan.Differences() != "the tags differ" ||
		!slices.Equal(plan.User.Tags, []string{"management", Marker(in.Object)}) {
		t.Errorf("got %v and %+v", Rejection(in), plan)
	}
}

func TestAMissingExchangeLiftsNoRestriction(t *testing.T) {
	in := edited("mq", []edit{otherRead})
	in.Object.Spec.VHosts[0].TopicPermissions[0].Exchange = "missing"
	plan := PlanOf(in)
	plan.MissingExchanges = []broker.TopicPermission{plan.Actions[0].Topic}
	if sent := slices.DeleteFunc(plan.Actions, plan.Withholds); len(sent) != 1 || sent[0].Verb != broker.PutTopicPermission {
		t.Errorf("these are sent: %+v", sent)
	}
}

func TestRejection(t *testing.T) {
	tag := func(tag v1alpha1.UserTag) edit {
		return func(in *Input) { in.Object.Spec.Tags = []v1alpha1.UserTag{tag} }
	}
	named := func(name string) edit { return func(in *Input) { in.Object.Spec.Username = name } }
	policies := func(in *Input) { in.Cluster.Spec.Access.PolicyNamespaces = []string{"team"} }
	for i, c := range []struct {
		namespace string
		edits     []edit
		want      string
	}{
		{"mq", []edit{tag(v1alpha1.TagAdministrator)}, ""},
		{"team", []edit{tag(v1alpha1.TagAdministrator), policies}, v1alpha1.ReasonTagNotAllowed},
		{"team", []edit{tag(v1alpha1.TagImpersonator)}, v1alpha1.ReasonTagNotAllowed},
		{"team", []edit{tag(v1alpha1.TagPolicymaker)}, v1alpha1.ReasonTagNotAllowed},
		{"team", []edit{tag(v1alpha1.TagPolicymaker), policies}, ""},
		{"mq", []edit{named("root"), adopt}, v1alpha1.ReasonReservedUser},
		{"mq", []edit{named("warren")}, v1alpha1.ReasonReservedUser},
		{"mq", []edit{named("warren-0a1b")}, v1alpha1.ReasonReservedUser},
		{"mq", []edit{named("warrens")}, ""},
	} {
		if got := reasonOf(Rejection(edited(c.namespace, c.edits))); got != c.want {
			t.Errorf("case %d: got %q, want %q", i, got, c.want)
		}
	}
}

func TestConflict(t *testing.T) {
	const foreign, other = v1alpha1.ReasonForeignUser, v1alpha1.ReasonOtherWorkloadUser
	elsewhere := func(u *v1alpha1.WorkloadUser) { u.Spec.ClusterRef.Name = "source" }
	for name, c := range map[string]struct {
		namespace string
		edits     []edit
		want      string
	}{
		"no such user":                            {"team", []edit{absent}, ""},
		"restored without status or Secret":       {"team", []edit{otherPassword, otherRead}, ""},
		"restored after an older rival":           {"team", []edit{rival("other", older, record)}, ""},
		"marker removed by hand":                  {"team", []edit{recorded, unmarked, otherPassword}, ""},
		"recorded for an earlier cluster":         {"team", []edit{recorded, unmarked, otherPassword, func(in *Input) { in.Cluster.UID = "new" }}, foreign},
		"equal":                                   {"team", []edit{unmarked}, ""},
		"equal, retained by another object":       {"team", []edit{func(in *Input) { in.Have.Tags[0] = markerPrefix + "a/b" }}, ""},
		"other permissions":                       {"team", []edit{unmarked, otherRead}, foreign},
		"other permissions, adopt":                {"team", []edit{unmarked, otherRead, adopt}, ""},
		"other password":                          {"mq", []edit{unmarked, otherPassword}, foreign},
		"other password, adopt":                   {"mq", []edit{unmarked, otherPassword, adopt}, ""},
		"other password, adopt from outside":      {"team", []edit{unmarked, otherPassword, adopt}, foreign},
		"administrator, adopt from outside":       {"team", []edit{unmarked, administrator, adopt}, foreign},
		"rival is marked":                         {"mq", []edit{recorded, adopt, rival("team"), rivalMarked}, other},
		"copied from a rival's cluster":           {"team", []edit{otherPassword, rival("team", elsewhere), rivalMarked}, foreign},
		"copied from a rival's cluster, equal":    {"team", []edit{rival("other", elsewhere), rivalMarked}, ""},
		"rival has recorded":                      {"team", []edit{absent, rival("other", record)}, other},
		"both have recorded, rival is older":      {"mq", []edit{absent, recorded, rival("team", record, older)}, other},
		"older rival owns nothing":                {"team", []edit{absent, rival("other", older)}, ""},
		"handed over in the namespace":            {"team", []edit{otherPassword, rival("team", record, remove), rivalMarked}, ""},
		"not handed over to another namespace":    {"team", []edit{rival("other", record, remove), rivalMarked}, other},
		"created after the other namespace's one": {"team", []edit{absent, rival("other", record, remove)}, ""},
	} {
		if got := reasonOf(Conflict(edited(c.namespace, c.edits))); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	if message := Conflict(edited("team", []edit{unmarked, otherPassword, otherRead})).Message; strings.Contains(message, "a/b") {
		t.Errorf("details are shown without the password: %s", message)
	}
}

func TestDeparture(t *testing.T) {
	retain := func(in *Input) { in.Object.Spec.DeletionPolicy = v1alpha1.RetainOnDelete }
	paused := func(in *Input) { in.Object.Spec.Paused = true }
	orphan := func(in *Input) { in.Object.Annotations = map[string]string{v1alpha1.AnnotationOrphan: "true"} }
	moved := func(in *Input) { in.Object.Spec.ClusterRef.Name = "another" }
	const waits, stays = "", "not leaving"
	for name, c := range map[string]struct {
		edits   []edit
		after   time.Duration
		failure bool
		want    string
	}{
		"selected":                    {edits: []edit{recorded}, want: stays},
		"cluster is being deleted":    {edits: []edit{recorded, deleted, func(in *Input) { in.Cluster.DeletionTimestamp = in.Object.DeletionTimestamp }}, want: stays},
		"deleted":                     {edits: []edit{recorded, deleted, paused}, want: EventRemoved},
		"deleted after a restore":     {edits: []edit{deleted}, want: EventRemoved},
		"deleted in conflict":         {edits: []edit{deleted, unmarked}, want: EventKept},
		"became the administrator":    {edits: []edit{recorded, deleted, func(in *Input) { in.Administrators = []string{"shop"} }}, want: EventKept},
		"retained":                    {edits: []edit{recorded, deleted, retain}, want: EventKept},
		"orphaned":                    {edits: []edit{recorded, deleted, orphan}, want: policy.EventOrphaned},
		"moved":                       {edits: []edit{recorded, moved}, want: EventRemoved},
		"moved while paused":          {edits: []edit{recorded, moved, paused}, want: waits},
		"revoked, whatever it wishes": {edits: []edit{recorded, revoked, retain, paused, orphan}, want: EventRemoved},
		"successor waits":             {edits: []edit{recorded, deleted, rival("team")}, want: waits},
		"successor never comes":       {edits: []edit{recorded, deleted, rival("team")}, after: policy.HandOverTime, want: EventRemoved},
		"successor has recorded":      {edits: []edit{recorded, deleted, rival("team", record)}, want: EventKept},
		"rival in another namespace":  {edits: []edit{recorded, deleted, rival("other")}, want: EventRemoved},
		"unreachable":                 {edits: []edit{recorded, deleted}, failure: true, want: waits},
		"unreachable for long":        {edits: []edit{recorded, deleted}, failure: true, after: 1000 * time.Hour, want: waits},
		"unreachable, never owned":    {edits: []edit{deleted}, failure: true, want: EventKept},
		"unreachable after revoking":  {edits: []edit{recorded, revoked}, failure: true, after: time.Hour, want: waits},
	} {
		in, now := edited("team", c.edits), noon.Add(c.after)
		got, spared := Spared(in.Object, in.Cluster)
		switch {
		case !slices.Contains(Leaving(in.Object, []*v1alpha1.WorkloadCluster{in.Cluster}), in.Cluster):
			got.Event = stays
		case spared:
		case c.failure:
			got = AfterFailure(in.Object, in.Cluster, errors.New("unreachable"))
		default:
			got = Depart(in, now)
		}
		if got.Event != c.want {
			t.Errorf("%s: got %+v, want %q", name, got, c.want)
		}
	}
}
