package migration

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestNoShovelIsWrittenWhileEventsWouldDiscloseItsPassword(t *testing.T) {
	for name, change := range map[string]func(*Input){
		"outdated": func(*Input) {},
		"missing":  func(in *Input) { clear(in.Shovels) },
	} {
		for cause, want := range map[string]bool{"": true, "a user reads the events": false} {
			in := fetchingTwo(broker.Remote{Connects: true})
			in.Discloses = cause
			change(&in)

			if written := len(replacedIn(t, &in, broker.ShovelRunning)) > 0; written != want {
				t.Errorf("%s shovels, with the cause %q: written is %t", name, cause, written)
			}
		}
	}
}
