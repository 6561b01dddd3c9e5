package convert

import (
	"cmp"
	"strings"
)

// namespaceOf is the namespace of an input object. One without a namespace is applied together with the cluster.
func (c *conversion) namespaceOf(object *node) string {
	return cmp.Or(object.get("metadata.namespace").text(), c.options.Namespace, c.old.namespace)
}

// credentialsOf returns the name of a User's Secret, and that Secret if the input has it.
func (c *conversion) credentialsOf(user *node) (name string, secret *node) {
	name = cmp.Or(user.get("spec.importCredentialsSecret.name").text(), user.get("metadata.name").text()+"-user-credentials")
	return name, c.catalog.secrets[namespaced{c.namespaceOf(user), name}]
}

// usernameOf is the name that a User has in the broker; "" if the input does not have it.
func (c *conversion) usernameOf(user *node) string {
	_, secret := c.credentialsOf(user)
	return cmp.Or(user.get("status.username").text(), secretValue(secret, "username"))
}

// unassignedPermissions accounts for the Permissions and TopicPermissions that no WorkloadUser has taken.
func (c *conversion) unassignedPermissions() {
	known := map[string]bool{c.old.user.literal: true}
	var unnamed []string
	for _, user := range c.ofKind("User") {
		if username := c.usernameOf(user); username != "" {
			known[username] = true
		} else {
			unnamed = append(unnamed, user.get("metadata.name").text())
		}
	}

	const mostNamed = 5
	if len(unnamed) > mostNamed {
		unnamed = append(unnamed[:mostNamed], "another one")
	}

	for _, permission := range c.catalog.permissions {
		if permission.has(func(n *node) bool { return n.noted }) {
			continue
		}

		username := permission.get("spec.user").text()
		if username == "" || known[username] || len(unnamed) == 0 {
			c.note(NotCarried, permission, noUser)
			continue
		}

		// A split copies no permission of a WorkloadUser, and a guess could grant this one to another application.
		c.note(Blocker, permission, "it would be lost if its spec.user is the username of User %s, which the input does not have. "+
			"Add status: {username: NAME} to each such User, or pass its Secret too, or use --from-cluster", strings.Join(unnamed, " or "))
	}
}
