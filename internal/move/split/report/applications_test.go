package report

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/splittest"
)

func TestApplicationsShowWhatIsUnknown(t *testing.T) {
	p, no := splittest.Example(), split.Activity{Does: new(false)}
	p.Applications = &split.Applications{More: 7, List: []split.Application{{
		Identity: split.Identity{User: "shop", Name: "<b>\x1b"}, VHost: "/", Connections: 2, Consumes: no,
		Polls:       split.Activity{Does: new(true), Names: []string{"a", "b", "c"}, Inferred: true},
		PublishesTo: split.Activity{Does: new(true)},
	}}}
	var text strings.Builder
	if err := Text(&text, p); err != nil {
		t.Fatal(err)
	}
	want := `<b>\x1b shop ? / 2 - a or b or 1 more yes: ? ? ? and 7 more`
	if !strings.Contains(strings.Join(strings.Fields(text.String()), " "), want) {
		t.Errorf("the text lacks %q:\n%s", want, &text)
	}
	page, err := Page(p, time.Time{})
	for _, want := range []string{"&lt;b&gt;", `data-name="Polls">a or b or c<`, `data-name="Calls">?<`, "7 more applications"} {
		if err != nil || !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %q: %v", want, err)
		}
	}
}
