package target

import (
	"errors"
	"time"
)

// OrphanAfter is how long a QueuePolicy that is being deleted waits for a broker that does not let its policy be removed.
const OrphanAfter = 10 * time.Minute

// NoSecretAfter is how long one waits for a connection Secret that does not exist: without it nobody can remove anything.
const NoSecretAfter = time.Minute

// ErrNoSecret is the failure to reach a broker whose connection Secret is gone.
var ErrNoSecret = errors.New("it does not exist in this namespace")

// Patience is how long a deletion waits for a broker after this failure.
func Patience(failure error) time.Duration {
	if errors.Is(failure, ErrNoSecret) {
		return NoSecretAfter
	}
	return OrphanAfter
}
