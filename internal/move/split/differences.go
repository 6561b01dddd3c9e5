package split

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split/offer"
)

// Difference is one example of those findings.
type Difference struct {
	Code Code   `json:"reason"`
	Text string `json:"text"`
	// Targets by name, and the first MostNames of the Applications that it concerns.
	Targets      []string   `json:"targets"`
	Applications []Identity `json:"applications,omitempty"`
}

func (d *Difference) String() string {
	targets := strings.Join(d.Targets, " and ")
	switch len(d.Applications) {
	case 0:
		return fmt.Sprintf("%s for %s", d.Text, targets)
	case 1:
		return fmt.Sprintf("%s on %s: %s", d.Applications[0], targets, d.Text)
	}
	return fmt.Sprintf("%s and others on %s: %s", d.Applications[0], targets, d.Text)
}

// Arriving returns the connections that may go to the target. Without a Service, a publisher in a shared vhost can stay where it is.
func (d Departure) Arriving(service bool) []*Use {
	return slices.DeleteFunc(d.MovingClients(), func(u *Use) bool { return !service && d.Shared && !d.Consumes(u) })
}

// AsClient describes a connection to a vhost for a comparison.
func (u *Use) AsClient(vhost string) offer.Client {
	return offer.ClientOf(u.ClientConnection, vhost, !u.ConsumesNothing() || u.Polls > 0)
}

// CopySettings gives a cluster that is about to be created from a template the settings that the plan has for it.
func (p *Plan) CopySettings(c *v1alpha1.WorkloadCluster) {
	for _, sent := range p.Targets {
		if sent.Key != target.ClusterKey(c.Namespace, c.Name) {
			continue
		}
		for _, line := range sent.Settings {
			if !slices.ContainsFunc(c.Spec.Config, func(own v1alpha1.ConfigLine) bool { return own.Key == line.Key }) {
				c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: line.Key, Value: line.Value})
			}
		}
	}
}
