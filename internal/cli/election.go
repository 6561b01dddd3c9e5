package cli

import (
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/leaderelection"

	"github.com/warren-mq/warren/internal/kube/lease"
)

const leaseName = "warren.rabbitmq.warren.dev"

// fence returns nil without leader election.
func (f managerFlags) fence() *lease.Fence {
	if !f.leaderElection {
		return nil
	}
	return &lease.Fence{Validity: f.lease.renew}
}

// electedManager creates the manager. With a fence, the manager takes part in leader election, and its writes to Kubernetes wait for the fence.
func (f managerFlags) electedManager(config *rest.Config, fence *lease.Fence, options ctrl.Options) (ctrl.Manager, error) {
	if fence == nil {
		return ctrl.NewManager(config, options)
	}
	options.LeaderElection, options.LeaderElectionReleaseOnCancel = true, true
	options.LeaderElectionID, options.LeaderElectionResourceLockInterface = leaseName, fence
	options.LeaseDuration, options.RenewDeadline, options.RetryPeriod = &f.lease.duration, &f.lease.renew, &f.lease.retry
	fenced := rest.CopyConfig(config)
	fenced.Wrap(fence.Transport)
	manager, err := ctrl.NewManager(fenced, options)
	if err != nil {
		return nil, err
	}
	// The lock records its events through the manager, so it can only be created now.
	fence.Interface, err = leaderelection.NewResourceLock(rest.CopyConfig(config), manager, leaderelection.Options{
		LeaderElection: true, LeaderElectionID: leaseName, LeaderElectionNamespace: f.leaderNamespace, RenewDeadline: f.lease.renew,
	})
	return manager, err
}
