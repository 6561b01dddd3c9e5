package textfile

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unicode/utf16"
)

func gzipped(t *testing.T, raw []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write(raw); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func wide(order binary.AppendByteOrder, text string) (raw []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return raw
}

func TestEveryEncodingGivesTheSameText(t *testing.T) {
	const text = "{\"name\": \"größe-🐇\"}\r\n"
	for name, raw := range map[string][]byte{
		"UTF-8":             []byte(text),
		"UTF-8 with BOM":    []byte("\ufeff" + text),
		"UTF-16LE with BOM": wide(binary.LittleEndian, "\ufeff"+text),
		"UTF-16BE with BOM": wide(binary.BigEndian, "\ufeff"+text),
	} {
		for _, raw := range [][]byte{raw, gzipped(t, raw)} {
			if got, err := Read("-", bytes.NewReader(raw), 1<<20); err != nil || string(got) != text {
				t.Errorf("%s, starting with %x: %q, %v", name, raw[:2], got, err)
			}
		}
	}
}

func TestPlainUTF8IsNotCopied(t *testing.T) {
	raw := []byte("a: größe")
	if text, err := Decode(raw, MaxBytes(1<<20)); err != nil || &text[0] != &raw[0] {
		t.Errorf("got a copy: %q, %v", text, err)
	}
}

func TestReadRejects(t *testing.T) {
	long := bytes.Repeat([]byte(" "), 1<<20+1)
	for want, raw := range map[string][]byte{
		"standard input: too large: the limit is 1 MiB": long,
		"the limit is 1 MiB":                            gzipped(t, long),
		"cannot be unpacked: unexpected EOF":            gzipped(t, []byte("a: b"))[:20],
		"line 2, column 6 is not valid UTF-8":           []byte("a: b\nc: gr\xf6\xdfe"),
		"not a text file":                               []byte("PK\x03\x04\x00\x00"),
		"UTF-16 without a byte order mark":              wide(binary.LittleEndian, "a: b"),
		"line 1, column 6 is not valid UTF-8":           []byte("\ufeffc: gr\xf6\xdfe"),
	} {
		if _, err := Read("-", bytes.NewReader(raw), 1<<20); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if got, err := Read("-", bytes.NewReader(long[1:]), 1<<20); err != nil || len(got) != 1<<20 {
		t.Errorf("at the limit: %d bytes, %v", len(got), err)
	}
}

func TestALargeFileIsRejectedUnread(t *testing.T) {
	path := filepath.Join(t.TempDir(), "large.json")
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, 300<<20)); err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := Read(path, nil, 256<<20)
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, ErrTooLarge) || allocated > 1<<20 {
		t.Errorf("%v, after allocating %d bytes", err, allocated)
	}
}

func TestALargeStreamIsRejectedWithinItsLimit(t *testing.T) {
	const limit = 16 << 20
	stream := bytes.NewReader(make([]byte, 2*limit))

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := Read("-", stream, limit)
	runtime.ReadMemStats(&after)

	if allocated := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, ErrTooLarge) || allocated > limit+1<<20 {
		t.Errorf("%v, after allocating %d bytes", err, allocated)
	}
}

func TestJSONError(t *testing.T) {
	for text, want := range map[string]string{
		"{\n \"ä\": hunter2}":  "invalid JSON at line 2, column 7",
		"{\"a\": 1,\r\n}":      "invalid JSON at line 2, column 1, which follows a comma: remove the comma after the last element",
		"{\n\"a\": true}":      "a has the wrong type at line 2, column 9",
		"{\n\"a\": 1":          "it ends too early, at line 2, column 7",
		"[]":                   "it is not one JSON object",
		" \n":                  "it is empty",
		"<html>hunter2</html>": "it is HTML or XML, such as the error page of a proxy, and not JSON",
	} {
		var into struct {
			A int `json:"a"`
		}
		for _, err := range []error{json.Unmarshal([]byte(text), &into), json.NewDecoder(strings.NewReader(text)).Decode(&into)} {
			if got := JSONError([]byte(text), err); got == nil || got.Error() != want {
				t.Errorf("%q: got %v, want %q", text, got, want)
			}
		}
	}
}

