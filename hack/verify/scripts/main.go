// Command scripts renders the scripts of internal/cluster/nodeops as pods and Jobs get them, and checks them with shellcheck and Erlang's parser.
package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// ignored are findings of shellcheck that do not apply.
var ignored = []string{
	"SC1091", // a sourced file exists only in the image
	"SC2016", // one script writes another in single quotes
	"SC3045", // ulimit -S and -H are not POSIX, but dash and BusyBox have them
}

func main() {
	shellcheck := flag.String("shellcheck", "shellcheck", "the program shellcheck")
	escript := flag.String("escript", "escript", "Erlang's program escript")
	out := flag.String("out", "out/scripts", "the directory for the rendered scripts")
	flag.Parse()
	if err := run(*shellcheck, *escript, *out); err != nil {
		fmt.Fprintln(os.Stderr, "hack/verify/scripts:", err)
		os.Exit(1)
	}
}

func run(shellcheck, escript, out string) error {
	all, err := render()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(out, 0o755); err != nil {
		return err
	}
	files := map[string][]string{} // by extension
	for _, name := range slices.Sorted(maps.Keys(all)) {
		file := filepath.Join(out, name)
		if err := os.WriteFile(file, []byte(all[name]), 0o644); err != nil {
			return err
		}
		files[filepath.Ext(name)] = append(files[filepath.Ext(name)], file)
	}
	err = errors.Join(
		checkCoverage(all),
		check(files[".sh"], shellcheck, "--norc", "--shell=sh", "--exclude="+strings.Join(ignored, ",")),
		check(files[".erl"], escript, "hack/verify/scripts/parse.escript"),
	)
	if err == nil {
		fmt.Printf("%d shell scripts pass shellcheck, and %d Erlang scripts parse\n", len(files[".sh"]), len(files[".erl"]))
	}
	return err
}

func check(files []string, program string, args ...string) error {
	command := exec.Command(program, append(args, files...)...)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	if err := command.Run(); err != nil {
		return fmt.Errorf("%s: %w; correct the source in internal/cluster/nodeops", filepath.Base(program), err)
	}
	return nil
}

var placeholder = regexp.MustCompile(`@[A-Z][A-Z0-9_]*@`)

// checkCoverage fails for a placeholder that was not filled, and for a file that is in no rendered script of its language.
func checkCoverage(all scripts) error {
	var errs []error
	rendered := map[string]string{} // by extension
	for name, text := range all {
		rendered[filepath.Ext(name)] += text
		if left := placeholder.FindString(text); left != "" {
			errs = append(errs, fmt.Errorf("%s: %s has no value", name, left))
		}
	}
	for extension, text := range rendered {
		sources, _ := filepath.Glob("internal/cluster/nodeops/*" + extension) // the pattern is valid
		for _, source := range sources {
			content, err := os.ReadFile(source)
			pattern := placeholder.ReplaceAllString(regexp.QuoteMeta(strings.TrimSpace(string(content))), "(?s:.*)")
			if err == nil && !regexp.MustCompile(pattern).MatchString(text) {
				err = fmt.Errorf("%s is not checked: render it in hack/verify/scripts/render.go", source)
			}
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}
