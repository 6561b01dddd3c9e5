package operator

import (
	"bytes"
	"context"
	"os/exec"

	rbacv1 "k8s.io/api/rbac/v1"
)

// Binary is the path of the built warren binary.
func (l *Lab) Binary() string { return l.binary }

// UseBinary makes the lab run another build of the binary.
func (l *Lab) UseBinary(path string) { l.binary = path }

// Run runs a command of the binary that takes --kubeconfig. With rules, the user has only those permissions, in one namespace.
func (l *Lab) Run(ctx context.Context, user, namespace string, rules []rbacv1.PolicyRule, args ...string) (out, log string, err error) {
	kubeconfig, err := l.admit(user, namespace, rules)
	if err != nil {
		return "", "", err
	}
	var stdout, stderr bytes.Buffer
	command := exec.CommandContext(ctx, l.binary, append(args, "--kubeconfig", kubeconfig)...)
	command.Stdout, command.Stderr = &stdout, &stderr
	err = command.Run()
	return stdout.String(), stderr.String(), err
}
