package convert

import (
	"cmp"
	"encoding/base64"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/users"
)

const noUser = "its user is not converted. The ClusterSplit copies users with their permissions in the vhosts that have queues"

// convertUsers turns each User, with the Permissions and TopicPermissions that refer to it, into a WorkloadUser.
func (c *conversion) convertUsers() (out []Manifest) {
	c.catalog = c.newCatalog()
	for _, object := range c.ofKind("User") {
		if u := c.workloadUser(object); u != nil {
			out = append(out, u)
		}
	}
	c.unassignedPermissions()
	for _, object := range c.ofKind("Vhost") {
		if !object.get("spec.name").has(func(n *node) bool { return n.noted }) {
			c.note(NotCarried, object, "no WorkloadUser has permissions in it, so none creates it. The ClusterSplit copies the vhosts that have queues")
		}
	}
	return out
}

func (c *conversion) ofKind(kind string) []*node {
	return slices.DeleteFunc(slices.Clone(c.topology), func(object *node) bool { return object.get("kind").text() != kind })
}

// reference places an object of the topology operator: one from the old cluster's namespace moves with the cluster. It returns the
// namespace, and the reference to the new cluster from there.
func (c *conversion) reference(object *node) (string, *v1alpha1.PolicyClusterReference) {
	namespace, ref := object.get("metadata.namespace").text(), &v1alpha1.PolicyClusterReference{Name: c.cluster.Name}
	c.carryKeys("spec.clusterRef", object.get("spec.rabbitmqClusterReference"), "name", "namespace")
	if namespace == "" || namespace == c.old.namespace || c.cluster.Namespace == "" {
		return cmp.Or(c.cluster.Namespace, namespace), ref
	}
	if namespace != c.cluster.Namespace {
		ref.Namespace = c.cluster.Namespace
	}
	return namespace, ref
}

func (c *conversion) workloadUser(object *node) *v1alpha1.WorkloadUser {
	spec, name := object.get("spec"), object.get("metadata.name").text()
	secretName, secret := c.credentialsOf(object)
	username := c.usernameOf(object)
	switch {
	case users.Reserved(cmp.Or(username, name)):
		c.note(NotCarried, object, "Warren reserves the usernames warren and warren-*: write a WorkloadUser with another name")
		return nil
	case secret != nil && secretValue(secret, "password") == "" && !hasHash(secret):
		c.note(NotCarried, object, "its Secret has neither password nor passwordHash. The ClusterSplit copies the user with its password hash")
		return nil
	}
	u := &v1alpha1.WorkloadUser{TypeMeta: typeMeta("WorkloadUser")}
	u.Name = name
	c.identity(object, "the WorkloadUser "+name)
	if u.Namespace, u.Spec.ClusterRef = c.reference(object); u.Spec.ClusterRef.Namespace != "" {
		c.spec.Access.UserNamespaces = appendNew(c.spec.Access.UserNamespaces, u.Namespace)
	}
	c.login(u, object, username, secretName)
	u.Spec.Password = passwordIn(secret, secretName)
	c.userTags(u, spec.get("tags"))
	u.Spec.Limits.MaxChannels = c.count(spec.get("limits.channels"), "spec.limits")
	if limit := c.count(spec.get("limits.connections"), "spec.limits"); limit != nil && *limit == 0 {
		c.note(Blocker, spec.get("limits.connections"), "a WorkloadUser cannot lock its user out: set the limit of 0 in the WorkloadCluster's spec.limits.users")
	} else {
		u.Spec.Limits.MaxConnections = limit
	}
	c.userVHosts(u, c.catalog.permissionsOf(namespaced{c.namespaceOf(object), name}, cmp.Or(username, name)))
	consequence := "the user gets no other permissions, and the ClusterSplit does not copy any"
	if c.options.Adopt {
		consequence = "it adopts the existing user only if that equals the spec, and otherwise reports the differences"
	}
	c.remark(Action, "WorkloadUser "+name, "check that its vhosts are complete: %s", consequence)
	return u
}

func secretValue(secret *node, key string) string {
	decoded, err := base64.StdEncoding.DecodeString(secret.get("data").field(key).text())
	if err != nil {
		decoded = nil
	}
	return cmp.Or(secret.get("stringData").field(key).text(), string(decoded))
}

func hasHash(secret *node) bool {
	return secret.get("data.passwordHash") != nil || secret.get("stringData.passwordHash") != nil
}

