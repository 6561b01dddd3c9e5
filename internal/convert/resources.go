package convert

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// size is the requests and limits that an operator or chart has by default.
type size struct{ cpuRequest, memoryRequest, cpuLimit, memoryLimit string }

func (c *conversion) replicas(n *node) {
	const most = v1alpha1.MaxReplicas
	c.spec.Replicas = cmp.Or(c.integer(n, "spec.replicas"), new(int32(1)))
	switch nodes := *c.spec.Replicas; {
	case nodes < 0 || nodes > most:
		c.note(Blocker, n, "a WorkloadCluster has at most %d nodes: set fewer, or split the queues over several clusters", most)
	case nodes == 0:
		c.note(Action, n, "both clusters have to run while the queues move: start the old one, and set spec.replicas")
	}
}

// resources carries requests and limits. byDefault applies if there are none at all.
func (c *conversion) resources(n *node, byDefault size) {
	read := func(path, preset string) *resource.Quantity {
		if !n.set() && preset != "" {
			return new(resource.MustParse(preset))
		}
		return c.quantity(n.get(path), "spec.resources."+path)
	}
	requests := v1alpha1.ResourceRequests{
		CPU: read("requests.cpu", byDefault.cpuRequest), Memory: read("requests.memory", byDefault.memoryRequest),
	}
	c.spec.Resources.Limits = v1alpha1.ResourceLimits{
		CPU:    c.limit("CPU", read("limits.cpu", byDefault.cpuLimit), requests.CPU, "50m", "2"),
		Memory: c.limit("Memory", read("limits.memory", byDefault.memoryLimit), requests.Memory, "384Mi", "4Gi"),
	}
	if requests != (v1alpha1.ResourceRequests{}) {
		c.spec.Resources.Requests = &requests
	}
}

// limit is the old limit within what Warren accepts. Without one it is Warren's default, since the tuning follows from the limits.
func (c *conversion) limit(name string, limit, request *resource.Quantity, least, byDefault string) resource.Quantity {
	if limit == nil {
		out, also := resource.MustParse(byDefault), ""
		if request == nil {
			also = " and request"
		} else if request.Cmp(out) > 0 {
			out = *request
		}
		c.remark(Changed, name+" limit", "there was none, and each node now has a limit%s of %s, from which Warren tunes it: "+
			"adjust spec.resources, or add %s to spec.resources.unlimited", also, &out, name)
		return out
	}
	if floor := resource.MustParse(least); limit.Cmp(floor) < 0 {
		c.remark(Changed, name+" limit", "raised from %s to %s, the least with which a node works", limit, least)
		return floor
	}
	return *limit
}

// storage carries the size and class of the volumes.
func (c *conversion) storage(sizeField, class *node, byDefault string) {
	size := cmp.Or(c.quantity(sizeField, "spec.storage.size"), new(resource.MustParse(byDefault)))
	switch {
	case size.IsZero():
		c.ephemeral(sizeField)
		return
	case size.Cmp(resource.MustParse("1Mi")) < 0:
		c.note(Blocker, sizeField, "%s means %[1]s bytes, on which no node starts: add a unit, as in 10Gi", size)
	}
	c.spec.Storage.Size = *size
	// The operator asks for a volume without a class by "", and the charts by "-".
	if (c.helm && class.text() == "-") || (!c.helm && class != nil && class.value == "") {
		c.note(Changed, class, "the new volumes get the default StorageClass instead of none: set spec.storage.className for another")
		return
	}
	c.spec.Storage.ClassName = c.name(class, "spec.storage.className")
}

func (c *conversion) ephemeral(from *node) {
	c.spec.Storage.Ephemeral = true
	c.carry("spec.storage.ephemeral", from)
}

func (c *conversion) gracePeriod(n *node) {
	const least, most = 3 * time.Minute, 168 * time.Hour
	seconds := c.integer(n, "spec.pod.terminationGracePeriod")
	if seconds == nil {
		return
	}
	period := time.Duration(*seconds) * time.Second
	if period < least {
		c.note(Changed, n, "a node gets 10 minutes to stop: Warren accepts no less than 3, to hand over its queues")
		return
	}
	if period > most {
		c.note(Changed, n, "a node gets 7 days to stop, the most that Warren accepts")
	}
	c.spec.Pod.TerminationGracePeriod = &metav1.Duration{Duration: min(period, most)}
}

func (c *conversion) schedulers(count int32) {
	c.spec.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersFixed, Count: &count}
}
