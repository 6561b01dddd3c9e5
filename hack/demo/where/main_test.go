package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheDemoChoosesAKubernetesOrSaysWhatIsMissing(t *testing.T) {
	for m, want := range map[machine]string{
		{dockerAnswers: true}:                          "kind <nil>",
		{dockerAnswers: true, linux: true, root: true}: "kind <nil>",
		{linux: true, root: true}:                      "local <nil>",
		{linux: true}:                                  "needs root",
		{root: true}:                                   "needs Linux",
	} {
		if got := fmt.Sprintln(m.kubernetes()); !strings.Contains(got, want) {
			t.Errorf("%+v: %q, want %q", m, got, want)
		}
	}
}
