package offer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// set records a setting in the form that the rabbitmq.conf of every version accepts.
func (o *Offer) set(key string, s Setting) {
	if key == "max_channels_per_connection" {
		key = keyChannels
	}
	if _, err := strconv.ParseInt(s.Value, 10, 64); err != nil && key == keyConsumerTimeout {
		s.Value = strconv.FormatInt(broker.NoConsumerTimeout, 10)
	}
	if key == keyChannels && s.Value == "0" {
		s.Value = strconv.Itoa(mostChannels)
	}
	o.Config[key] = s
}

// LearnTimeout reads consumer_timeout from the consumers of the queues that have no timeout of their own.
func (o *Offer) LearnTimeout(queues []broker.Queue, policies []broker.Policy, consumers func(*broker.Queue) []broker.Consumer) {
	const key = "consumer-timeout"
	if o.Complete && !o.Config[keyConsumerTimeout].Secret {
		return
	}
	inSomePolicy := slices.ContainsFunc(policies, func(p broker.Policy) bool { return p.Definition[key] != nil })

	for i := range queues {
		q := &queues[i]
		hasOwn := q.Arguments["x-"+key] != nil || q.EffectiveDefinition[key] != nil
		if hasOwn || (inSomePolicy && q.EffectiveDefinition == nil) {
			continue
		}
		for _, consumer := range consumers(q) {
			o.atLeast(keyConsumerTimeout, consumer.Timeout)
		}
	}
}

// LearnChannels reads a raised channel_max from what connections have negotiated. A low value may be the client's choice.
func (o *Offer) LearnChannels(clients broker.Clients) {
	if o.Complete {
		return
	}

	for _, connections := range clients.ByVHost {
		for _, c := range connections {
			negotiated := c.Handshake.ChannelMax
			most := cmp.Or(int64(negotiated.Value), mostChannels)
			if negotiated.Known && most > defaultChannels && strings.HasPrefix(c.Wire.Protocol, "AMQP 0") {
				o.atLeast(keyChannels, most)
			}
		}
	}
}

// atLeast records a value that the broker has reported, unless it has reported a higher one.
func (o *Offer) atLeast(key string, reported int64) {
	known, _ := strconv.ParseInt(o.Config[key].Value, 10, 64)
	if reported > 0 && reported >= known {
		o.Config[key] = Setting{Value: strconv.FormatInt(reported, 10)}
	}
}

// Inherit returns a cluster that is about to be created with the noticeable settings of the source, and the lines that add them. A key
// that the cluster sets itself is kept. messageSize is its max_message_size.
func (o *Offer) Inherit(from *Offer, messageSize int64) (*Offer, []broker.ConfigLine) {
	if !o.Complete {
		return o, nil
	}
	heir := *o
	heir.Config = maps.Clone(o.Config)

	var lines []broker.ConfigLine
	for _, key := range from.keysBelow("") {
		setting := from.Config[key]
		line := broker.ConfigLine{Key: key, Value: setting.Value}
		r, noticed := ruleFor(key)
		_, own := o.Config[key]

		switch {
		case !noticed, own, setting.Secret, setting.Value == r.usual:
		case !o.supports(key, from), o.Capabilities.ValueFault(line) != "":
		case key == broker.KeyMQTTPacketSize && amount(setting.Value) > messageSize: // the node would not start
		default:
			heir.Config[key] = Setting{Value: setting.Value}
			lines = append(lines, line)
		}
	}
	for _, line := range heir.linesAgainstLosses(from) {
		heir.Config[line.Key] = Setting{Value: line.Value}
		lines = append(lines, line)
	}
	return &heir, lines
}

// supports reports whether the version of a cluster has a key, given the plugins of the source.
func (o *Offer) supports(key string, from *Offer) bool {
	return o.Capabilities.ConfigFault(key, slices.Concat(from.Plugins, []string{"rabbitmq_management"}), false) == ""
}

// amount is the value of a limit, for which 0 and any word mean that there is none.
func amount(value string) int64 {
	n, _ := strconv.ParseInt(value, 10, 64)
	return cmp.Or(n, math.MaxInt64)
}

// settingGaps compares the settings that a client can notice.
func (m *Comparison) settingGaps(c Client) (gaps []Gap) {
	keys := m.From.keysBelow("")
	if m.From.Complete {
		keys = append(keys, m.To.keysBelow("")...)
		slices.Sort(keys)
	}

	for _, key := range slices.Compact(keys) {
		r, noticed := ruleFor(key)
		if !noticed || !r.concerns(c) {
			continue
		}

		before := cmp.Or(m.From.Config[key].Value, r.usual)
		after := cmp.Or(m.To.Config[key].Value, r.usual)
		raised := r.effect == limit && after != "" && amount(after) >= amount(before)
		if before != "" && before != after && !raised {
			gaps = append(gaps, m.settingGap(key, r, before))
		}
	}
	return gaps
}

func (m *Comparison) settingGap(key string, r rule, value string) Gap {
	gap := Gap{Topic: OfSetting, ID: "setting:" + key, ofConfig: true}
	if !m.To.supports(key, m.From) {
		gap.Text = fmt.Sprintf("the source sets %s, which the target's version lacks: check that the application works without it", key)
		return gap
	}

	line := key + " = " + value
	if m.From.Config[key].Secret {
		line = key + " to the value in the source's Secret"
	}
	field := cmp.Or(m.To.Config[key].Field, "config")
	if field == "connections" {
		line = strings.NewReplacer(keyChannels, "maxChannels", "handshake_timeout = "+value, "handshakeTimeout = "+value+"ms").Replace(line)
	}

	gap.Text = fmt.Sprintf("the target has another %s: set %s in %s", key, line, field)
	if r.effect != mild {
		gap.Weight = Differs
	}
	return gap
}

// UnreadSettings returns what a user has to compare, because Warren cannot.
func (m *Comparison) UnreadSettings() (checks []string) {
	_, timeoutKnown := m.From.Config[keyConsumerTimeout]
	switch {
	case !m.From.Complete && !timeoutKnown:
		checks = append(checks, "the source's rabbitmq.conf (above all consumer_timeout)")
	case !m.From.Complete:
		checks = append(checks, "the source's rabbitmq.conf (except consumer_timeout)")
	case m.From.Advanced != "" && m.From.Advanced != m.To.Advanced:
		checks = append(checks, "the source's advanced.config")
	}

	for _, prefix := range accessKeys {
		if keys := m.From.keysBelow(prefix); len(keys) > 0 && len(m.To.keysBelow(prefix)) == 0 {
			checks = append(checks, keys[0])
		}
	}

	// A client that is not connected now may need it, and so may one that has an internal user of the same name.
	for _, backend := range m.From.backends() {
		if m.backendFix(backend, false) != "" && !m.accepts("backend:"+backend) {
			checks = append(checks, "logins by "+backend)
		}
	}
	return checks
}
