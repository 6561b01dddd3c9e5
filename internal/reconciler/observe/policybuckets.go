package observe

import (
	"hash/crc32"
	"slices"
	"strconv"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// indexBuckets bounds the keys of an index whose values are mostly unique. An informer keeps two maps for each key, which would take
// as much memory as the QueuePolicies themselves.
const indexBuckets = 2048

func bucketed(index string) bool { return index == IndexPolicyName || index == IndexPolicyClaim }

// PolicyIndexes make the keys of the informer's indexes.
var PolicyIndexes = func() map[string]func(*v1alpha1.QueuePolicy) []string {
	out := map[string]func(*v1alpha1.QueuePolicy) []string{}
	for index, values := range policyValues {
		out[index] = func(p *v1alpha1.QueuePolicy) (keys []string) {
			for _, value := range values(p) {
				keys = append(keys, indexKey(index, value))
			}
			return keys
		}
	}
	return out
}()

func indexKey(index, value string) string {
	if !bucketed(index) {
		return value
	}
	return strconv.Itoa(int(crc32.ChecksumIEEE([]byte(value)) % indexBuckets))
}

// hasValue tells the QueuePolicies with a value from the others under its key.
func hasValue(p *v1alpha1.QueuePolicy, index, value string) bool {
	return !bucketed(index) || slices.Contains(policyValues[index](p), value)
}
