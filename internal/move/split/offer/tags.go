package offer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	tagManagement  = string(v1alpha1.TagManagement)
	tagMonitoring  = string(v1alpha1.TagMonitoring)
	tagPolicymaker = string(v1alpha1.TagPolicymaker)
)

// StandIns are the tags that replace administrator in a user that a namespace copies to a cluster. An administrator could give itself
// the vhosts of others there. Management reaches only the user's own vhosts, and the other two follow the cluster's grants.
func StandIns(c *v1alpha1.WorkloadCluster, namespace string) []string {
	tags := []string{tagManagement}
	if c.GrantsUsers(namespace) {
		tags = append(tags, tagMonitoring)
	}
	if c.GrantsPolicies(namespace) {
		tags = append(tags, tagPolicymaker)
	}
	return tags
}

// CopiedTags returns the tags of a user's copy.
func CopiedTags(tags, standIns []string) []string {
	// Monitoring shows the vhosts and connections of others, so it needs the same grant for a user as for an administrator.
	withheld := func(tag string) bool {
		return tag == broker.Administrator || (tag == tagMonitoring && !slices.Contains(standIns, tagMonitoring))
	}
	if !slices.ContainsFunc(tags, withheld) {
		return tags
	}

	copied := append(slices.DeleteFunc(slices.Clone(tags), withheld), tagManagement)
	if slices.Contains(tags, broker.Administrator) {
		copied = append(copied, standIns...)
	}
	slices.Sort(copied)
	return slices.Compact(copied)
}

func managementTags(tags []string) []string {
	return slices.DeleteFunc([]string{broker.Administrator, tagManagement, tagMonitoring, tagPolicymaker}, func(tag string) bool {
		return !slices.Contains(tags, tag)
	})
}

// ReducedAccess names the users that can do less with the target's management API than with the source's. No broker reports who
// calls that API. vhosts are those that the target gets.
func (m *Comparison) ReducedAccess(vhosts map[string]bool) (users []string) {
	for _, name := range slices.Sorted(maps.Keys(m.From.Logins)) {
		login := m.From.Logins[name]
		before := managementTags(login.Tags)
		if len(before) == 0 || !Copies(name) || name == m.From.Withheld {
			continue
		}

		moves := slices.ContainsFunc(login.Permissions, func(p broker.Permission) bool { return vhosts[p.VHost] })
		there, exists := m.To.Logins[name]
		after := managementTags(there.Tags)
		if !exists && moves {
			after = CopiedTags(before, m.To.StandIns)
		}

		loses := slices.ContainsFunc(before, func(tag string) bool { return !slices.Contains(after, tag) })
		switch {
		case !loses, slices.Contains(after, broker.Administrator):
		case len(after) == 0:
			users = append(users, name+" (no access)")
		default:
			users = append(users, fmt.Sprintf("%s (%s)", name, strings.Join(after, " ")))
		}
	}
	return users
}
