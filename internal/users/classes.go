package users

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// WithBindingEntry marks the endpoint whose address the Secret of BindingName has: the home of the class that names this Secret as its
// login, or else the cluster of clusterRef. When that leaves a split with relays, any other cluster of the split will do.
func WithBindingEntry(u *v1alpha1.WorkloadUser, endpoints []Endpoint, splits []v1alpha1.ClusterSplit) []Endpoint {
	if u.Spec.ClusterRef == nil {
		return endpoints
	}

	preferred := append(homesOfClasses(u, splits), UserRefKey(u))
	var retired []string
	for i := range splits {
		active, left := membersOf(&splits[i])
		preferred = append(preferred, active...)
		retired = append(retired, left...)
	}

	out := slices.Clone(endpoints)
	if at := firstActive(out, preferred, retired); at >= 0 {
		out[at].bindingEntry = true
	}
	return out
}

// homesOfClasses returns the keys of the clusters that the applications of the user's classes are sent to.
func homesOfClasses(u *v1alpha1.WorkloadUser, splits []v1alpha1.ClusterSplit) (keys []string) {
	for i := range splits {
		s := &splits[i]
		for _, class := range s.Spec.Classes {
			usesLogin := s.Namespace == u.Namespace && class.LoginSecretRef != nil && class.LoginSecretRef.Name == BindingName(u)
			state := relay.Recorded(s, class.Name)

			switch {
			case !usesLogin || state == nil:
			case relay.Announced(*state) == v1alpha1.HomeTarget:
				keys = append(keys, split.KeyOf(split.RefOf(class), s.Namespace))
			case state.Previous != "":
				keys = append(keys, state.Previous)
			}
		}
	}
	return keys
}
