package broker

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

// A value that is accepted stays one line of rabbitmq.conf, and no part of it becomes a comment.
func FuzzConfigValue(f *testing.F) {
	for _, seed := range []string{"plain", "a#b", "'a#b'", "'a'#b", "a\nb", "'", "''"} {
		f.Add(seed, true)
		f.Add(seed, false)
	}
	f.Fuzz(func(t *testing.T, value string, quotes bool) {
		text, fault := Capabilities{QuotedConfigValues: quotes}.ConfigText("key", value)
		quoted := quotes && strings.Count(text, "'") == 2 && strings.HasPrefix(text, "'") && strings.HasSuffix(text, "'")
		if fault == "" && (!strings.Contains(text, value) || strings.ContainsAny(text, "\r\n") ||
			(strings.Contains(text, "#") && !quoted)) {
			t.Fatalf("%q is written as %q", value, text)
		}
	})
}

// The scan of JSONLimits counts the objects that the decoder finds.
func FuzzJSONShape(f *testing.F) {
	for _, seed := range []string{`{"a":[1,{},[]],"b":"[\"{"}`, `["\\",null]`, "]]{"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var shape jsonShape
		shape.scan(text)
		if !json.Valid(text) {
			return
		}
		objects, decoder := 0, json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		for token, err := decoder.Token(); err == nil; token, err = decoder.Token() {
			if token == json.Delim('{') {
				objects++
			}
		}
		if shape.objects != objects || len(shape.open) > 0 || shape.inString {
			t.Fatalf("%+v, and the decoder finds %d objects", shape, objects)
		}
	})
}
