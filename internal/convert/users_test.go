package convert

import (
	"fmt"
	"strings"
	"testing"
)

func topologyObject(kind, name, namespace, spec, rest string) string {
	return fmt.Sprintf("\n---\n{apiVersion: rabbitmq.com/v1beta1, kind: %s, metadata: {name: %s, namespace: %s}, "+
		"spec: {rabbitmqClusterReference: {name: mq, namespace: shop}, %s}, %s}", kind, name, namespace, spec, rest)
}

func TestUsers(t *testing.T) {
	user := func(namespace, spec, rest string) string { return topologyObject("User", "app", namespace, spec, rest) }
	imported := user("shop", "importCredentialsSecret: {name: login}", "")
	secret := func(data string) string {
		return "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, " + data + "}"
	}
	permission := func(name, who string) string {
		return topologyObject("Permission", name, "shop", who+", vhost: orders, permissions: {read: ^r}", "")
	}
	const byReference = "userReference: {name: app}"
	topic := topologyObject("TopicPermission", "t", "shop", byReference+", vhost: orders, permissions: {exchange: events, write: ^w}", "")
	vhost := topologyObject("Vhost", "v", "shop", "name: orders, tracing: true", "")
	for _, c := range []struct {
		name, input string
		blocked     bool
		want        []string
		never       string
	}{
		{name: "everything", input: user("shop", "tags: [administrator], limits: {connections: 5}", "status: {username: x7}") +
			permission("p", byReference) + topic + vhost,
			want: []string{"limits: maxConnections: 5 password: secretRef: name: app-user-credentials tags: - administrator username: x7 " +
				"vhosts: - create: true name: orders permissions: read: ^r topicPermissions: - exchange: events write: ^w",
				"is deleted with the old User", "spec.tracing Warren has no equivalent"}, never: "set spec.username"},
		{name: "name from the Secret", input: imported + secret("stringData: {username: bob, password: hunter2}") + permission("p", "user: bob"),
			want: []string{"name: login username: bob vhosts: - name: orders"}, never: "deleted with the old User"},
		{name: "name in base64", input: imported + secret("data: {username: Ym9i, password: aHVudGVyMg==}"), want: []string{"username: bob"}},
		{name: "name equals the password", input: imported + secret("stringData: {username: hunter2, password: hunter2}"), want: []string{"set spec.username"}},
		{name: "unknown name", input: imported, want: []string{"set spec.username", "kubectl -n shop get secret login"}},
		{name: "permission by an unknown name", input: imported + permission("p", "user: bob"), blocked: true,
			want: []string{"username of User app", "Add status: {username: NAME}"}, never: "its user is not converted"},
		{name: "the name is added as advised",
			input: user("shop", "importCredentialsSecret: {name: login}", "status: {username: bob}") + permission("p", "user: bob"),
			want:  []string{"username: bob vhosts: - name: orders permissions: read: ^r"}},
		{name: "permission of another user", input: user("shop", "", "status: {username: eve}") + permission("p", "user: bob"),
			want: []string{"its user is not converted"}, never: "name: orders"},
		{name: "only the permission has a namespace", input: user(`""`, "", "") + permission("p", byReference),
			want: []string{"vhosts: - name: orders"}},
		{name: "only a hash", input: imported + secret("stringData: {username: bob, passwordHash: hunter2}") + permission("p", byReference),
			want: []string{"password: hashSecretRef: name: login username: bob"}, never: "its user is not converted"},
		{name: "an empty hash", input: imported + secret(`stringData: {username: bob, passwordHash: ""}`), want: []string{"password: none: true"}},
		{name: "only a name", input: imported + secret("stringData: {username: bob}") + permission("p", byReference),
			want: []string{"its Secret has neither", "its user is not converted"}, never: "kind: WorkloadUser"},
		{name: "reserved name", input: user("shop", "", "status: {username: warren}"), want: []string{"reserves"}, never: "kind: WorkloadUser"},
		{name: "another namespace", input: user("team", "tags: [administrator, policymaker]", "") + permission("p", byReference),
			want: []string{"policyNamespaces: - team userNamespaces: - team", "tags: - policymaker", "administrator is dropped", "its user is not converted"}},
		{name: "topic permission alone", input: imported + topic + vhost, want: []string{"has no effect", "none creates it"}, never: "topicPermissions"},
		{name: "two permissions", input: imported + permission("p", byReference) + permission("q", byReference), blocked: true, want: []string{"remove one"}},
		{name: "locked out", input: user("shop", "limits: {connections: 0}", ""), blocked: true, want: []string{"spec.limits.users"}},
		{name: "invalid tag", input: user("shop", "tags: [a b]", ""), blocked: true, want: []string{"the API server would reject it"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			result, output := converted(t, documentsOf(t, cluster("")+c.input), Options{})
			words := strings.Join(strings.Fields(output), " ")
			for _, want := range c.want {
				if !strings.Contains(words, want) {
					t.Errorf("%q is missing:\n%s", want, output)
				}
			}
			if result.Blocked() != c.blocked || strings.Contains(words, "hunter2") || (c.never != "" && strings.Contains(words, c.never)) {
				t.Errorf("blocked is %t, or it has the password or %q:\n%s", result.Blocked(), c.never, output)
			}
		})
	}
}
