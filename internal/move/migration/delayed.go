package migration

import (
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// delayedFor returns why the queues stay to which an exchange may yet route delayed messages, by their names.
func delayedFor(source *topology.Vhost) map[string]string {
	reasons := map[string]string{}
	router := topology.NewRouter(*source)
	for _, e := range source.Exchanges {
		delayed := link.Delaying(e, source)
		if delayed == "" {
			continue
		}
		for _, queue := range router.Possible(e.Name, nil).Names() {
			reasons[queue] = "the source still has " + delayed
		}
	}
	return reasons
}
