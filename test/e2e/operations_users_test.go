//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	"github.com/warren-mq/warren/test/cluster"
)

func userWithPassword(password string) string {
	return fmt.Sprintf(`{password: %s, tags: ""}`, password)
}

func workloadUserOf(login brokerLogin) string {
	return fmt.Sprintf(`{username: %s, password: {secretRef: {name: %s}},
  vhosts: [{name: %q, create: true, permissions: {configure: ".*", write: ".*", read: ".*"}}]}`, login.user, login.password, login.vhost)
}

func rotatedLoginOf(user string) brokerLogin {
	return brokerLogin{user: user, password: secondPassword, vhost: "/"}
}

// editSourceUsers deletes a user, rotates a password and narrows a permission, without Warren.
func (d *dayTwo) editSourceUsers(t *testing.T) {
	d.onOriginals(t, http.MethodDelete, "users/leaver", "")
	d.onOriginals(t, http.MethodPut, "users/rotated", userWithPassword(secondPassword))
	d.onOriginals(t, http.MethodPut, "permissions/%2F/narrowed", `{configure: "", write: "", read: ".*"}`)

	d.logins = append(d.logins, loginOf("leaver"), loginOf("rotated"), rotatedLoginOf("rotated"), loginOf("narrowed"))

	// verify reports the logins that still differ.
	_ = cluster.Wait(t.Context(), spreadsWithin, func(ctx context.Context) (string, error) {
		names, err := d.clusters(ctx)
		return d.compareLogins(ctx, names).subjects(), err
	})
}

// driftOnTarget changes a permission on one target. The status has to name the user until the change is reverted.
func (d *dayTwo) driftOnTarget(t *testing.T) {
	d.logins = append(d.logins, loginOf("drifter"))

	permit := func(configure string) {
		permissions := map[string]string{"configure": configure, "write": ".*", "read": ".*"}
		succeed(t, d.mail.Call(t.Context(), http.MethodPut, "permissions/%2F/drifter", permissions, nil))
	}

	permit("")
	d.wantWarning(t, "drifter", true)

	permit(".*")
	d.wantWarning(t, "drifter", false)
}

func (d *dayTwo) rotateWorkloadUser(t *testing.T) {
	rotated := rotatedLoginOf("checkout")
	d.applyWithTwin(t, "WorkloadUser/checkout", onSource, workloadUserOf(rotated))
	d.logins = append(d.logins, rotated)
}

func (d *dayTwo) deleteWorkloadUser(t *testing.T) {
	pruneInForeground(t, "WorkloadUser/checkout", "WorkloadUser/checkout-control")
}
