package offer

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// silentLosses returns the changes by which the version of one cluster loses messages that the version of another has kept.
func silentLosses(from, to *Offer) []broker.Change {
	changes := broker.ChangesBetween(from.Capabilities.Version, to.Capabilities.Version)
	return slices.DeleteFunc(changes, func(c broker.Change) bool { return !c.Silent })
}

// linesAgainstLosses returns the lines that a new cluster needs to keep the messages that the source keeps. It leaves out the keys that
// the cluster sets itself.
func (o *Offer) linesAgainstLosses(from *Offer) (lines []broker.ConfigLine) {
	for _, loss := range silentLosses(from, o) {
		_, own := o.Config[loss.Config.Key]
		if loss.KeptByConfig() && !own && o.supports(loss.Config.Key, from) {
			lines = append(lines, loss.Config)
		}
	}
	return lines
}

// lossGaps names the silent losses that a client would meet on the target.
func (m *Comparison) lossGaps(c Client) (gaps []Gap) {
	for _, loss := range silentLosses(m.From, m.To) {
		if !loss.AffectsClient(broker.Wire{Protocol: c.Family}) {
			continue
		}

		cause := fmt.Sprintf("the target runs RabbitMQ %s or later. %s", loss.Since.Line(), loss.Effect)
		line := loss.Config
		switch {
		case !loss.KeptByConfig():
			gaps = append(gaps, Gap{Topic: OfSetting, Weight: Differs, ID: "change:" + loss.Name, Text: cause + " " + loss.Remedy})
		case m.To.Config[line.Key].Value != line.Value:
			fix := fmt.Sprintf(" To prevent that, set %s = %s in config", line.Key, line.Value)
			gaps = append(gaps, Gap{Topic: OfSetting, Weight: Differs, ID: "setting:" + line.Key, Text: cause + fix, ofConfig: true})
		}
	}
	return gaps
}
