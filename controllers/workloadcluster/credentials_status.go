package workloadcluster

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Admin is what a pass did about the administrator's credentials.
type Admin struct {
	// Problem in the way of those that the spec wants; nil if none.
	Problem *status.Problem
	Waits   string
	// Mending says what is done about a broker that refuses those of the Secret; "" for nothing.
	Mending string
	// ResetInVain: a node has reset the password, and the broker still rejects the login.
	ResetInVain bool
}

func credentialsInForce(in state) status.Verdict {
	switch a := in.Admin; {
	case a.Problem != nil:
		return status.No(a.Problem.Reason, a.Problem.Message)
	case a.Waits != "":
		return status.Unknown(v1alpha1.ReasonPending, a.Waits)
	case !in.Broker.Asked || in.Broker.Err != nil:
		return status.Unknown(v1alpha1.ReasonUnknown, "the broker was not queried or did not respond")
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "the broker accepts the credentials of spec.admin")
}
