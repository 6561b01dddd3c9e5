package outage

import (
	"testing"
	"time"
)

func TestOnlyTheMessagesOfAReconnectMayBeLost(t *testing.T) {
	// The cutover lasts from the fourth message to the twelfth.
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
		if got := Unexplained(messagesOf(c.messages), []Cutover{{From: at(3), Until: at(11)}}, 30*time.Second); len(got) != c.want {
			t.Errorf("%s: %d losses are unexplained, want %d", c.name, len(got), c.want)
		}
	}
}

func TestADelayExtendsOnlyTheOutagesOfItsCutover(t *testing.T) {
	cutovers := []Cutover{{From: at(1), Until: at(5), Delay: 10 * time.Second}, {From: at(8), Until: at(12)}}

	got := Unexplained(messagesOf(".xxxxx..xxxxx."), cutovers, 30*time.Second)
	if len(got) != 5 || !got[0].Sent.Equal(at(8)) {
		t.Errorf("got %v, want the second outage", got)
	}
}

func TestTheOrderOfCutoversDoesNotMatter(t *testing.T) {
	laterFirst := []Cutover{{From: at(3), Until: at(11)}, {From: at(0), Until: at(3)}}

	if got := Unexplained(messagesOf("...x.x.x.x.x."), laterFirst, 30*time.Second); len(got) > 0 {
		t.Errorf("unexplained: %v", got)
	}
}

func at(i int) time.Time { return time.Unix(int64(10*i), 0) }

// messagesOf has a message for each character, ten seconds after the last; x is lost.
func messagesOf(marks string) (messages []Message) {
	for i, mark := range marks {
		messages = append(messages, Message{Sent: at(i), Received: mark != 'x'})
	}
	return messages
}
