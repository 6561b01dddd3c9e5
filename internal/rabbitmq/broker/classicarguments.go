package broker

// RejectedOnClassic names an argument of a classic queue on one version that another version rejects in a declaration; "" for none.
// It leaves out deprecated features, which a setting can permit.
func RejectedOnClassic(arguments map[string]any, from, to Version) string {
	upTo43 := !from.reaches(firstOf(4, 3)) && to.reaches(firstOf(4, 3))
	downTo3 := from.reaches(firstOf(4, 0)) && !to.reaches(firstOf(4, 0))

	switch {
	case upTo43 && EqualValues(arguments["x-queue-version"], 1):
		return "x-queue-version"
	case upTo43 && arguments["x-consumer-timeout"] != nil:
		return "x-consumer-timeout"
	case downTo3 && arguments["x-queue-leader-locator"] != nil:
		return "x-queue-leader-locator"
	}
	return ""
}
