package convert

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// startAdoption makes the WorkloadCluster the successor of a RabbitmqCluster, with its name and Secrets. Without Options.Adopt it
// points out that way.
func (c *conversion) startAdoption(root *node) {
	if !c.options.Adopt {
		c.remark(Action, "adoption", "these manifests create a second cluster. To take over this one in place instead, with its volumes and "+
			"address, convert again with --adopt")
		return
	}
	c.cluster.Name, c.spec.Adopt = c.old.service, &v1alpha1.AdoptSpec{From: v1alpha1.AdoptRabbitmqCluster}
	spec := root.get("spec")
	if !spec.get("secretBackend.vault.defaultUserPath").set() {
		c.spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: c.old.service + "-default-user"}}
	}
	if name := spec.get("tls.secretName").text(); name != "" {
		c.spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: name}}
		namespace := cmp.Or(c.cluster.Namespace, unknownNamespace)
		c.remark(Action, "certificate", "check that it has the DNS names %s and %s, and that its Secret or caSecretName has a ca.crt: "+
			"if not, reissue it before the adoption", desired.ClientHost(namespace, c.cluster.Name), desired.NodeHost(namespace, c.cluster.Name, "*"))
	}
}

// inPlace replaces the notes that assume a second cluster.
var inPlace = []reason{
	{regexp.MustCompile(`^the old Service holds`), Redundant, "the adopted Service keeps it"},
	{regexp.MustCompile(`^spec\.tls, with a new certificate`), Carried, "spec.tls"},
	{regexp.MustCompile(`ClusterSplit copies|recreate it on the new cluster`), Redundant, "what it has declared stays in the broker"},
	{regexp.MustCompile(`covers the new certificate`), Carried, "spec.tls.caSecretRef"},
}

// finishAdoption takes the place of the ClusterSplit.
func (c *conversion) finishAdoption() {
	switch {
	case c.spec.Adopt == nil:
		c.remark(Blocker, "--adopt", "only a RabbitmqCluster can be adopted: convert again without it, to move the queues to a new cluster")
		return
	case c.options.Name != "" && c.options.Name != c.cluster.Name, c.cluster.Namespace != c.old.namespace:
		c.remark(Blocker, "--adopt", "an adopted cluster keeps its name and namespace: leave out --name and --target-namespace")
	}
	c.remark(Action, "adoption", "after you apply the manifests, nothing changes until you approve the operator's report. "+
		"Keep the RabbitmqCluster until the condition Adopted is True: deleting it earlier may delete its volumes")
	plugin := func(verb string) string {
		return shell.Command(slices.Concat([]string{"kubectl", "warren", verb}, namespaceFlag(c.cluster.Namespace), []string{c.cluster.Name})...)
	}
	c.notes[len(c.notes)-1].Command = plugin("status") + "\n" + plugin("approve")
	if len(c.topology) > 0 {
		c.remark(Action, "topology operator", "delete its objects only after the RabbitmqCluster: while that exists, deleting one deletes "+
			"its queue, user or policy in the broker")
	}
}

// rewordForAdoption runs when all notes are written.
func (c *conversion) rewordForAdoption() {
	for i := range c.notes {
		for _, r := range inPlace {
			if note := &c.notes[i]; c.spec.Adopt != nil && note.Outcome != Blocker && r.keys.MatchString(note.Text) {
				note.Outcome, note.Text = r.outcome, r.why
			}
		}
	}
}
