package targets

import (
	"fmt"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	shop       = `{allow: Listed, from: [{podSelector: {matchLabels: {app: shop}}}]}`
	office     = `{allow: Listed, from: [{ipBlock: {cidr: 192.0.2.0/24}}]}`
	everyone   = `{allow: Everyone}`
	restricted = `clients: ` + shop + `, management: {allow: Listed}, monitoring: ` + office
)

func network(rules string) string { return "network: {policy: {" + rules + "}}" }

// created returns a new target, as the controller creates it.
func (f fixture) created(template string, origin *v1alpha1.WorkloadCluster) *v1alpha1.WorkloadCluster {
	c := f.cluster(network(template))
	must(f.t, RecordTemplate(c, f.class(network(template)), origin))
	return c
}

func (f fixture) wantRules(name string, c *v1alpha1.WorkloadCluster, want string) {
	f.t.Helper()
	if got := c.Spec.Network.Policy; !equality.Semantic.DeepEqual(got, f.cluster(network(want)).Spec.Network.Policy) {
		f.t.Errorf("%s: the rules are %+v, want %s", name, got, want)
	}
}

func TestANewTargetIsNoMoreOpenThanItsOrigin(t *testing.T) {
	f := newFixture(t)
	for _, c := range []struct{ name, origin, namespace, template, want string }{
		{name: "all rules", origin: restricted, want: restricted},
		{name: "open metrics are not inherited", origin: "monitoring: " + everyone},
		{name: "the template decides", origin: "clients: " + shop + ", management: " + shop, template: "clients: " + everyone,
			want: "management: " + shop},
		{name: "rules that are not in effect", origin: "mode: None, " + restricted},
		{name: "pods of another namespace", origin: "clients: " + shop, namespace: "old", want: `clients: {allow: Listed, from: [` +
			`{podSelector: {matchLabels: {app: shop}}, namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: old}}}]}`},
	} {
		origin := f.cluster(network(c.origin))
		if c.namespace != "" {
			origin.Namespace = c.namespace
		}

		target := f.created(c.template, origin)

		f.wantRules(c.name, target, c.want)
		followed, err := Apply(target, f.class(network(c.template)), origin, f.schema)
		must(t, err)
		if !reflect.DeepEqual(followed.Cluster, target) || len(followed.Kept) > 0 || Pending(target, f.class(network(c.template)), origin) {
			t.Errorf("%s: the next reconcile changes %q, and keeps %q", c.name, followed.Changed, followed.Kept)
		}
	}
}

func TestInheritedRulesFollowEdits(t *testing.T) {
	f := newFixture(t)
	for _, c := range []struct{ name, origin, template, directEdit, want string }{
		{name: "of the origin", origin: "clients: " + office, want: "clients: " + office},
		{name: "that open the origin", origin: "clients: " + everyone},
		{name: "of the template", origin: "clients: " + shop, template: "clients: " + office, want: "clients: " + office},
		{name: "of the target itself", origin: "clients: " + everyone, directEdit: "clients: " + office, want: "clients: " + office},
		{name: "but not an origin that turns its policy off", origin: "mode: None", want: "clients: " + shop},
	} {
		target := f.created("", f.cluster(network("clients: "+shop)))
		if c.directEdit != "" {
			target.Spec.Network = f.cluster(network(c.directEdit)).Spec.Network
		}

		followed, err := Apply(target, f.class(network(c.template)), f.cluster(network(c.origin)), f.schema)

		must(t, err)
		f.wantRules(c.name, followed.Cluster, c.want)
		if len(followed.Conflicts) > 0 {
			t.Errorf("%s: %q conflict", c.name, followed.Conflicts)
		}
		f.wantRules(c.name+", once the origin is gone", f.follow(followed.Cluster, network(c.template)).Cluster, c.want)
	}
}

func TestATargetWithoutARecordKeepsItsScrapers(t *testing.T) {
	f := newFixture(t)
	open := "monitoring: " + everyone
	target, origin := f.cluster(network(open)), f.cluster(network(open))
	target.Annotations = map[string]string{v1alpha1.AnnotationAppliedTemplate: `{"spec":{"version":"4.1"}}`}

	followed, err := Apply(target, f.class(""), origin, f.schema)

	must(t, err)
	f.wantRules("after the upgrade", followed.Cluster, open)
	if len(followed.Kept) > 0 || Pending(target, f.class(""), origin) {
		t.Errorf("the former default counts as an edit of %q", followed.Kept)
	}
	f.wantRules("after an edit", f.follow(followed.Cluster, network("monitoring: "+office)).Cluster, "monitoring: "+office)
}

func TestATargetThatIsMoreOpenIsNamed(t *testing.T) {
	f := newFixture(t)
	template := network("management: " + everyone)

	got := MoreOpen(f.cluster(template), f.class(template), f.cluster(network(restricted)))

	if fmt.Sprint(got) != "[spec.network.policy.clients spec.network.policy.monitoring]" {
		t.Errorf("got %q", got)
	}
	if got := MoreOpen(f.cluster(""), f.class(""), f.cluster(network("monitoring: "+everyone))); len(got) > 0 {
		t.Errorf("with the defaults: %q", got)
	}
}
