package broker_test

import (
	"context"
	"strings"
	"testing"
)

// part of the suite.
type part struct {
	name string
	run  func(*testing.T, *subject)
}

// runContract runs the whole contract against one subject.
func runContract(t *testing.T, s *subject) {
	for _, part := range append([]part{
		{"policies", testPolicies},
		{"refusals", testRefusals},
		{"names", testNames},
		{"errors", testErrors},
		{"queues", testQueues},
		{"pages", testPages},
		{"nodes", testNodes},
		{"guests", testGuests},
		{"accounts", testAccounts},
		{"limits", testLimits},
		{"permissions", testPermissions},
		{"protected-users", testProtectedUsers},
		{"parameters", testParameters},
		{"queue-arguments", testQueueArguments},
		{"shovels", testShovels},
		{"shovel-arguments", testShovelArguments},
		{"missing-objects", testMissingObjects},
		{"locked-operator-policies", testLockedOperatorPolicies},
		{"own-permissions", testOwnPermissions},
		{"linker", testLinker},
		{"inventory", testInventory},
		{"declarations", testDeclarations},
		{"telling", testTelling},
		{"consumers", testConsumers},
		{"survey", testSurvey},
		{"table", testTable},
		{"operator-policies", testOperatorPolicies},
		{"topology", testTopology},
		{"default-queue-type", testDefaultQueueType},
		{"upgrades", testUpgrades},
		{"definitions", testDefinitions},
		{"sizes", testSizes},
		{"sizes-of-members", testSizesOfMembers},
		{"statistics-off", testStatisticsOff},
		{"backlogs", testBacklogs},
	}, s.more...) {
		t.Run(part.name, func(t *testing.T) { part.run(t, s) })
	}
	t.Run("nothing-is-left-behind", func(t *testing.T) { testNothingLeft(t, s) })
}

func testNothingLeft(t *testing.T, s *subject) {
	vhosts, err := s.client(t).VHosts(context.Background())
	must(t, err)
	for _, name := range vhosts {
		if strings.HasPrefix(name, prefix) {
			t.Errorf("vhost %q is left", name)
		}
	}
}
