package cli

import (
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/leaderelection"

	"github.com/warren-mq/warren/internal/kube/lease"
)

const leaseName = "warren.rabbitmq.warren.dev"

// guard returns nil without leader election.
func (f managerFlags) guard() *lease.Guard {
	if !f.leaderElection {
		return nil
	}
	return &lease.Guard{Validity: f.lease.renew}
}

// electedManager creates the manager. With a guard, the manager takes part in leader election, and its writes to Kubernetes wait for the guard.
func (f managerFlags) electedManager(config *rest.Config, guard *lease.Guard, options ctrl.Options) (ctrl.Manager, error) {
	if guard == nil {
		return ctrl.NewManager(config, options)
	}
	options.LeaderElection, options.LeaderElectionReleaseOnCancel = true, true
	options.LeaderElectionID, options.LeaderElectionResourceLockInterface = leaseName, guard
	options.LeaseDuration, options.RenewDeadline, options.RetryPeriod = &f.lease.duration, &f.lease.renew, &f.lease.retry
	guarded := rest.CopyConfig(config)
	guarded.Wrap(guard.Transport)
	manager, err := ctrl.NewManager(guarded, options)
	if err != nil {
		return nil, err
	}
	// The lock records its events through the manager, so it can only be created now.
	guard.Interface, err = leaderelection.NewResourceLock(rest.CopyConfig(config), manager, leaderelection.Options{
		LeaderElection: true, LeaderElectionID: leaseName, LeaderElectionNamespace: f.leaderNamespace, RenewDeadline: f.lease.renew,
	})
	return manager, err
}
