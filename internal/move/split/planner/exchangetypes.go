package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// exchangeType checks that the target number i can have an exchange.
func (v *vhost) exchangeType(i int, e broker.Exchange) {
	sent := &v.plan.Targets[i]
	target := v.in.Targets[sent.Key]
	if e.Type == broker.DelayedType {
		v.find(split.DelayedMessages, v.named(e.Name)+" (for "+sent.Name+")")
	}
	if slices.Contains(split.StandardTypes, e.Type) || (e.Type == "x-local-random" && !target.Capabilities.MirroredQueues) { // built in from 4.0
		return
	}
	plugin := split.PluginOf[e.Type]
	needs := plugin
	if plugin == "" {
		needs = "the plugin for type " + e.Type
	}
	example := v.named(e.Name) + " (" + needs + " on " + sent.Name + ")"
	thirdParty := func(name string) bool { return target.Capabilities.PluginFault(name) != "" }
	switch {
	case plugin != "" && slices.Contains(target.Plugins, plugin):
	case target.Plugins == nil, plugin == "" && slices.ContainsFunc(target.Plugins, thirdParty):
		v.find(split.ExchangeTypeUnverified, example)
	default:
		v.find(split.ExchangeTypeMissing, example)
		v.blockBehind(e.Name, 1<<i, split.Reason{Code: split.ExchangeTypeMissing, Detail: "exchange " + e.Name})
	}
}
