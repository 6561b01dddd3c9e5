package printable

import (
	"encoding/json"
	"testing"
)

const name = "größe\\.\x1b[2J\a\r\n\t\x7f\u009b\u202e\u2028"

func TestLineAndText(t *testing.T) {
	if got, want := Line(name+"\xff"), `größe\.\x1b[2J\a\r\n\t\x7f\u009b\u202e\u2028\xff`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := Text("a\tb\r\n\x1b"), "a\tb\\r\n\\x1b"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestJSONKeepsTheValue(t *testing.T) {
	text, _ := json.MarshalIndent([]string{name}, "", " ")
	text = JSON(text)
	var back []string
	if err := json.Unmarshal(text, &back); err != nil || back[0] != name || Text(string(text)) != string(text) {
		t.Errorf("%q decodes to %q, %v", text, back, err)
	}
}
