package follow

import "slices"

// Skipped tells from the earlier writes to a cluster which later ones must not be sent.
type Skipped struct {
	deletedUsers, failedUsers, failedVHosts []string
}

// After notes the outcome of a write.
func (s *Skipped) After(w Write, succeeded bool) {
	switch {
	case !succeeded && w.IsPolicy():
		s.failedVHosts = append(s.failedVHosts, w.VHost)
	case !succeeded && w.User != "":
		s.failedUsers = append(s.failedUsers, w.User)
	case w.Kind == User && w.Value == Absent:
		s.deletedUsers = append(s.deletedUsers, w.User)
	}
}

// Has reports whether a write relies on one that has failed, or is about a user that is gone.
func (s *Skipped) Has(w Write) bool {
	needsPolicies := w.IsPolicy() || (w.Kind == Permission && w.Why == whyRestored)
	if needsPolicies && slices.Contains(s.failedVHosts, w.VHost) {
		return true
	}

	mayRevoke := w.Kind == Permission && w.replaces
	return slices.Contains(s.deletedUsers, w.User) || (!mayRevoke && slices.Contains(s.failedUsers, w.User))
}
