package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mostDifferences is how many a plan lists. Its findings count all of them.
const mostDifferences = 1000

func init() {
	const (
		differences = "differences"
		howToFix    = " Apply the named fix. Its fields are those of the target's template, or of its WorkloadCluster once that exists. " +
			"If no application that moves depends on a difference, add its entry in brackets to spec.acceptedDifferences instead."
	)

	meanings[split.LoginRejected] = meaning{differences, split.Blocks, "These applications could not log in to their target." + howToFix}
	meanings[split.TLSDiffers] = meaning{differences, split.Blocks, "These applications may fail to connect to their target, whose TLS differs from " +
		"that of the source." + howToFix}
	meanings[split.SettingDiffers] = meaning{differences, split.Blocks, "These applications may rely on a setting or behaviour of the source that their " +
		"target lacks." + howToFix}

	meanings[split.CutoverWaits] = meaning{differences, split.Notes, "These applications lack something on their target, so their class does not " +
		"switch while they are connected." + howToFix}
	meanings[split.ClientsToCheck] = meaning{differences, split.Notes, "Warren cannot tell whether these applications work on their target. Check " +
		"each before its class moves. The JSON output of the plan lists all of them as differences."}
	meanings[split.SettingsToCheck] = meaning{differences, split.Notes, "Warren cannot compare or copy these parts of the source's configuration. " +
		"Give the targets the settings that your applications rely on."}
	meanings[split.ManagementReduced] = meaning{"users", split.Notes, "These users have only the named tags on the targets, and Warren cannot see " +
		"who calls the management API. With management, a user can manage the queues of its vhosts, and with policymaker their " +
		"policies. If a tool needs more, give it a WorkloadUser on the target."}
	meanings[split.SettingsCopied] = meaning{"settings", split.Notes, "Clients can notice these settings of the source, so the targets that " +
		"Warren creates get them in spec.config."}
}

var blockerOf = map[offer.Topic]split.Code{offer.OfLogin: split.LoginRejected, offer.OfTLS: split.TLSDiffers, offer.OfSetting: split.SettingDiffers}

// differenceList reports a difference once, however many applications and targets have it.
type differenceList struct {
	all    []*split.Difference
	byText map[string]*split.Difference
}

func (l *differenceList) add(code split.Code, text, targetName string, applications ...split.Identity) {
	d := l.byText[string(code)+text]
	if d == nil {
		d = &split.Difference{Code: code, Text: text}
		l.byText[string(code)+text] = d
		l.all = append(l.all, d)
	}

	if !slices.Contains(d.Targets, targetName) {
		d.Targets = append(d.Targets, targetName)
	}
	for _, id := range applications {
		if len(d.Applications) < split.MostNames && !slices.Contains(d.Applications, id) {
			d.Applications = append(d.Applications, id)
		}
	}
}

// compareOffers reports what the clients of the source would lack on their targets. None of it enters the hash.
func (p *planner) compareOffers() {
	if p.in.Source.Offer == nil {
		return
	}

	var services []string
	for _, class := range p.in.Classes {
		services = append(services, split.ServiceName(p.in.Name, class.Name))
	}
	uses := map[*vhost][]*split.Use{}
	for _, v := range p.vhosts {
		uses[v] = v.connected()
	}

	found := &differenceList{byText: map[string]*split.Difference{}}
	for i := range p.in.Classes {
		class := &p.in.Classes[i]
		t := p.in.Targets[class.Target]
		if t.Offer == nil || p.from.is(class.Target) {
			continue
		}

		comparison := &offer.Comparison{From: p.in.Source.Offer, To: t.Offer, Service: class.Service, Services: services,
			OtherLogin: class.HasLogin, Accepted: p.in.Options.AcceptedDifferences}
		if yetToBeCreated(t) {
			comparison.To = p.inheritSettings(class, found)
		}
		p.compareClass(class, comparison, uses, found)
	}

	for _, d := range found.all {
		p.find(d.Code, d.String())
	}
	p.plan.Differences = found.all[:min(len(found.all), mostDifferences)]
}

func (v *vhost) connected() []*split.Use {
	source := &v.in.Source
	if source.Clients == nil {
		return nil
	}
	consumers := func(queue string) []broker.Consumer {
		return source.Consumers[split.Object{VHost: v.has.Name, Name: queue}]
	}
	return split.Uses(&v.has, source.Clients.ByVHost[v.has.Name], consumers)
}

// inheritSettings plans the settings that a target gets when it is created, and returns what it offers with them.
func (p *planner) inheritSettings(class *split.Class, found *differenceList) *offer.Offer {
	t := p.in.Targets[class.Target]
	sent := &p.plan.Targets[p.bits[class.Target]]

	messageSize := max(t.Capabilities.MaxMessageSize, p.plan.MessageSize)
	if own := t.MessageLimit; own != nil && *own != (split.MessageLimit{}) {
		messageSize = own.Configured
	}

	heir, lines := t.Offer.Inherit(p.in.Source.Offer, messageSize)
	sent.Settings = lines
	for _, line := range lines {
		found.add(split.SettingsCopied, line.Key+" = "+line.Value, sent.Name)
	}
	return heir
}

func (p *planner) compareClass(class *split.Class, comparison *offer.Comparison, uses map[*vhost][]*split.Use, found *differenceList) {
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
		found.add(split.SettingsToCheck, check, name)
	}
	for _, v := range p.vhosts { // with relays, each target gets every vhost of the split
		leaves[v.has.Name] = leaves[v.has.Name] || (p.plan.Relays != nil && v.all != 0)
	}
	for _, user := range comparison.ReducedAccess(leaves) {
		found.add(split.ManagementReduced, user, name)
	}
}

func (p *planner) codeOfGap(gap offer.Gap) split.Code {
	switch {
	case gap.Weight == offer.Unverified:
		return split.ClientsToCheck
	case p.in.Accepted != nil && p.plan.Relays != nil:
		// The cutover holds only the class concerned. A blocker would hold all of them, and stop the copying of users.
		return split.CutoverWaits
	}
	return blockerOf[gap.Topic]
}
