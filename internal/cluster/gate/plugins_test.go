package gate

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestNextPlugins(t *testing.T) {
	node := func(name string, file, runs []string) broker.Node {
		return broker.Node{Name: name, Running: true, EnabledPlugins: file, Applications: runs}
	}
	with, without := []string{"rabbit", "mqtt"}, []string{"rabbit"}
	for name, c := range map[string]struct {
		nodes []broker.Node
		verb  PluginVerb
	}{
		"all run it":                  {[]broker.Node{node("a", with, with), node("b", with, with)}, PluginsRest},
		"all have it in their files":  {[]broker.Node{node("a", with, without), node("b", with, without)}, PluginsEnable},
		"one was done before a crash": {[]broker.Node{node("b", with, without), node("a", with, with)}, PluginsEnable},
		"a file is late":              {[]broker.Node{node("a", with, without), node("b", without, without)}, PluginsWait},
		"a node is away":              {[]broker.Node{node("a", with, without), {Name: "b"}}, PluginsWait},
		"a node has no statistics":    {[]broker.Node{node("a", with, without), node("b", nil, nil)}, PluginsUnknown},
		"and is not alone in that":    {[]broker.Node{node("a", nil, nil), node("b", without, without)}, PluginsUnknown},
	} {
		if verb, ask := NextPlugins([]string{"mqtt"}, c.nodes); verb != c.verb || !slices.Equal(ask, []string{"a", "b"}) {
			t.Errorf("%s: %s %v, want %s and both nodes", name, verb, ask, c.verb)
		}
	}
}

func TestAPluginHasStoppedWhereItIsEnabledAndDoesNotRun(t *testing.T) {
	shovel, others := []string{broker.ShovelPlugin}, []string{"rabbit"}
	nodes := []broker.Node{
		{Name: "runs", Running: true, EnabledPlugins: shovel, Applications: shovel},
		{Name: "stopped", Running: true, EnabledPlugins: shovel, Applications: others},
		{Name: "disabled", Running: true, Applications: others},
		{Name: "silent", Running: true, EnabledPlugins: shovel},
		{Name: "down", EnabledPlugins: shovel, Applications: others},
	}
	if got := Stopped(broker.ShovelPlugin, nodes); !slices.Equal(got, []string{"stopped"}) {
		t.Errorf("it has stopped on %q", got)
	}
}
