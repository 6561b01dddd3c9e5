package page

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
)

// WithUsers adds the WorkloadUsers that have an entry for the cluster. Those that are not Ready there come first.
func (p Page) WithUsers(users []v1alpha1.WorkloadUser) Page {
	p.Users = nil
	for _, u := range users {
		if p.entryOf(u).Cluster != "" {
			u.ManagedFields = nil
			p.Users = append(p.Users, u)
		}
	}
	ready := func(u v1alpha1.WorkloadUser) int {
		if p.entryOf(u).Reason == v1alpha1.ReasonReady {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(p.Users, func(a, b v1alpha1.WorkloadUser) int {
		return cmp.Or(cmp.Compare(ready(a), ready(b)), cmp.Compare(a.Name, b.Name))
	})
	return p
}

func (p Page) entryOf(u v1alpha1.WorkloadUser) v1alpha1.ClusterUserStatus {
	return u.Status.On(target.ClusterKey(p.Cluster.Namespace, p.Cluster.Name))
}

func users(out io.Writer, p Page) {
	if len(p.Users) == 0 {
		return
	}
	rows := [][]string{{"USER", "USERNAME", "REASON", "MESSAGE"}}
	for _, u := range p.Users[:min(len(p.Users), shown)] {
		entry := p.entryOf(u)
		rows = append(rows, []string{strings.TrimPrefix(u.Namespace+"/"+u.Name, p.Cluster.Namespace+"/"), u.Username(), entry.Reason, entry.Message})
	}
	fmt.Fprintln(out)
	table(out, rows...)
	if more := len(p.Users) - shown; more > 0 {
		fmt.Fprintf(out, "and %d more\n", more)
	}
}
