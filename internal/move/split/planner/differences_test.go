package planner

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// slowWorkerScene has a consumer that relies on the source's consumer_timeout.
func slowWorkerScene(t *testing.T) *clientScene {
	s := newClientScene(t)
	s.connect(broker.ClientConnection{Name: "encoder"}, "worker.rpc")
	s.Source.Offer = &offer.Offer{Config: map[string]offer.Setting{"consumer_timeout": {Value: "86400000"}}}

	for key, target := range s.Targets {
		target.Offer = &offer.Offer{Capabilities: target.Capabilities, Complete: true, Config: map[string]offer.Setting{}}
		s.Targets[key] = target
	}
	return s
}

func TestADifferenceHoldsWhatHasNotMovedAndChangesNoHash(t *testing.T) {
	const want = "encoder (user app at 10.0.0.1) on worker: the target has another consumer_timeout: set consumer_timeout = 86400000 in config"

	for name, c := range map[string]struct {
		relays   split.RelayMode
		approved bool
		code     split.Code
	}{
		"before the approval":     {split.RelaysAlways, false, split.SettingDiffers},
		"approved with relays":    {split.RelaysAlways, true, split.CutoverWaits},
		"approved without relays": {split.RelaysNever, true, split.SettingDiffers},
	} {
		s := slowWorkerScene(t)
		s.Options.Relays = c.relays
		if c.approved {
			s.Accepted = map[split.Object]bool{}
		}

		p := Make(s.Input)
		if !strings.Contains(finding(p, c.code), want) || p.Executable != (c.code != split.SettingDiffers) {
			t.Errorf("%s: the blockers are %q, and the differences %v", name, codes(p, split.Blocks), p.Differences)
		}

		s.Source.Offer = nil
		if Make(s.Input).Hash != p.Hash {
			t.Errorf("%s: the comparison changes the hash", name)
		}
	}
}

func TestATemplateGetsTheSettingsOfTheSource(t *testing.T) {
	s := slowWorkerScene(t)
	template := s.Targets["worker"]
	template.Templated = true
	template.Identity = ""
	s.Targets["shop/worker"] = template
	s.Classes[1].Target = "shop/worker"

	c := templateOf("4.3")
	c.Namespace = "shop"
	c.Name = "worker"
	p := Make(s.Input)
	p.CopySettings(c)

	if !p.Executable || !slices.Equal(c.Spec.Config, []v1alpha1.ConfigLine{{Key: "consumer_timeout", Value: "86400000"}}) {
		t.Errorf("it gets %v, and the blockers are %q", c.Spec.Config, codes(p, split.Blocks))
	}
}
