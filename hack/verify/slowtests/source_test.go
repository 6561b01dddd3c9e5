// Package slowtests checks the suites that make test does not run, so that they cannot go stale unnoticed.
package slowtests

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const root = "../../.."

// suite has the tests of one directory, whatever their build tags. Only the names that they declare themselves are resolved.
type suite struct {
	directory string
	positions *token.FileSet
	files     []*ast.File
	types.Info
}

type noImports struct{}

func (noImports) Import(string) (*types.Package, error) { return nil, errors.New("not needed") }

func parse(t *testing.T, directory string, sources map[string]string) *suite {
	t.Helper()
	s := &suite{directory: directory, positions: token.NewFileSet()}
	s.Defs, s.Uses, s.Types = map[*ast.Ident]types.Object{}, map[*ast.Ident]types.Object{}, map[ast.Expr]types.TypeAndValue{}
	for name, source := range sources {
		file, err := parser.ParseFile(s.positions, name, source, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		file.Name.Name = "suite" // a directory can have an internal and an external test package
		s.files = append(s.files, file)
	}
	config := types.Config{Importer: noImports{}, Error: func(error) {}}
	_, _ = config.Check(directory, s.positions, s.files, &s.Info) // imported names are errors
	return s
}

func suites(t *testing.T) (all []*suite) {
	t.Helper()
	paths, err := filepath.Glob(root + "/test/*/*_test.go")
	if err != nil || len(paths) == 0 {
		t.Fatal("no tests were found:", err)
	}
	sources := map[string]map[string]string{}
	for _, path := range paths {
		name := strings.TrimPrefix(path, root+"/")
		if sources[filepath.Dir(name)] == nil {
			sources[filepath.Dir(name)] = map[string]string{}
		}
		sources[filepath.Dir(name)][name] = read(t, name)
	}
	for directory, files := range sources {
		all = append(all, parse(t, directory, files))
	}
	return all
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// object is the variable, field or function that an expression names, or nil.
func (s *suite) object(e ast.Expr) types.Object {
	switch e := e.(type) {
	case *ast.Ident:
		return s.ObjectOf(e)
	case *ast.SelectorExpr:
		return s.ObjectOf(e.Sel)
	}
	return nil
}
