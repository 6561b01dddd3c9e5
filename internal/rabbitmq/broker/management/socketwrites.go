package management

import "time"

// mostHeartbeats is how many an idle connection has received: two in each timeout.
func (r connectionReply) mostHeartbeats(now time.Time) int64 {
	if r.Heartbeat <= 0 || r.ConnectedAt <= 0 {
		return 0
	}
	return max(0, now.UnixMilli()-r.ConnectedAt) / (500 * r.Heartbeat)
}

// unexplainedWrites allows one write to the socket for everything that the channels count. A busy broker combines several into one
// write, so the result can be too low.
func (r connectionReply) unexplainedWrites(channels []channelReply, now time.Time) int64 {
	explained := setupWrites + r.mostHeartbeats(now)
	for _, channel := range channels {
		counted := channel.Stats
		explained += setupWrites + counted.Delivered + counted.GotEmpty + counted.Confirmed + counted.Returned

		// Each publish and each acknowledgement may have had a commit of its own.
		if channel.Transactional {
			explained += counted.Published + counted.Delivered
		}
	}
	return max(0, int64(r.Writes.Value)-explained)
}
