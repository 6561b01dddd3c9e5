package gate

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func versionOf(t *testing.T, text string) broker.Version {
	t.Helper()
	v, err := broker.ParseVersion(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// upgrade of three nodes that run from, with nothing in the way.
func upgrade(t *testing.T, from, to string, edits ...func(*Upgrade)) Upgrade {
	t.Helper()
	target, err := broker.CapabilitiesOf(versionOf(t, to))
	if err != nil {
		t.Fatal(err)
	}
	f := Upgrade{Target: target, Exists: true, Last: versionOf(t, from), Found: &UpgradeFound{}}
	for i := range 3 {
		f.Nodes = append(f.Nodes, broker.Node{Name: nodeName(i), Running: true, RabbitMQVersion: from})
	}
	for _, edit := range edits {
		edit(&f)
	}
	return f
}

func TestNextUpgrade(t *testing.T) {
	data := func(version string) func(*Upgrade) {
		return func(f *Upgrade) { f.Data = []DataVersion{{"data-a-0", versionOf(t, version)}} }
	}
	stopped := func(f *Upgrade) { f.Nodes, f.BrokerSilent = nil, "no node is ready" }
	found := func(found UpgradeFound) func(*Upgrade) { return func(f *Upgrade) { f.Found = &found } }
	for name, c := range map[string]struct {
		facts Upgrade
		verb  UpgradeVerb
		says  string
	}{
		"the same line":                {upgrade(t, "4.3.5", "4.3.6"), UpgradeNone, ""},
		"an older patch":               {upgrade(t, "4.3.6", "4.3.5"), UpgradeNone, ""},
		"nothing ever ran":             {upgrade(t, "4.3.6", "4.3.6", stopped, func(f *Upgrade) { f.Last = broker.Version{} }), UpgradeNone, ""},
		"one step":                     {upgrade(t, "4.2.9", "4.3.6"), UpgradeGo, "4.2 to 4.3"},
		"too far":                      {upgrade(t, "3.10.8", "4.3.6"), UpgradeRefuse, "node n0 runs RabbitMQ 3.10.8: the upgrade from 3.10 to 4.3 must go through 3.11"},
		"back":                         {upgrade(t, "4.3.6", "4.2.9"), UpgradeRefuse, "cannot be downgraded"},
		"back, all nodes down":         {upgrade(t, "4.3.6", "4.2.9", stopped), UpgradeRefuse, "the cluster ran RabbitMQ 4.3.6"},
		"back from the first new node": {upgrade(t, "4.2.9", "4.2.9", func(f *Upgrade) { f.Nodes[2].RabbitMQVersion = "4.3.6" }), UpgradeRefuse, "node n2 runs RabbitMQ 4.3.6"},
		"back from a node that never ran": {upgrade(t, "4.2.9", "4.2.9", func(f *Upgrade) {
			f.Nodes[2] = broker.Node{Name: nodeName(2)}
		}), UpgradeNone, ""},
		"on its way":                       {upgrade(t, "4.2.9", "4.3.6", func(f *Upgrade) { f.Deployed, f.Found = true, nil }), UpgradeNone, ""},
		"kept volumes of another line":     {upgrade(t, "3.10.8", "4.3.6", stopped, data("3.10.8"), func(f *Upgrade) { f.Exists, f.Last = false, broker.Version{} }), UpgradeRefuse, "PersistentVolumeClaim data-a-0 holds data of RabbitMQ 3.10.8"},
		"kept volumes of the line before":  {upgrade(t, "4.2.9", "4.3.6", stopped, data("4.2.9"), func(f *Upgrade) { f.Exists, f.Last = false, broker.Version{} }), UpgradeRefuse, "create the cluster with version 4.2"},
		"kept volumes of the same line":    {upgrade(t, "4.3.6", "4.3.6", stopped, data("4.3.5"), func(f *Upgrade) { f.Exists, f.Last = false, broker.Version{} }), UpgradeNone, ""},
		"nobody answers":                   {upgrade(t, "4.2.9", "4.3.6", stopped, data("4.2.9")), UpgradeWait, "no node is ready"},
		"not asked yet":                    {upgrade(t, "4.2.9", "4.3.6", func(f *Upgrade) { f.Found = nil }), UpgradeAsk, ""},
		"it does not say":                  {upgrade(t, "4.2.9", "4.3.6", func(f *Upgrade) { f.Found, f.FoundSilent = nil, "time-out" }), UpgradeWait, "time-out"},
		"a node is away":                   {upgrade(t, "4.2.9", "4.3.6", func(f *Upgrade) { f.Nodes[1].Running = false }), UpgradeWait, "node n1 is not running"},
		"a stable flag is disabled":        {upgrade(t, "4.2.9", "4.3.6", found(UpgradeFound{Flags: []broker.FeatureFlag{{Name: "khepri_db", Stability: "stable"}}})), UpgradeWait, "khepri_db"},
		"an experimental flag is disabled": {upgrade(t, "4.1.9", "4.2.6", found(UpgradeFound{Flags: []broker.FeatureFlag{{Name: "khepri_db", Stability: "experimental"}}})), UpgradeGo, ""},
		"khepri on 3.13":                   {upgrade(t, "3.13.7", "4.2.6", found(UpgradeFound{Flags: []broker.FeatureFlag{{Name: "khepri_db", Stability: "experimental", Enabled: true}}})), UpgradeRefuse, "khepri_db"},
		"C7: mirrored policies":            {upgrade(t, "3.13.7", "4.2.6", found(UpgradeFound{Mirroring: []string{"ha-all"}, Mirrored: []string{"orders"}, Deprecated: []string{"classic_queue_mirroring"}})), UpgradeRefuse, "policies ha-all; queues orders. Convert them to quorum queues first, with a QueueMigration without target; or create"},
		"disks that go with the pods":      {upgrade(t, "4.2.9", "4.3.6", func(f *Upgrade) { f.Ephemeral = true }), UpgradeRefuse, "with an empty disk"},
		"a patch on such disks":            {upgrade(t, "4.3.5", "4.3.6", func(f *Upgrade) { f.Ephemeral = true }), UpgradeNone, ""},
		"mirrors stay before 4.0":          {upgrade(t, "3.12.7", "3.13.7", found(UpgradeFound{Mirroring: []string{"ha-all"}})), UpgradeGo, ""},
		"a deprecated feature is in use":   {upgrade(t, "4.2.9", "4.3.6", found(UpgradeFound{Deprecated: []string{"queue_master_locator"}})), UpgradeRefuse, "deprecated_features.permit.queue_master_locator = true"},
		"it is permitted": {upgrade(t, "4.2.9", "4.3.6", found(UpgradeFound{Deprecated: []string{"queue_master_locator"}}), func(f *Upgrade) {
			f.Permitted = []string{"deprecated_features.permit.queue_master_locator"}
		}), UpgradeGo, ""},
		"mirroring cannot be permitted": {upgrade(t, "3.13.7", "4.0.9", found(UpgradeFound{Deprecated: []string{"classic_queue_mirroring"}})), UpgradeRefuse, "has removed it"},
		"a feature that stays":          {upgrade(t, "4.2.9", "4.3.6", found(UpgradeFound{Deprecated: []string{"management_metrics_collection"}})), UpgradeGo, ""},
		"transient queues": {upgrade(t, "4.2.9", "4.3.0", found(UpgradeFound{Deprecated: []string{"transient_nonexcl_queues"}})),
			UpgradeRefuse, "deprecated_features.permit.transient_nonexcl_queues = true"},
		"transient queues before 4.3": {upgrade(t, "4.1.3", "4.2.9", found(UpgradeFound{Deprecated: []string{"transient_nonexcl_queues"}})), UpgradeGo, ""},
		"RAM nodes":                   {upgrade(t, "4.2.9", "4.3.6", found(UpgradeFound{Deprecated: []string{"ram_node_type"}})), UpgradeRefuse, "has removed it"},
	} {
		t.Run(name, func(t *testing.T) {
			d := NextUpgrade(c.facts)
			if d.Verb != c.verb || !strings.Contains(d.Why, c.says) {
				t.Errorf("%s: %s, want %s: %s", d.Verb, d.Why, c.verb, c.says)
			}
		})
	}
}

// TestInTheWayBeforeAnybodyAsks: all of it is named, in the same words as when it is refused.
func TestInTheWayBeforeAnybodyAsks(t *testing.T) {
	flag := broker.FeatureFlag{Name: "quorum_queue", Stability: "stable"}
	for name, c := range map[string]struct {
		from, to string
		found    UpgradeFound
		says     []string
	}{
		"nothing":           {"4.2.9", "4.3", UpgradeFound{}, nil},
		"too old a patch":   {"3.11.5", "3.12", UpgradeFound{}, []string{"requires 3.11.18 or later"}},
		"policies and more": {"3.13.7", "4.2", UpgradeFound{Mirroring: []string{"ha-all"}, Flags: []broker.FeatureFlag{flag}}, []string{"policies ha-all. Convert them", "quorum_queue"}},
		"mirrors that stay": {"3.12.7", "3.13", UpgradeFound{Mirroring: []string{"ha-all"}}, nil},
		"no volumes":        {"4.2.9", "4.3", UpgradeFound{}, []string{"storage.ephemeral"}},
	} {
		got := upgrade(t, c.from, c.to, func(f *Upgrade) { f.Found, f.Ephemeral = &c.found, name == "no volumes" }).InTheWay(versionOf(t, c.from))
		if len(got) != len(c.says) {
			t.Errorf("%s: %q", name, got)
			continue
		}
		for i, says := range c.says {
			if !strings.Contains(got[i], says) {
				t.Errorf("%s: %q does not say %q", name, got[i], says)
			}
		}
	}
}

func TestOneVersion(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*Upgrade)
		ok   bool
	}{
		"all":        {func(*Upgrade) {}, true},
		"mixed":      {func(f *Upgrade) { f.Nodes[1].RabbitMQVersion = "4.3.6" }, false},
		"one is off": {func(f *Upgrade) { f.Nodes[1].Running = false }, false},
		"not said":   {func(f *Upgrade) { f.Nodes[0].RabbitMQVersion = "" }, false},
		"too few":    {func(f *Upgrade) { f.Nodes = f.Nodes[:2] }, false},
	} {
		f := upgrade(t, "4.2.9", "4.3.6", c.edit)
		if _, ok := OneVersion(f.Nodes, 3); ok != c.ok {
			t.Errorf("%s: %v", name, ok)
		}
	}
}
