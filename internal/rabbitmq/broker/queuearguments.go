package broker

// queueArguments are those that not every type of queue takes. Declaring a queue of another type with one is refused; names that no
// type has are taken by all. test/broker compares every row with real brokers.
var queueArguments = map[string][]QueueType{
	"x-max-priority":              {Classic},
	"x-queue-mode":                {Classic},
	"x-queue-version":             {Classic},
	"x-queue-master-locator":      {Classic},
	"x-expires":                   {Classic, Quorum},
	"x-message-ttl":               {Classic, Quorum},
	"x-dead-letter-exchange":      {Classic, Quorum},
	"x-dead-letter-routing-key":   {Classic, Quorum},
	"x-max-length":                {Classic, Quorum},
	"x-overflow":                  {Classic, Quorum},
	"x-single-active-consumer":    {Classic, Quorum},
	"x-dead-letter-strategy":      {Quorum},
	"x-max-in-memory-length":      {Quorum},
	"x-max-in-memory-bytes":       {Quorum},
	"x-quorum-initial-group-size": {Quorum},
	"x-delivery-limit":            {Quorum},
}

// TakesArgument tells whether a queue of type t may be declared with this argument.
func (t QueueType) TakesArgument(name string) bool {
	types, particular := queueArguments[name]
	if !particular {
		return true
	}
	for _, one := range types {
		if one == t {
			return true
		}
	}
	return false
}
