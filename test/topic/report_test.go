package topic

import (
	"slices"
	"testing"
)

func TestReportFindsLostAndDuplicatedMessages(t *testing.T) {
	paid, all := Queue{"paid", "order.paid"}, Queue{"all", "order.#"}
	applications := []Application{{Name: "shop", Queues: []Queue{paid}}, {Name: "audit", Queues: []Queue{all}}}
	const shop = "connected old\nconfirmed order.paid 1\nconfirmed order.sent 2\nconfirmed user.new 3\n"
	earlier := []podLog{parse(shop + "confirmed order.paid 4"), parse("connected old\n")}
	later := []podLog{
		parse(shop + "confirmed order.paid 45\nconsumed paid 1\nerror \"closed\"\nconnected old\nconnected new\nconsumed paid 1\n"),
		parse("connected old\nconsumed all 2\nconsumed all 45\n"),
	}
	reports := report(applications, earlier, later)
	got, want := slices.Concat(reports[0].Counts, reports[1].Counts), []Count{{paid, 1, 1, 1}, {all, 2, 1, 0}}
	if !slices.Equal(got, want) {
		t.Errorf("the counts are %v, want %v", got, want)
	}
	if got, want := reports[0].Clusters, []string{"old", "new"}; !slices.Equal(got, want) {
		t.Errorf("the clusters are %v, want %v", got, want)
	}
	if got, want := lost(reports), "1 of 2 confirmed messages were consumed from all"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
