package follow

import "slices"

// Prerequisites returns, for each write to one cluster, the positions of the earlier ones that must have succeeded before it.
func Prerequisites(writes []Write) [][]int {
	needs := make([][]int, len(writes))
	lastPolicyOf := map[string]int{}
	writesOfUser := map[string][]int{}

	for i, w := range writes {
		// Each change of a policy is harmless only after the previous one. A restored permission admits clients, who rely on all of them.
		needsPolicies := w.IsPolicy() || (w.Kind == Permission && w.Why == whyRestored)
		if last, found := lastPolicyOf[w.VHost]; found && needsPolicies {
			needs[i] = append(needs[i], last)
		}
		if w.IsPolicy() {
			lastPolicyOf[w.VHost] = i
		}

		mayRevoke := w.Kind == Permission && w.replaces
		if !mayRevoke {
			needs[i] = slices.Concat(needs[i], writesOfUser[w.User])
		}
		if w.User != "" {
			writesOfUser[w.User] = append(writesOfUser[w.User], i)
		}
	}
	return needs
}
