//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

// A node that joins a cluster wipes its data directory, even if the member of a stream already runs there. The refill gives that member
// its files back, also for a stream without messages.
func TestARefillRestoresTheFilesOfAStream(t *testing.T) {
	takesLong(t)
	for _, series := range append([]string{"3.10.8", "4.3.6"}, between()...) {
		t.Run(series, func(t *testing.T) {
			nodes := nodesForFaults(t, series)
			writer, wiped := nodes[0], nodes[2]
			node := wiped.Name + "@localhost"
			for _, stream := range []string{"log", "empty"} {
				declareStream(t, writer, stream, 3)
				membersAre(t, writer, stream, node, true)
			}
			confirmed := publish(t, writer, "log")
			more(t, "log", confirmed)

			_, err := wiped.Run("rabbitmqctl", "-q", "eval", `{ok, Streams} = application:get_env(osiris, data_dir), ok = file:del_dir_r(Streams).`)
			must(t, err)
			more(t, "log", confirmed)
			want := int(confirmed.Load())
			within(t, 3*time.Minute, func() (bool, string) {
				err := run(writer, desired.Refill(node, "wiped"))
				return err == nil, fmt.Sprint(err)
			})

			segments, err := wiped.Run("rabbitmqctl", "-q", "eval",
				`{ok, Streams} = application:get_env(osiris, data_dir), length(filelib:wildcard("*/*.segment", Streams)).`)
			must(t, err)
			if got := strings.TrimSpace(string(segments)); got != "2" {
				t.Fatalf("the node has %s segment files for its two streams", got)
			}
			if got := read(t, wiped, "log", want); got < want {
				t.Errorf("the refilled member has %d of %d confirmed messages", got, want)
			}
		})
	}
}
