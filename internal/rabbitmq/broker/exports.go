package broker

import "context"

// Definer reads and merges the definitions of a broker: all that it has but messages. They are JSON in the broker's own form, which
// package definitions reads and writes.
type Definer interface {
	// Definitions are all there are, in one read. The hashes of passwords are among them.
	Definitions(ctx context.Context) ([]byte, error)
	// Import makes what is missing and changes what can change; queues, exchanges and bindings that exist stay as they are. It is not atomic:
	// after an error of kind Invalid a part may be there, and after success something may be missing.
	Import(ctx context.Context, document []byte) error
}