// passwordIn references the old Secret, so that applications keep their login. An empty hash stands for a user without a password.
func passwordIn(secret *node, name string) v1alpha1.UserPassword {
	switch {
	case secretValue(secret, "password") != "" || !hasHash(secret):
		return v1alpha1.UserPassword{SecretRef: &v1alpha1.PasswordReference{Name: name}}
	case secretValue(secret, "passwordHash") != "":
		return v1alpha1.UserPassword{HashSecretRef: &v1alpha1.PasswordHashReference{Name: name}}
	}
	return v1alpha1.UserPassword{None: true}
}

// login sets the username, and says what becomes of the old Secret.
func (c *conversion) login(u *v1alpha1.WorkloadUser, object *node, username, secretName string) {
	if imported := object.get("spec.importCredentialsSecret.name"); imported.text() != "" {
		c.carry("spec.password", imported)
	} else {
		c.remark(Action, "password of WorkloadUser "+u.Name, "Secret %s is deleted with the old User. Before that, wait until the WorkloadUser "+
			"is Ready, remove its spec.password (the password is kept), and point applications at Secret %s", secretName, users.BindingName(u))
	}
	if username == "" || (username != u.Name && c.passwords.in(username)) {
		c.remark(Action, "username of WorkloadUser "+u.Name, "set spec.username before you apply it, because the field is immutable. "+
			"The name is in Secret %s, which must have the key password too", secretName)
		c.notes[len(c.notes)-1].Command = c.readCommand(origin{
			kind: "secret", namespace: object.get("metadata.namespace").text(), name: secretName, key: "username"})
		return
	}
	c.carry("spec.username", object.get("status.username"))
	if username != u.Name {
		u.Spec.Username = username
	}
}

func (c *conversion) userTags(u *v1alpha1.WorkloadUser, tags *node) {
	foreign := u.Spec.ClusterRef.Namespace != ""
	for _, n := range tags.list() {
		tag := v1alpha1.UserTag(c.name(n, "spec.tags"))
		switch {
		case tag == "" || slices.Contains(u.Spec.Tags, tag):
			continue
		case foreign && tag == v1alpha1.TagAdministrator:
			c.note(Changed, n, "the tag administrator is dropped: Warren allows it only in the cluster's namespace")
			continue
		case foreign && tag == v1alpha1.TagPolicymaker:
			c.spec.Access.PolicyNamespaces = appendNew(c.spec.Access.PolicyNamespaces, u.Namespace)
		}
		u.Spec.Tags = append(u.Spec.Tags, tag)
	}
}

// userVHosts converts the Permissions and TopicPermissions that belong to a user.
func (c *conversion) userVHosts(u *v1alpha1.WorkloadUser, permissions []*node) {
	to := "spec.vhosts of the WorkloadUser " + u.Name
	for _, object := range permissions {
		spec, topic := object.get("spec"), object.get("kind").text() == "TopicPermission"
		field := func(key string) string { return c.name(spec.get("permissions").field(key), to) }
		i := slices.IndexFunc(u.Spec.VHosts, func(v v1alpha1.UserVHost) bool { return v.Name == spec.get("vhost").text() })
		switch {
		case topic && i < 0:
			c.note(NotCarried, object, "the input has no Permission of its user in this vhost, without which it has no effect")
			continue
		case topic:
			c.note(Changed, spec.get("permissions.exchange"), "on RabbitMQ 4.3 the user has no access to the vhost until this exchange exists: "+
				"set createExchange if the application itself declares it")
			u.Spec.VHosts[i].TopicPermissions = append(u.Spec.VHosts[i].TopicPermissions,
				v1alpha1.UserTopicPermission{Exchange: field("exchange"), Write: field("write"), Read: field("read")})
		case i >= 0:
			c.note(Blocker, object, "another Permission has the same user and vhost: remove one")
			continue
		default:
			name := spec.get("vhost").text()
			u.Spec.VHosts = append(u.Spec.VHosts, v1alpha1.UserVHost{
				Name: name, Create: c.createVHost(name, to),
				Permissions: v1alpha1.UserPermissions{Configure: field("configure"), Write: field("write"), Read: field("read")},
			})
		}
		c.identity(object, to)
		c.carry(to, spec.get("vhost"), spec.get("user"), spec.get("userReference.name"))
		c.carryKeys(to, spec.get("rabbitmqClusterReference"), "name", "namespace")
	}
}

// createVHost reports whether a Vhost object declares the vhost. Any other arrives with the ClusterSplit, with its settings.
func (c *conversion) createVHost(name, to string) (declared bool) {
	for _, object := range c.catalog.vhosts[name] {
		declared = true
		c.identity(object, to)
		c.carry(to, object.get("spec.name"))
		c.carryKeys(to, object.get("spec.rabbitmqClusterReference"), "name", "namespace")
	}
	return declared
}
