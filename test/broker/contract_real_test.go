//go:build broker && (!suite || suite_test_contract)

package broker_test

import (
	"testing"
)

// TestContract runs on real brokers of 3.10 and 4.3. They are started with hack/local, or, where that cannot run, named by environment
// variables that hold either a URL with credentials (http://user:password@host:15672) or JSON:
//
//	{"management":"http://host:15672","prometheus":"http://host:15692","username":"u","password":"p",
//	 "exec":["docker","exec","name"]}
//
// exec is put before rabbitmqctl commands; without it the case of switched-off statistics fails. The federation,
// federation management, sharding and shovel plugins must be on. A broker that cannot be had is a failure, never a skip.
func TestContract(t *testing.T) {
	runOnRealBroker(t, "3.10.8", "WARREN_BROKER_3_10")
	runOnRealBroker(t, "4.3.6", "WARREN_BROKER_4_3")
}
