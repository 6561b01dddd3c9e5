package planner

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestWhatBrokersAllow(t *testing.T) {
	onQueues := func(definition map[string]any) []broker.Policy {
		return []broker.Policy{{VHost: "/", Name: "p", Pattern: "^runtime", ApplyTo: broker.ApplyToQueues, Definition: definition}}
	}
	target := func(in *split.Input, change func(*split.Target)) {
		one := in.Targets["runtime"]
		change(&one)
		in.Targets["runtime"] = one
	}
	mirroredTo41 := func(in *split.Input) {
		in.Source.Has.Policies = onQueues(map[string]any{"ha-mode": "all"})
		target(in, func(t *split.Target) { t.Capabilities.ShovelsCancelOnFailover = false })
	}
	lockedWith := func(definition map[string]any) func(*split.Input) {
		return func(in *split.Input) {
			in.Source.Capabilities.OperatorPoliciesLocked, in.Source.Has.OperatorPolicies = true, onQueues(definition)
		}
	}
	permit := func(configure string) func(*split.Input) {
		return func(in *split.Input) {
			in.Source.Permissions = []broker.Permission{{VHost: "/", Configure: configure, Write: ".*", Read: ".*"}}
		}
	}
	for name, c := range map[string]struct {
		change  func(*split.Input)
		code    split.Code
		example string
	}{
		"mirrors to 4.3":  {func(in *split.Input) { in.Source.Has.Policies = onQueues(map[string]any{"ha-mode": "all"}) }, split.MirrorsUseOutbox, ""},
		"mirrors to 4.1":  {mirroredTo41, split.MirrorsUseOutbox, "runtime.a"},
		"without plugins": {func(in *split.Input) { mirroredTo41(in); in.Source.Plugins = []string{} }, split.MirrorsMoveSlowly, "runtime.a"},
		"without relays": {func(in *split.Input) {
			mirroredTo41(in)
			in.Source.Has.Bindings, in.Options = nil, split.Options{Shovel: true}
		},
			split.MirrorsMoveSlowly, "runtime.a"},
		"drained": {func(in *split.Input) { mirroredTo41(in); in.Source.Has.Bindings = nil }, split.MirrorsMoveSlowly, ""},
		"a lock": {func(in *split.Input) {
			lockedWith(map[string]any{"queue-version": 2})(in)
			in.Classes[0].QueueType = broker.Classic
		}, split.OperatorPoliciesLocked, ""},
		"a locked limit": {lockedWith(map[string]any{"max-length": 5}), split.OperatorPoliciesLocked, "runtime.a (max-length of operator policy p on old)"},
		"a limit": {func(in *split.Input) {
			in.Source.Has.OperatorPolicies = onQueues(map[string]any{"max-length": 5})
			in.Classes[0].QueueType = broker.Classic
		}, split.OperatorPoliciesLocked, ""},
		"a locked limit on the outbox": {func(in *split.Input) {
			mirroredTo41(in)
			lockedWith(map[string]any{"max-length": 5})(in)
			in.Source.Capabilities.ApplyTo = append(in.Source.Capabilities.ApplyTo, broker.ApplyToQuorumQueues)
			in.Source.Has.OperatorPolicies[0].Pattern, in.Source.Has.OperatorPolicies[0].ApplyTo = ".*", broker.ApplyToQuorumQueues
		}, split.OperatorPoliciesLocked, "runtime.a (max-length of operator policy p on old)"},
		"only its own objects": {permit("^warren-"), split.PermissionsRestricted, "/"},
		"all permissions":      {permit(".*"), split.PermissionsRestricted, ""},
		"some permissions":     {permit("^runtime"), split.PermissionsRestricted, "/"},
		"no permission":        {permit(""), split.PermissionsRestricted, "/"},
		"only another vhost":   {func(in *split.Input) { permit(".*")(in); in.Source.Permissions[0].VHost = "other" }, split.PermissionsRestricted, "/"},
		"authorised elsewhere": {func(in *split.Input) { in.Source.Permissions = []broker.Permission{} }, split.PermissionsRestricted, ""},
		"no statistics":        {func(in *split.Input) { in.Source.StatisticsOff = true }, split.StatisticsDisabled, "old"},
		"under way":            {func(in *split.Input) { in.Source.StatisticsOff, in.Relayed = true, true }, split.StatisticsDisabled, ""},
		"a locked target": {func(in *split.Input) {
			target(in, func(t *split.Target) { t.Capabilities.OperatorPoliciesLocked = true })
		},
			split.OperatorPoliciesLocked, "runtime.a (the default delivery-limit on runtime)"},
	} {
		in := crossing(t, definitions.Document{})
		c.change(&in)
		p := Make(in)
		if blocks := c.example != "" && meanings[c.code].weight == split.Blocks; finding(p, c.code) != c.example || p.Executable == blocks {
			t.Errorf("%s: %s is %q; blockers: %s", name, c.code, finding(p, c.code), codes(p, split.Blocks))
		}
	}
}
