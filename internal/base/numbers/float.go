package numbers

// Float converts a count that may be unknown, which is nil.
func Float(n *int64) *float64 {
	if n == nil {
		return nil
	}
	return new(float64(*n))
}
