package ownership

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestOwners(t *testing.T) {
	const ofMigration = "warren-0123456789ab-0123456789abcdef"
	const ofSplit = ofMigration + "-relay"
	madeFor := map[string]any{MadeFor: "shop/orders"}

	for name, c := range map[string]struct{ got, want Owner }{
		"queue":                        {OfQueue(&broker.Queue{Name: "orders", Policy: new("ha")}), Application},
		"queue with a similar name":    {OfQueue(&broker.Queue{Name: "warren-street"}), Application},
		"moved queue":                  {OfQueue(&broker.Queue{Name: "orders", Policy: new(CarriedPrefix + "1")}), Application},
		"relay":                        {OfQueue(&broker.Queue{Name: "orders", Policy: new(ofSplit)}), Split},
		"outbox without its policy":    {OfQueue(&broker.Queue{Name: ofSplit + "-out"}), Split},
		"buffer of a helper":           {OfQueue(&broker.Queue{Name: "federation: bus -> a:" + ofSplit + "-helper"}), Split},
		"buffer of a user's upstream":  {OfQueue(&broker.Queue{Name: "federation: bus -> a:bus"}), Application},
		"transit queue":                {OfQueue(&broker.Queue{Name: ofMigration}), Migration},
		"dead-letter queue":            {OfQueue(&broker.Queue{Name: "dead", Arguments: madeFor}), QueuePolicy},
		"relay of a dead-letter queue": {OfQueue(&broker.Queue{Name: "dead", Arguments: madeFor, Policy: new(ofSplit)}), Split},
		"dead-letter exchange":         {OfExchange(&broker.Exchange{Name: "dlx", Arguments: madeFor}), QueuePolicy},
		"gate":                         {OfExchange(&broker.Exchange{Name: "warren-closed"}), Migration},
		"exchange with a similar name": {OfExchange(&broker.Exchange{Name: "warren-closed-shops"}), Application},
		"policy":                       {OfPolicy("ha"), Application},
		"policy of relays":             {OfPolicy(ofSplit), Split},
		"keeper":                       {OfPolicy(KeeperPrefix + "1"), QueuePolicy},
		"carried policy":               {OfPolicy(CarriedPrefix + "1"), Migration},
		"policy of an upgrade":         {OfPolicy(broker.UnlimitedPolicy), WorkloadCluster},
		"user":                         {OfUser("shop", []string{"management"}), Application},
		"managed user":                 {OfUser("shop", []string{"management", UserTagPrefix + "shop/app"}), WorkloadUser},
		"user of a link":               {OfUser(ofSplit+"-1-2", nil), Split},
		"user of a benchmark":          {OfUser("warren-bench-1", []string{BenchmarkTag}), Benchmark},
		"administrator":                {OfUser(AdminUser, nil), WorkloadCluster},
		"vhost":                        {OfVHost("/"), Application},
		"vhost of a benchmark":         {OfVHost("warren-bench-1"), Benchmark},
	} {
		if c.got != c.want {
			t.Errorf("%s: the owner is %s, want %s", name, c.got, c.want)
		}
	}
}
