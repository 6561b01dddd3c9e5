package convert

import (
	"encoding/json"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
)

// validate adds a blocker for everything that the API server or the operator would reject.
func (c *conversion) validate(objects []Manifest) {
	for _, object := range objects {
		kind := object.GetObjectKind().GroupVersionKind().Kind
		var faults []string
		var err error
		switch object.(type) {
		case *v1alpha1.WorkloadCluster:
			faults, err = c.clusterFaults()
		case *v1alpha1.QueuePolicy:
			err = c.admit("queuepolicies", object, &v1alpha1.QueuePolicy{})
		case *v1alpha1.WorkloadUser:
			err = c.admit("workloadusers", object, &v1alpha1.WorkloadUser{})
		default:
			err = c.admit("clustersplits", object, &v1alpha1.ClusterSplit{})
		}
		if err != nil {
			for fault := range strings.Lines(strings.TrimSpace(err.Error())) {
				c.remark(Blocker, kind+" "+object.GetName(), "the API server would reject it: %s", strings.TrimSpace(fault))
			}
		}
		for _, fault := range faults {
			c.remark(Blocker, kind+" "+object.GetName(), "Warren would reject it: %s", fault)
		}
	}
}

func (c *conversion) admit(resource string, object, into Manifest) error {
	manifest, err := manifestOf(object)
	if err != nil {
		return err
	}
	return c.options.Admit(resource, manifest, into)
}

func (c *conversion) clusterFaults() ([]string, error) {
	stored := &v1alpha1.WorkloadCluster{}
	if err := c.admit("workloadclusters", c.cluster, stored); err != nil {
		return nil, err
	}
	if c.unsupported != nil { // it has its blocker
		stored.Spec.Version, stored.Spec.Image = c.can.Version.String(), ""
	}
	if low := tuning.Decide(stored.Spec).AlarmTooLow(); low != "" {
		c.remark(Blocker, "memory alarm", "%s", low)
	}
	_, faults := desired.Resolve(stored, desired.VersionPlaceholder)
	return append(faults, desired.LockoutFaults(stored, c.sourced)...), nil
}

// manifestOf is the object in JSON, without a status.
func manifestOf(object Manifest) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := recode(object, &fields); err != nil {
		return nil, err
	}
	delete(fields, "status")
	return json.Marshal(fields)
}
