package planner

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// fixes are the words in which blockers name a change of the spec, with that change.
var fixes = map[split.Code]map[string]func(*split.Input){
	split.TwoActiveConsumers: {
		"set ordering: Strict on their class and migration.strategy: Shovel": func(in *split.Input) {
			if Make(*in).Relays == nil {
				in.Classes[0].Strict, in.Options.Shovel = true, true
			}
		},
		"In a split with relays, remove them from sharedQueues": func(in *split.Input) { in.Options.SharedQueues = nil },
	},
	split.RelaysUnsupported: {"remove these settings": func(in *split.Input) {
		in.Classes[0].Strict, in.Classes[0].Fenced, in.Options.Throttled = false, false, false
	}},
	split.SharedExchange: {"split with relays": func(in *split.Input) { in.Options.Relays = split.RelaysByDefault }},
}

// A user who does what the first blocker says reaches an executable plan, from every combination of the settings.
func TestTheFixesOfBlockersLeadToAnExecutablePlan(t *testing.T) {
	for settings := range 1 << 7 {
		set := func(bit int) bool { return settings&(1<<bit) != 0 }
		in := crossing(t, definitions.Document{})
		in.Source.Has.Queues[0].Arguments["x-single-active-consumer"] = true
		if set(0) {
			in.Source.Has.Bindings = in.Source.Has.Bindings[:1]
		}
		in.Classes[0].Strict, in.Classes[0].Fenced, in.Options.Throttled, in.Options.Shovel = set(1), set(2), set(3), set(1) || set(3)
		if set(4) {
			in.Options.Relays = split.RelaysNever
		} else if set(5) {
			in.Options.Relays = split.RelaysAlways
		}
		if set(6) {
			in.Options.SharedQueues = []string{`^runtime\.a$`}
		}
		var path []split.Code
		for p := Make(in); !p.Executable; p = Make(in) {
			blocker := p.Findings[0]
			if slices.Contains(path, blocker.Code) || fixes[blocker.Code] == nil {
				t.Fatalf("settings %07b: the fixes of %v lead to %s", settings, path, codes(p, split.Blocks))
			}
			path = append(path, blocker.Code)
			for words, apply := range fixes[blocker.Code] {
				if apply(&in); !strings.Contains(blocker.Message, words) {
					t.Fatalf("%s does not say %q", blocker.Code, words)
				}
			}
		}
	}
}

func TestAPlanSaysWhatItsEngineDoesNotDo(t *testing.T) {
	plain := Make(two(t, definitions.Document{Queues: []broker.Queue{queue("runtime.a")}}))
	if got := finding(plain, split.OnlyOnTheirTarget); got != "runtime" || finding(plain, split.SettingsIgnored) != "" {
		t.Errorf("without relays, the notes are %s and OnlyOnTheirTarget %s", codes(plain, split.Notes), got)
	}
	in := crossing(t, definitions.Document{})
	in.Source.Has.Queues[0].Arguments["x-single-active-consumer"] = true
	if got := finding(Make(in), split.SettingsIgnored); got != "" {
		t.Errorf("with the default settings, these are ignored: %s", got)
	}
	in.Options.MaxInFlight, in.Options.Shovel = 2, true
	relayed := Make(in)
	if finding(relayed, split.SettingsIgnored) != "migration.maxInFlight, migration.strategy" || finding(relayed, split.OnlyOnTheirTarget) != "" ||
		finding(relayed, split.ConsumersLeaveFirst) != "runtime.a" || !relayed.Executable {
		t.Errorf("with relays, the notes are %s, and the blockers %s", codes(relayed, split.Notes), codes(relayed, split.Blocks))
	}
}
