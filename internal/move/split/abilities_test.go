package split

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestWhatBrokersAllow(t *testing.T) {
	onQueues := func(definition map[string]any) []broker.Policy {
		return []broker.Policy{{VHost: "/", Name: "p", Pattern: "^runtime", ApplyTo: broker.ApplyToQueues, Definition: definition}}
	}
	target := func(in *Input, change func(*Target)) {
		one := in.Targets["runtime"]
		change(&one)
		in.Targets["runtime"] = one
	}
	mirroredTo41 := func(in *Input) {
		in.Source.Has.Policies = onQueues(map[string]any{"ha-mode": "all"})
		target(in, func(t *Target) { t.Capabilities.ShovelsCancelOnFailover = false })
	}
	lockedWith := func(definition map[string]any) func(*Input) {
		return func(in *Input) {
			in.Source.Capabilities.OperatorPoliciesLocked, in.Source.Has.OperatorPolicies = true, onQueues(definition)
		}
	}
	permit := func(configure string) func(*Input) {
		return func(in *Input) {
			in.Source.Permissions = []broker.Permission{{VHost: "/", Configure: configure, Write: ".*", Read: ".*"}}
		}
	}
	for name, c := range map[string]struct {
		change  func(*Input)
		code    Code
		example string
	}{
		"mirrors to 4.3":  {func(in *Input) { in.Source.Has.Policies = onQueues(map[string]any{"ha-mode": "all"}) }, MirrorsUseOutbox, ""},
		"mirrors to 4.1":  {mirroredTo41, MirrorsUseOutbox, "runtime.a"},
		"without plugins": {func(in *Input) { mirroredTo41(in); in.Source.Plugins = []string{} }, MirrorsMoveSlowly, "runtime.a"},
		"without relays": {func(in *Input) { mirroredTo41(in); in.Source.Has.Bindings, in.Options.Shovel = nil, true },
			MirrorsMoveSlowly, "runtime.a"},
		"drained": {func(in *Input) { mirroredTo41(in); in.Source.Has.Bindings = nil }, MirrorsMoveSlowly, ""},
		"a lock": {func(in *Input) {
			lockedWith(map[string]any{"queue-version": 2})(in)
			in.Classes[0].QueueType = broker.Classic
		}, OperatorPoliciesLocked, ""},
		"a locked limit": {lockedWith(map[string]any{"max-length": 5}), OperatorPoliciesLocked, "runtime.a (max-length of operator policy p on old)"},
		"a limit": {func(in *Input) {
			in.Source.Has.OperatorPolicies = onQueues(map[string]any{"max-length": 5})
			in.Classes[0].QueueType = broker.Classic
		}, OperatorPoliciesLocked, ""},
		"a locked limit on the outbox": {func(in *Input) {
			mirroredTo41(in)
			lockedWith(map[string]any{"max-length": 5})(in)
			in.Source.Capabilities.ApplyTo = append(in.Source.Capabilities.ApplyTo, broker.ApplyToQuorumQueues)
			in.Source.Has.OperatorPolicies[0].Pattern, in.Source.Has.OperatorPolicies[0].ApplyTo = ".*", broker.ApplyToQuorumQueues
		}, OperatorPoliciesLocked, "runtime.a (max-length of operator policy p on old)"},
		"only its own objects": {permit("^warren-"), PermissionsRestricted, "/"},
		"all permissions":      {permit(".*"), PermissionsRestricted, ""},
		"some permissions":     {permit("^runtime"), PermissionsRestricted, "/"},
		"no permission":        {permit(""), PermissionsRestricted, "/"},
		"only another vhost":   {func(in *Input) { permit(".*")(in); in.Source.Permissions[0].VHost = "other" }, PermissionsRestricted, "/"},
		"authorised elsewhere": {func(in *Input) { in.Source.Permissions = []broker.Permission{} }, PermissionsRestricted, ""},
		"no statistics":        {func(in *Input) { in.Source.StatisticsOff = true }, StatisticsDisabled, "old"},
		"under way":            {func(in *Input) { in.Source.StatisticsOff, in.Relayed = true, true }, StatisticsDisabled, ""},
		"a locked target": {func(in *Input) { target(in, func(t *Target) { t.Capabilities.OperatorPoliciesLocked = true }) },
			OperatorPoliciesLocked, "runtime.a (the default delivery-limit on runtime)"},
	} {
		in := crossing(t, definitions.Document{})
		c.change(&in)
		p := Make(in)
		if blocks := c.example != "" && meanings[c.code].weight == Blocks; finding(p, c.code) != c.example || p.Executable == blocks {
			t.Errorf("%s: %s is %q; blockers: %s", name, c.code, finding(p, c.code), codes(p, Blocks))
		}
	}
}
