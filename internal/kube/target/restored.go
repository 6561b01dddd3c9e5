package target

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/kube/status"
)

// LinksHeld explains why splits and migrations do not use a cluster that was restored from a backup.
func LinksHeld(c *v1alpha1.WorkloadCluster, backup string) string {
	resume := shell.Command("kubectl", "annotate", "-n", c.Namespace, "workloadcluster", c.Name,
		"--overwrite", v1alpha1.AnnotationResumeLinks+"="+string(c.UID))
	return fmt.Sprintf("WorkloadCluster %s was restored from backup %s without the links of splits and migrations. Resuming them moves "+
		"live messages to it, and its restored messages to other clusters: %s", c.Name, backup, resume)
}

// unlessRestored keeps a split or a migration from a restored cluster until a user has released it.
func unlessRestored(t Target) Target {
	switch c := t.Cluster; {
	case c == nil:
	case c.Restoring():
		t.Reason, t.Message = v1alpha1.ReasonRestoring, "WorkloadCluster "+c.Name+" is being restored from a backup"
	case c.Status.Restore != nil && c.Status.Restore.LinksHeld:
		t.Reason, t.Message = v1alpha1.ReasonLinksHeld, LinksHeld(c, c.Status.Restore.Backup)
	}
	return t
}

// HeldBehind returns a Problem if a split or a migration must not use the restored cluster that its connection Secret leads to.
func HeldBehind(secret string, c *v1alpha1.WorkloadCluster) error {
	if held := unlessRestored(Target{Cluster: c}); held.Reason != "" {
		return &status.Problem{Reason: held.Reason, Message: "Secret " + secret + ": " + held.Message}
	}
	return nil
}