func TestManifests(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"comments", "# one\n---\n# two\n--- # three\nkind: A\n...\n---\n---\nkind: B\n", "document 1=A document 2=B"},
		{"CRLF", "kind: A\r\n---\r\nkind: B\r\n", "document 1=A document 2=B"},
		{"dashes in a value", "kind: A\ntext: |\n  ---\n  kind: B\n", "document 1=A"},
		{"lists", "kind: List\nitems:\n- kind: A\n- {kind: BList, items: [{kind: B}]}\n", "document 1, item 1=A document 1, item 2, item 1=B"},
		{"a kind that is no list", "kind: AllowList\n", "document 1=AllowList"},
		{"JSON stream", "{\n\t\"kind\": \"A\"}\n{\"kind\": \"B\"}", "document 1=A document 2=B"},
		{"flow style", "{kind: A}\n---\n{kind: B}", "document 1=A document 2=B"},
		{"only comments", "# nothing\n", ""},
		{"invalid YAML", "kind: A\n---\nkind: B\n\tx: 1\n", "invalid YAML: line 4: found a tab character that violates indentation"},
		{"a directive", "%YAML 1.1\n---\nkind: A\n--- {kind: B}\n", "document 1=A document 2=B"},
		{"an indented first line", "  kind: A\nb: 1\n", "invalid YAML: line 1: did not find expected <document start>"},
		{"invalid JSON", "{\"kind\": \"A\"\n \"b\": 1}", "invalid JSON at line 2, column 2"},
		{"no object", "kind: A\n---\n- 1\n", "document 2 is not a Kubernetes object with apiVersion and kind"},
	} {
		all, err := Manifests([]byte(c.text))
		var got []string
		for _, m := range all {
			got = append(got, m.Place+"="+m.Kind)
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTemplatesAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"{{- if .Values.on }}\nkind: A\n{{- end }}\n":            "it is a template, with {{ in line 1",
		"{{/*\nA comment\n*/}}\nkind: A\n":                       "it is a template, with {{ in line 1",
		"kind: A\n{{- with .Values.b }}\nb: 1\n":                 "it is a template, with {{ in line 2",
		"kind: A\n\"name\": {{ .Release.Name }}\n":               "it is a template, with {{ in line 2",
		"kind: A\nname: \"{{ include \"name\" . }}\"\n":          "it is a template, with {{ in line 2",
		"conf: |\n  a = 1\n{{ .Values.more | indent 2 }}\n":      "it is a template, with {{ in line 3",
		"# {{ a }}\nb: '{{ c }}'\nd: |-\n\n  {{ e }}\nf: g: h\n": "invalid YAML: line 6",
		`{"a": "{{ b }}" "c": 1}`:                                "invalid JSON",
	} {
		_, err := Manifests([]byte(text))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestManifestsKeepTypes(t *testing.T) {
	all, err := Manifests([]byte("a: &x {v: \"3.10\", b: yes, s: \"no\"}\nc: {<<: *x, b: 9007199254740993}\nd: 2026-01-02\n"))
	const want = `{"a":{"b":true,"s":"no","v":"3.10"},"c":{"b":9007199254740993,"s":"no","v":"3.10"},"d":"2026-01-02"}`
	if err != nil || string(all[0].JSON) != want {
		t.Errorf("got %s, %v", all, err)
	}
}

func TestYAMLErrorsQuoteNoValue(t *testing.T) {
	for _, value := range []string{"*s3cret", "{{s3cret}}", "!!int s3cret", "s3cret: ["} {
		if _, err := Manifests([]byte("kind: Secret\npassword: " + value)); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v", value, err)
		}
	}
}
