package cli

import (
	"os"
	"testing"
)

func TestMain(m *testing.M) {
	kinds = os.DirFS("../..")
	os.Exit(m.Run())
}
