package textfile

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
)

func TestPastedTextIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"```yaml\nkind: A\n```\n":              "line 1 has a Markdown code fence",
		"Apply this:\n\n```\nkind: A\n```\n":   "line 3 has a Markdown code fence",
		"kind: A\r\n~~~\r\n":                   "line 2 has a Markdown code fence",
		"kind:\u00a0A\nspec: {}\n":             "line 1, column 6 has a no-break space",
		"kind\u00a0: A\n":                      "line 1, column 5 has a no-break space",
		"spec:\n\u00a0\u00a0replicas: 3\n":     "line 2, column 1 has a no-break space",
		"spec:\n  queues:\n  -\u00a0^a\n":      "line 3, column 4 has a no-break space",
		"queues: ['a',\u00a0'b']\n":            "line 1, column 14 has a no-break space",
		"pattern: ^orders\u200b\n":             "line 1, column 17 has an invisible character (U+200B)",
		"kind: A\n---\n\ufeffkind: B\n":        "line 3, column 1 has an invisible character (U+FEFF)",
		"version: “4.3”\n":                     "line 1, column 10 has a typographic quote",
		"queues: [a, ‘^b’]\n":                  "line 1, column 13 has a typographic quote",
		"classes:\n– name: a\n":                "line 2, column 1 has a typographic dash",
		"{\n\u00a0\"kind\": \"A\",\n\"a\":}\n": "line 2, column 1",
	} {
		if _, err := Manifests([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestTheUsersOwnTextIsNotTakenForPasted(t *testing.T) {
	for _, text := range []string{
		"a: \"\u00a0b\u00a0\"\n",
		"a: '“b”'\n",
		"a: 10\u00a0GiB of “work” – at most\n",
		"a: [\"b,\u00a0c\", \"“d”\"]\n",
		"# \u00a0“a”\u00a0\nb: c # d\u00a0\n",
		"a: | # notes\n  ```\n  \u00a0b: “c”\n  ```\n",
	} {
		if _, err := Manifests([]byte(text)); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestPastedJSONIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"```json\n{}\n```":  "line 1, column 1, which has a Markdown code fence",
		"{\"a\":\u00a01}":   "line 1, column 6, which has a no-break space",
		"{“a”: 1}":          "line 1, column 2, which has a typographic quote",
		"{\"a\": 1 // b\n}": "line 1, column 9, which has a comment",
		"{\"a\": [1,\n]}":   "line 2, column 1, which follows a comma",
	} {
		_, err := jsonDocuments([]byte(text))
		if err = JSONError([]byte(text), err); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestTheLimitCountsWhatAliasesExpandTo(t *testing.T) {
	repeated := func(times int) string {
		return "a: &a " + strings.Repeat("x", 100_000) + "\nb:\n" + strings.Repeat("- *a\n", times)
	}
	nested := "a0: &a0 x\n"
	for i := range 100 {
		nested += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}

	for name, text := range map[string]string{
		"one value": repeated(900), "aliases of aliases": nested, "several documents": strings.Repeat(repeated(100)+"---\n", 2),
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Manifests([]byte(text))
		runtime.ReadMemStats(&after)

		if !errors.Is(err, ErrTooLarge) || !strings.Contains(err.Error(), "aliases") {
			t.Errorf("%s: got %v", name, err)
		}
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > uint64(MaxManifestBytes) {
			t.Errorf("%s: the rejection allocated %d MiB", name, allocated>>20)
		}
	}

	if all, err := Manifests([]byte(repeated(3))); err != nil || len(all[0].JSON) < 400_000 {
		t.Errorf("aliases within the limit were not expanded: %v", err)
	}
}
