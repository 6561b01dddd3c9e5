//go:build !suite

package broker_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// TestContractOfTheFakes holds the in-memory broker to what TestContract proves of real ones.
func TestContractOfTheFakes(t *testing.T) {
	for _, version := range []string{brokertest.V3, brokertest.V4} {
		t.Run("fake-"+version, func(t *testing.T) {
			t.Parallel()
			runContract(t, fake(t, version))
		})
	}
}

// TestTheFakeRejectsWhatEachSeriesRejects runs, for the versions that the fake only pretends to be, what make versions-long checks on the
// real ones.
func TestTheFakeRejectsWhatEachSeriesRejects(t *testing.T) {
	for _, version := range []string{"3.12.13", "3.13.7", "4.0.5", "4.1.3", "4.2.5"} {
		t.Run(version, func(t *testing.T) {
			dialect := brokertest.V4
			if version < "4" {
				dialect = brokertest.V3
			}
			server, s := brokertest.New(t, dialect), newSubject(t, version)
			server.Pretend(version)
			s.url, s.username, s.password = server.URL(), "guest", "a secret"
			s.leaks = func(*testing.T) int { return server.Leaks() }
			testShovelArguments(t, s)
			testMissingObjects(t, s)
		})
	}
}
