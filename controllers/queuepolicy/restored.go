package queuepolicy

import (
	"context"

	"github.com/warren-mq/warren/controllers/internal/backupread"
)

// inherit adds to the rivals the owner that the policy had in the backup of a restored cluster. A policy that is as specified is adopted
// without that.
func (v *visit) inherit(ctx context.Context) error {
	c := v.target.Cluster
	if v.mine.Owns || c == nil || c.Status.Restore == nil || v.want.In(v.seen, true) {
		return nil
	}
	stored, err := backupread.BackupSecret(ctx, v.r.Reader, c.Namespace, c.Status.Restore.Backup)
	if claim, found := stored.Predecessor(v.object, c); found {
		v.rivals = append(v.rivals, claim)
	}
	return err
}
