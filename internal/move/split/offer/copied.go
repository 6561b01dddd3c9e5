package offer

// Copied reports whether a target from a template gets this setting from the source.
func Copied(key string) bool {
	_, copied := ruleFor(key)
	return copied
}
