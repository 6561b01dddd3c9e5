package outage

import (
	"testing"
	"time"
)

func TestOnlyTheMessagesOfAReconnectMayBeLost(t *testing.T) {
	// A character is a message, ten seconds after the last; x is lost. The cutover lasts from the fourth to the twelfth.
	at := func(i int) time.Time { return time.Unix(int64(10*i), 0) }
	for _, c := range []struct {
		name, messages string
		want           int
	}{
		{"no loss", "...............", 0},
		{"one reconnect", "....xxx........", 0},
		{"before the cutover", ".x.............", 1},
		{"after the cutover", ".............x.", 1},
		{"the whole cutover", "...xxxxxxxxx...", 9},
		{"no return", "....xx", 2},
		{"more outages than closes", "...x.x.x.x.x...", 1},
	} {
		var messages []Message
		for i, mark := range c.messages {
			messages = append(messages, Message{Sent: at(i), Received: mark != 'x'})
		}

		if got := Unexplained(messages, []Cutover{{From: at(3), Until: at(11)}}, 30*time.Second); len(got) != c.want {
			t.Errorf("%s: %d losses are unexplained, want %d", c.name, len(got), c.want)
		}
	}
}
