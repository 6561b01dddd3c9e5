package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/kube/apply"
)

func (s session) backupCommand() *cobra.Command {
	var name, class string
	var limit time.Duration
	command := s.onCluster(cobra.Command{
		Use:   "backup CLUSTER",
		Short: "Back up a running cluster with its messages",
		Long: `Back up a running cluster with its messages. The command creates a WorkloadBackup, which takes a snapshot of each volume.
To restore it, create the WorkloadCluster again with spec.storage.restoreFrom.`,
		Example: `  kubectl warren backup runtime
  kubectl warren backup runtime --name before-upgrade --wait 30m`,
	}, func(command *cobra.Command, a access, c *v1alpha1.WorkloadCluster) error {
		b := &v1alpha1.WorkloadBackup{
			TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "WorkloadBackup"},
			ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: cmp.Or(name, c.Name+s.Now().UTC().Format("-20060102-150405"))},
			Spec:       v1alpha1.WorkloadBackupSpec{ClusterRef: v1alpha1.ClusterReference{Name: c.Name}, VolumeSnapshotClassName: class},
		}
		if err := (apply.Writer{Client: a.Client}).Submit(command.Context(), b); err != nil {
			return fmt.Errorf("create WorkloadBackup %s: %w", b.Name, err)
		}
		fmt.Fprintf(command.OutOrStdout(), "created WorkloadBackup %s: %s\n", b.Name,
			shell.Command("kubectl", "get", "wlb", "-n", b.Namespace, b.Name, "--watch"))
		if limit <= 0 {
			return nil
		}
		return a.awaitBackup(command.Context(), b, limit, command.OutOrStdout())
	})
	command.Flags().StringVar(&name, "name", "", "name of the WorkloadBackup; the cluster's name and the time if empty")
	command.Flags().StringVar(&class, "snapshot-class", "", "VolumeSnapshotClass; the default class if empty")
	command.Flags().DurationVar(&limit, "wait", 0, "wait this long for the backup to be Ready, and fail if it is not; 0 does not wait")
	return command
}

// awaitBackup prints each new message of a backup until it is Ready or stalled.
func (a access) awaitBackup(ctx context.Context, b *v1alpha1.WorkloadBackup, limit time.Duration, out io.Writer) error {
	waiting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	last := ""
	err := wait.PollUntilContextCancel(waiting, time.Second, false, func(context.Context) (bool, error) {
		if err := a.Get(ctx, client.ObjectKeyFromObject(b), b); err != nil {
			return false, err
		}
		ready := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionReady)
		switch {
		case ready == nil:
		case meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionStalled):
			return false, fmt.Errorf("WorkloadBackup %s: %s", b.Name, ready.Message)
		case len(b.Status.Nodes) > 0 && b.Status.Nodes[0].Instance == "": // it has observed no running node
			return false, fmt.Errorf("WorkloadBackup %s took no snapshots, because those of %s exist under its name: use another name", b.Name,
				b.Status.StartedAt)
		case ready.Message != last:
			last = ready.Message
			_, err := fmt.Fprintln(out, last)
			return ready.Status == metav1.ConditionTrue, err
		}
		return false, nil
	})
	if errors.Is(err, context.DeadlineExceeded) && waiting.Err() != nil {
		return fmt.Errorf("WorkloadBackup %s is not Ready after %s, and continues in the background", b.Name, limit)
	}
	return err
}
