package convert

import "slices"

// catalog finds the objects that a User refers to, or that refer to it. An input can have thousands of each.
type catalog struct {
	secrets map[namespaced]*node
	vhosts  map[string][]*node
	// permissions has the Permissions before the TopicPermissions. byReference and byUsername have places in it.
	permissions []*node
	byReference map[namespaced][]int
	byUsername  map[string][]int
}

type namespaced struct{ namespace, name string }

func (c *conversion) newCatalog() catalog {
	found := catalog{secrets: map[namespaced]*node{}, vhosts: map[string][]*node{}, byReference: map[namespaced][]int{},
		byUsername: map[string][]int{}, permissions: slices.Concat(c.ofKind("Permission"), c.ofKind("TopicPermission"))}

	// Of two Secrets with one name, the first counts.
	for _, object := range slices.Backward(c.others) {
		if object.get("kind").text() == "Secret" {
			found.secrets[namespaced{c.namespaceOf(object), object.get("metadata.name").text()}] = object
		}
	}

	for _, object := range c.ofKind("Vhost") {
		name := object.get("spec.name").text()
		found.vhosts[name] = append(found.vhosts[name], object)
	}

	for place, permission := range found.permissions {
		user := namespaced{c.namespaceOf(permission), permission.get("spec.userReference.name").text()}
		if username := permission.get("spec.user").text(); user.name == "" {
			found.byUsername[username] = append(found.byUsername[username], place)
		} else {
			found.byReference[user] = append(found.byReference[user], place)
		}
	}
	return found
}

// permissionsOf returns those that name a User, or its name in the broker.
func (c catalog) permissionsOf(user namespaced, username string) (permissions []*node) {
	places := slices.Concat(c.byReference[user], c.byUsername[username])
	slices.Sort(places)
	for _, place := range places {
		permissions = append(permissions, c.permissions[place])
	}
	return permissions
}
