package observe

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

func TestOnlyLargeDocumentsWaitForALargeParse(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	long := "{}" + strings.Repeat(" ", smallDocument)
	_, _ = inTurn(t.Context(), true, func() (bool, error) {
		for text, waits := range map[string]bool{"{}": false, long: true, "\x1f\x8b": true} {
			_, fromBroker := ParseExport(ended, []byte(text))
			_, fromSpec := ParseDefinitions(ended, desired.Source{Data: map[string]string{"definitions.json": text}})
			if errors.Is(fromBroker, context.Canceled) != waits || errors.Is(fromSpec, context.Canceled) != waits {
				t.Errorf("%d bytes: %v and %v", len(text), fromBroker, fromSpec)
			}
		}
		return true, nil
	})
	func() {
		defer func() { _ = recover() }()
		_, _ = inTurn(t.Context(), true, func() (bool, error) { panic("in the parser") })
	}()
	if len(largeParse) > 0 {
		t.Fatal("a panic keeps the turn")
	}
	if _, err := ParseExport(t.Context(), []byte(long)); err != nil {
		t.Error(err)
	}
}
