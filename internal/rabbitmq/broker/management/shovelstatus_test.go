package management

import "testing"

func TestTheLeftoverStatusOfAShovelIsIgnored(t *testing.T) {
	status := func(state, since string) shovelReply {
		return shovelReply{VHost: "/", Name: "link", State: state, Since: "2027-01-02 " + since}
	}
	inOtherVHost := shovelReply{VHost: "other", Name: "link", State: "running"}

	for name, c := range map[string]struct{ leftover, current shovelReply }{
		"the successor runs":             {status("starting", "9:59:59"), status("running", "10:00:00")},
		"it runs within the same second": {status("starting", "7:17:50"), status("running", "7:17:50")},
		"the successor is down":          {status("running", "9:59:59"), status("terminated", "10:00:00")},
	} {
		for _, replies := range [][]shovelReply{{c.leftover, c.current, inOtherVHost}, {c.current, inOtherVHost, c.leftover}} {
			if runs := runsFrom(replies); len(runs) != 2 || string(runs[0].State) != c.current.State {
				t.Errorf("%s: %+v", name, runs)
			}
		}
	}
}
