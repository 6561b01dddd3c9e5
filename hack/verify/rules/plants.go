package main

import (
	"fmt"
	"slices"
)

const (
	management = module + "/internal/rabbitmq/broker/management"
	forbidden  = "is not allowed from list"
	noClock    = "pure packages have no clock"
	oneWriter  = "only apply writes"
)

// layers has one package of each area of internal, from the bottom. Nothing below cli can import it without a cycle.
var layers = [][]string{
	{"base/numbers"}, {"rabbitmq/topology"}, {"kube/object"}, {"policy"}, {"cluster/tuning"}, {"move/link"},
	{"backup", "users"}, {"reconciler"}, {"advise", "bench"}, {"plugin/page", "convert"},
}

var pure = []string{
	"internal/base/schedule", "internal/base/numbers", "internal/rabbitmq/definitions", "internal/rabbitmq/topology",
	"internal/kube/object", "internal/kube/status", "internal/kube/target", "internal/policy", "internal/cluster",
	"internal/move/split/relay", "internal/backup", "internal/users", "internal/advise", "internal/bench", "internal/plugin/page",
	"client/envelope", "client/internal/adapt", "client/internal/ring", kindStatus,
}

// plants lists all violations.
func plants() []plant {
	return slices.Concat(upwardImports(), impurities(), otherWriters(), crossedBoundaries())
}

// upwardImports makes each area import every area above it.
func upwardImports() (all []plant) {
	for i, layer := range layers {
		for _, lower := range layer {
			for _, upper := range slices.Concat(layers[i+1:]...) {
				all = append(all, plant{"internal/" + lower, imports(module + "/internal/" + upper), forbidden})
			}
		}
	}
	return all
}

// impurities lists the violations in pure packages.
func impurities() (all []plant) {
	impure := []string{"os", "os/exec", "log/slog", "net", "net/http", "context", "math/rand/v2", "crypto/rand",
		"sigs.k8s.io/controller-runtime/pkg/client", "k8s.io/client-go/kubernetes", management,
		module + "/internal/kube/apply", module + "/internal/reconciler/observe", module + "/controllers"}

	for _, dir := range pure {
		for _, pkg := range impure {
			all = append(all, plant{dir, imports(pkg), forbidden})
		}
		for _, function := range []string{"Now", "Sleep", "Since", "NewTimer"} {
			all = append(all, plant{dir, fmt.Sprintf(usesTime, function), noClock})
		}
	}
	return all
}

// otherWriters lists the ways to write to Kubernetes without package apply.
func otherWriters() []plant {
	const helper = "import \"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil\"\n\nvar _ = controllerutil.CreateOrUpdate"

	return []plant{
		{"internal/kube/apply", fmt.Sprintf(writes, "client.Client", "Create", ""), ""},
		{"controllers", imports("k8s.io/client-go/kubernetes"), "no-direct-io"},
		{"controllers", helper, oneWriter},
		{"controllers", fmt.Sprintf(writes, "client.Client", "Create", ""), oneWriter},
		{"controllers", fmt.Sprintf(writes, "client.Client", "Update", ""), oneWriter},
		{"controllers", fmt.Sprintf(writes, "client.Client", "Patch", ", nil"), oneWriter},
		{"controllers", fmt.Sprintf(writes, "client.Client", "Delete", ""), oneWriter},
		{"controllers", fmt.Sprintf(writes, "client.Client", "Status().Update", ""), oneWriter},
		{"controllers", fmt.Sprintf(writes, "client.Client", "SubResource(\"eviction\").Patch", ", nil"), oneWriter},
		{"controllers", fmt.Sprintf(writes, "interface{ GetClient() client.Client }", "GetClient().Create", ""), oneWriter},
		{"internal/reconciler/observe", fmt.Sprintf(writes, "client.WithWatch", "Delete", ""), oneWriter},
		{"internal/reconciler/observe", imports(module + "/internal/kube/apply"), "observe-only-reads"},
	}
}

// crossedBoundaries lists the violations that concern adapters, controllers and the public packages.
func crossedBoundaries() []plant {
	return []plant{
		{"api/v1alpha1", imports("k8s.io/api/apps/v1"), "list 'api'"},
		{"api/v1alpha1", imports("os"), "list 'api'"},
		{"api/v1alpha1", imports(module + "/internal/rabbitmq/broker"), "list 'api'"},
		{"internal/rabbitmq/broker", imports("net/http"), "no-direct-io"},
		{"internal/rabbitmq/broker/management", imports("k8s.io/api/core/v1"), "area-rabbitmq"},
		{"internal/cluster", imports(module + "/internal/policy"), ""},
		{"internal/bench", imports(module + "/internal/bench/store"), "only-cli-imports"},
		{"internal/bench/benchworker", imports(management), "cli-chooses"},
		{"internal/reconciler", imports(module + "/controllers/benchmark"), "only-cli-imports"},
		{"internal/reconciler/observe", imports("github.com/michaelklishin/rabbit-hole/v2"), "only-management"},
		{"internal/plugin", imports(management), "cli-chooses"},
		{"internal/plugin", imports(module + "/controllers"), "only-cli-imports"},
		{"controllers/clustersplit", imports(module + "/controllers/queuemigration"), "only-cli-imports"},
		{"controllers/clustersplit", imports(module + "/controllers/internal/importer"), ""},
		{"controllers", imports(management), "cli-chooses"},
		{"controllers", imports("net/http"), "no-direct-io"},
		{"controllers", fmt.Sprintf(usesTime, "Now"), ""},
		{"controllers", prints, "only commands print"},
		{"elsewhere", imports(module + "/internal/rabbitmq/broker/brokertest"), "fakes-are-for-tests"},
		{"client", imports(module + "/client/clienttest"), "fakes-are-for-tests"},
		{"client", imports("k8s.io/api/core/v1"), "list 'client'"},
		{"client", imports(module + "/internal/rabbitmq/broker"), "list 'client'"},
		{"client", imports("github.com/prometheus/client_golang/prometheus"), "list 'client'"},
		{"client/warrenprom", imports("github.com/prometheus/client_golang/prometheus"), ""},
		{"client", fmt.Sprintf(usesTime, "Now"), ""},
		{"client", prints, "only commands print"},
	}
}
