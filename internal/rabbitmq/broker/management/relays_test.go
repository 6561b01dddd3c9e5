package management

import (
	"encoding/json"
	"testing"
)

func TestTheConsumersOfLinksAreRecognised(t *testing.T) {
	for arguments, want := range map[string]bool{
		`{"x-priority": -1099511627776}`:            true,
		`{"x-priority": 1099511627776}`:             true,
		`{"x-priority": -10, "warren-relay": true}`: true,
		`{"x-priority": -10}`:                       false,
		`{"x-priority": 2147483647}`:                false,
		`[]`:                                        false,
	} {
		if got := ofRelay(optionalTable(json.RawMessage(arguments))); got != want {
			t.Errorf("%s: %t", arguments, got)
		}
	}
}
