package object

import (
	"crypto/sha256"
	"encoding/hex"
)

const (
	// LabelManagedBy marks what Warren made; its caches hold nothing else.
	LabelManagedBy = "app.kubernetes.io/managed-by"
	// ManagedBy is the value of LabelManagedBy.
	ManagedBy = "warren"
)

// LabelValue is a name as the value of a label, which may have 63 characters. Of a longer one the end is a hash.
func LabelValue(name string) string {
	const most, hashed = 63, 10
	if len(name) <= most {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return name[:most-hashed-1] + "-" + hex.EncodeToString(sum[:])[:hashed]
}
