package cli

import (
	"slices"
	"testing"
)

func TestProgramFor(t *testing.T) {
	for called, want := range map[string]struct {
		program string
		args    []string
	}{
		"/usr/local/bin/warren":                  {"warren", []string{"status"}},
		"/usr/local/bin/kubectl-warren":          {"kubectl warren", []string{"status"}},
		"/usr/local/bin/kubectl_complete-warren": {"kubectl warren", []string{"__complete", "status"}},
	} {
		program, args := programFor(called, []string{"status"})
		if program.DisplayName() != want.program || !slices.Equal(args, want.args) {
			t.Errorf("%s is %s with %v, want %s with %v", called, program.DisplayName(), args, want.program, want.args)
		}
	}
}
