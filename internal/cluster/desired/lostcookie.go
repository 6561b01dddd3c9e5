package desired

import (
	"fmt"

	k8slabels "k8s.io/apimachinery/pkg/labels"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/kube/object"
)

// CookieLost reports whether a cluster that has pods or volumes lacks its Erlang cookie.
func (i Identity) CookieLost() bool {
	return i.HasNodes && value(i.Cookie, KeyErlangCookie) == ""
}

// lostCookieAdvice gives the commands that recover from a lost cookie and keep the data.
func (i Identity) lostCookieAdvice(c *v1alpha1.WorkloadCluster) string {
	name := CookieSecretName(c.Name)
	kubectl := func(arguments ...string) string {
		return shell.Command(append([]string{"kubectl", "-n", c.Namespace}, arguments...)...)
	}

	read := kubectl("exec", i.CookieHolder, "-c", ContainerName, "--", "cat", homeFolder+"/"+KeyErlangCookie)
	create := kubectl("create", "secret", "generic", name, "--from-file="+KeyErlangCookie+"=/dev/stdin")
	label := kubectl("label", "secret", name, v1alpha1.LabelCluster+"="+c.Name, object.LabelManagedBy+"="+object.ManagedBy)
	restore := read + " | " + create + " && " + label
	if i.Cookie != nil {
		restore = kubectl("delete", "secret", name) + " && " + restore
	}

	advice := fmt.Sprintf("Secret %s with key %s is missing, so no pod can start, and changes to the pods are on hold. "+
		"To restore it from a running node, without a restart: `%s`", name, KeyErlangCookie, restore)
	if c.Spec.Storage.Ephemeral {
		return advice // deleting the pods would delete the data
	}
	return advice + fmt.Sprintf(". If no node runs, delete all pods together; they return with a new cookie, and keep their volumes: "+
		"`%s`", kubectl("delete", "pod", "-l", k8slabels.FormatLabels(SelectorLabels(c.Name))))
}
