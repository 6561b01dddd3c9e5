package broker

import (
	"fmt"

	"github.com/agnivade/levenshtein"
)

// suggestion names the one of the known keys that differs least from a misspelt one, when it is close enough to be meant.
func suggestion(misspelt string, known []string) string {
	best, distance := "", 3
	for _, key := range known {
		if d := levenshtein.ComputeDistance(misspelt, key); d < distance {
			best, distance = key, d
		}
	}
	if best == "" {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", best)
}
