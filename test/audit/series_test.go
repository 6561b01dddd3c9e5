package audit

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestEarlierSeriesAreEventsThatRepeatedBeforeTheOffset(t *testing.T) {
	line := func(verb, resource, name string) string {
		return fmt.Sprintf(`{"verb":%q,"user":{"username":"warren"},"objectRef":{"resource":%q,"namespace":"a","name":%q}}`+"\n", verb, resource, name)
	}
	before := line("create", "events", "twice") + line("patch", "events", "twice") + line("create", "events", "once") + line("patch", "services", "once")
	after := line("patch", "events", "once")

	log := Log{File: filepath.Join(t.TempDir(), "audit.log"), From: int64(len(before))}
	if err := os.WriteFile(log.File, []byte(before+after), 0o600); err != nil {
		t.Fatal(err)
	}

	series, err := log.EarlierSeries("warren")
	if err != nil {
		t.Fatal(err)
	}

	for request, want := range map[Request]bool{
		{Verb: "patch", Resource: "events", Namespace: "a", Name: "twice"}:   true,
		{Verb: "create", Resource: "events", Namespace: "a", Name: "twice"}:  true,
		{Verb: "patch", Resource: "events", Namespace: "a", Name: "once"}:    false,
		{Verb: "patch", Resource: "events", Namespace: "b", Name: "twice"}:   false,
		{Verb: "patch", Resource: "services", Namespace: "a", Name: "twice"}: false,
	} {
		if got := series.Contains(request); got != want {
			t.Errorf("Contains(%s) = %t, want %t", request, got, want)
		}
	}
}
