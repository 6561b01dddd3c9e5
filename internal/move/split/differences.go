package split

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Findings on what the source offers its clients, and a target does not.
const (
	LoginRejected  Code = "LoginRejected"
	TLSDiffers     Code = "TLSDiffers"
	SettingDiffers Code = "SettingDiffers"

	CutoverWaits      Code = "CutoverWaits"
	ClientsToCheck    Code = "ClientsToCheck"
	SettingsToCheck   Code = "SettingsToCheck"
	ManagementReduced Code = "ManagementReduced"
	SettingsCopied    Code = "SettingsCopied"
)

// mostDifferences is how many a plan lists. Its findings count all of them.
const mostDifferences = 1000

func init() {
	const (
		differences = "differences"
		howToFix    = " Apply the named fix. Its fields are those of the target's template, or of its WorkloadCluster once that exists. " +
			"If no application that moves depends on a difference, add its entry in brackets to spec.acceptedDifferences instead."
	)

	meanings[LoginRejected] = meaning{differences, Blocks, "These applications could not log in to their target." + howToFix}
	meanings[TLSDiffers] = meaning{differences, Blocks, "These applications may fail to connect to their target, whose TLS differs from " +
		"that of the source." + howToFix}
	meanings[SettingDiffers] = meaning{differences, Blocks, "These applications may rely on a setting of the source that their target " +
		"lacks." + howToFix}

	meanings[CutoverWaits] = meaning{differences, Notes, "These applications lack something on their target, so their class does not " +
		"switch while they are connected." + howToFix}
	meanings[ClientsToCheck] = meaning{differences, Notes, "Warren cannot tell whether these applications work on their target. Check " +
		"each before its class moves. The JSON output of the plan lists all of them as differences."}
	meanings[SettingsToCheck] = meaning{differences, Notes, "Warren cannot compare or copy these parts of the source's configuration. " +
		"Give the targets the settings that your applications rely on."}
	meanings[ManagementReduced] = meaning{"users", Notes, "These users have only the named tags on the targets, and Warren cannot see " +
		"who calls the management API. With management, a user can manage the queues of its vhosts, and with policymaker their " +
		"policies. If a tool needs more, give it a WorkloadUser on the target."}
	meanings[SettingsCopied] = meaning{"settings", Notes, "Clients can notice these settings of the source, so the targets that " +
		"Warren creates get them in spec.config."}
}

var blockerOf = map[offer.Topic]Code{offer.OfLogin: LoginRejected, offer.OfTLS: TLSDiffers, offer.OfSetting: SettingDiffers}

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

// differenceList reports a difference once, however many applications and targets have it.
type differenceList struct {
	all    []*Difference
	byText map[string]*Difference
}

func (l *differenceList) add(code Code, text, targetName string, applications ...Identity) {
	d := l.byText[string(code)+text]
	if d == nil {
		d = &Difference{Code: code, Text: text}
		l.byText[string(code)+text] = d
		l.all = append(l.all, d)
	}

	if !slices.Contains(d.Targets, targetName) {
		d.Targets = append(d.Targets, targetName)
	}
	for _, id := range applications {
		if len(d.Applications) < MostNames && !slices.Contains(d.Applications, id) {
			d.Applications = append(d.Applications, id)
		}
	}
}

// Arriving returns the connections that may go to the target. Without a Service, a publisher in a shared vhost can stay where it is.
func (d Departure) Arriving(service bool) []*Use {
	return slices.DeleteFunc(d.Followers(), func(u *Use) bool { return !service && d.Shared && !d.Consumes(u) })
}

// AsClient describes a connection to a vhost for a comparison.
func (u *Use) AsClient(vhost string) offer.Client {
	return offer.ClientOf(u.ClientConnection, vhost, !u.consumesNothing() || u.Polls > 0)
}

// compareOffers reports what the clients of the source would lack on their targets. None of it enters the hash.
func (p *planner) compareOffers() {
	if p.in.Source.Offer == nil {
		return
	}

	var services []string
	for _, class := range p.in.Classes {
		services = append(services, ServiceName(p.in.Name, class.Name))
	}
	uses := map[*vhost][]*Use{}
	for _, v := range p.vhosts {
		uses[v] = v.connected()
	}

	found := &differenceList{byText: map[string]*Difference{}}
	for i := range p.in.Classes {
		class := &p.in.Classes[i]
		t := p.in.Targets[class.Target]
		if t.Offer == nil || p.from.is(class.Target) {
			continue
		}

		comparison := &offer.Comparison{From: p.in.Source.Offer, To: t.Offer, Service: class.Service, Services: services,
			OtherLogin: class.HasLogin, Accepted: p.in.Options.AcceptedDifferences}
		if t.yetToBeCreated() {
			comparison.To = p.inheritSettings(class, found)
		}
		p.compareClass(class, comparison, uses, found)
	}

	for _, d := range found.all {
		p.find(d.Code, d.String())
	}
	p.plan.Differences = found.all[:min(len(found.all), mostDifferences)]
}

func (v *vhost) connected() []*Use {
	source := &v.in.Source
	if source.Clients == nil {
		return nil
	}
	consumers := func(queue string) []broker.Consumer { return source.Consumers[Object{v.has.Name, queue}] }
	return Uses(&v.has, source.Clients.ByVHost[v.has.Name], consumers)
}

// inheritSettings plans the settings that a target gets when it is created, and returns what it offers with them.
func (p *planner) inheritSettings(class *Class, found *differenceList) *offer.Offer {
	t := p.in.Targets[class.Target]
	sent := &p.plan.Targets[p.bits[class.Target]]

	messageSize := max(t.Capabilities.MaxMessageSize, p.plan.MessageSize)
	if own := t.MessageLimit; own != nil && *own != (MessageLimit{}) {
		messageSize = own.Configured
	}

	heir, lines := t.Offer.Inherit(p.in.Source.Offer, messageSize)
	sent.Settings = lines
	for _, line := range lines {
		found.add(SettingsCopied, line.Key+" = "+line.Value, sent.Name)
	}
	return heir
}

func (p *planner) compareClass(class *Class, comparison *offer.Comparison, uses map[*vhost][]*Use, found *differenceList) {
	name := p.plan.Targets[p.bits[class.Target]].Name
	leaves := map[string]bool{}

	for _, v := range p.vhosts {
		d, departs := v.departure(class, uses[v])
		if !departs {
			continue
		}
		leaves[v.has.Name] = true

		for _, u := range d.Arriving(class.Service) {
			for _, gap := range comparison.Gaps(u.AsClient(v.has.Name)) {
				found.add(p.codeOfGap(gap), gap.String(), name, u.Identity())
			}
		}
	}
	if len(leaves) == 0 {
		return
	}

	for _, check := range comparison.UnreadSettings() {
		found.add(SettingsToCheck, check, name)
	}
	for _, v := range p.vhosts { // with relays, each target gets every vhost of the split
		leaves[v.has.Name] = leaves[v.has.Name] || (p.plan.Relays != nil && v.all != 0)
	}
	for _, user := range comparison.ReducedAccess(leaves) {
		found.add(ManagementReduced, user, name)
	}
}

func (p *planner) codeOfGap(gap offer.Gap) Code {
	switch {
	case gap.Weight == offer.Unverified:
		return ClientsToCheck
	case p.in.Accepted != nil && p.plan.Relays != nil:
		// The cutover holds only the class concerned. A blocker would hold all of them, and stop the copying of users.
		return CutoverWaits
	}
	return blockerOf[gap.Topic]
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
