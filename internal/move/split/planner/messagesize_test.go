package planner

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestTargetsAcceptTheMessagesOfTheSource(t *testing.T) {
	target := func(change func(*split.Target)) func(*split.Input) {
		return func(in *split.Input) {
			worker := in.Targets["worker"]
			change(&worker)
			in.Targets["worker"] = worker
		}
	}
	const low = "worker (accepts 16777216 bytes; needs max_message_size = 134217728)"
	hash := Make(crossing(t, definitions.Document{})).Hash
	for name, c := range map[string]struct {
		change       func(*split.Input)
		blocks, note string
	}{
		"defaults":          {func(*split.Input) {}, low, ""},
		"the named setting": {target(func(t *split.Target) { t.MessageLimit.Configured = 134217728 }), "", ""},
		"smaller messages":  {func(in *split.Input) { in.Options.MessageSize = 16 << 20 }, "", ""},
		"a smaller source":  {func(in *split.Input) { in.Source.MessageSize = 16 << 20 }, "", ""},
		"a template":        {target(func(t *split.Target) { t.Templated, t.Identity = true, "" }), "", ""},
		"a template that sets the key": {
			target(func(t *split.Target) { t.Templated, t.Identity, t.MessageLimit.Configured = true, "", 16<<20 }), low, ""},
		"a cluster that was created from a template": {target(func(t *split.Target) { t.Templated = true }), low, ""},
		"approved": {func(in *split.Input) {
			in.Accepted, in.Options.Relays = map[split.Object]bool{{VHost: "/", Name: "worker.a"}: true}, split.RelaysAlways
		}, "", low},
		"no shovels":          {func(in *split.Input) { in.Options.Relays, in.Source.Has.Bindings = split.RelaysNever, nil }, "", low},
		"other configuration": {target(func(t *split.Target) { t.MessageLimit.Hidden = true }), "", "check that"},
		"the way back":        {target(func(t *split.Target) { t.MessageLimit.Configured = 256 << 20 }), "", "and the source 134217728"},
	} {
		in := crossing(t, definitions.Document{})
		target(func(t *split.Target) { t.MessageLimit = &split.MessageLimit{} })(&in)
		c.change(&in)
		p := Make(in)
		note := finding(p, split.MessageSizeDiffers)
		if finding(p, split.MessagesTooLarge) != c.blocks || p.Executable != (c.blocks == "") || !strings.Contains(note, c.note) ||
			(note == "") != (c.note == "") {
			t.Errorf("%s: %+v", name, p.Findings)
		}
		if in.Targets["worker"].Identity != "" && p.Relays != nil && p.Hash != hash {
			t.Errorf("%s: the hash has changed", name)
		}
	}
}

func TestATemplateGetsTheMessageSizeThatItLacks(t *testing.T) {
	own := []v1alpha1.ConfigLine{{Key: split.MessageSizeKey, Value: "1000"}}
	for _, c := range []struct {
		version string
		config  []v1alpha1.ConfigLine
		want    int64
	}{{"4.3", nil, 128 << 20}, {"3.13", nil, 0}, {"4.3", own, 1000}} {
		cluster := templateOf(c.version)
		cluster.Spec.Config = c.config
		Make(crossing(t, definitions.Document{})).AcceptMessages(cluster)
		if got := split.MessageLimitOf(cluster).Configured; got != c.want {
			t.Errorf("%s with %v gets %d", c.version, c.config, got)
		}
	}
}
