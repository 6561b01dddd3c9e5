package slowtests

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// foreign are the expected phrases that are not the product's, with their authors.
var foreign = map[string]string{
	"Cluster minority/secondary status detected":      "RabbitMQ",
	"RabbitMQ Management":                             "RabbitMQ",
	"unknown delivery tag":                            "RabbitMQ",
	"Insufficient memory":                             "kube-scheduler",
	"exceeded quota: one-pod":                         "kube-apiserver",
	"the rate limit is exceeded":                      "hack/tools/snapshots",
	"runtime-ha condition met":                        "kubectl",
	"Starting workers":                                "controller-runtime",
	"Read-only file system":                           "Linux",
	"kubectl delete":                                  "shell.Command",
	"rabbitmqctl stop":                                "shell.Command",
	"To discard its data: kubectl":                    "shell.Command",
	"## Split without relays":                         "the manual",
	"- name: admin":                                   "the manual",
	"kubectl apply":                                   "the manual",
	"cut off":                                         "test/report",
	"outside its chart":                               "test/report",
	"wider than the screen":                           "test/report",
	"the page asked for https://warren.invalid/x.png": "test/report",
}

var (
	search = regexp.MustCompile(`^(strings|bytes)\.(Contains|Has(Pre|Suf)fix|Cut\w*|Index|Count)$`)
	verb   = regexp.MustCompile(`%[-+# \d.]*[a-zA-Z]`)
	// A phrase has two words. Names, reasons and numbers alone are not phrases.
	twoWords = regexp.MustCompile(`(^| )[a-zA-Z]{2,}[:;,.]? (\S+ )*[a-zA-Z]{2,}[:;,.]?( |$)`)
)

// flow has the expressions that each variable, parameter and field can get its value from.
type flow struct {
	*suite
	sources map[types.Object][]ast.Expr
}

func (f flow) add(to types.Object, from ast.Expr) {
	if to != nil {
		f.sources[to] = append(f.sources[to], from)
	}
}

func (f flow) record(node ast.Node) {
	switch n := node.(type) {
	case *ast.AssignStmt:
		for i := range min(len(n.Lhs), len(n.Rhs)) {
			f.add(f.object(n.Lhs[i]), n.Rhs[i])
		}
	case *ast.ValueSpec:
		for i, value := range n.Values {
			f.add(f.object(n.Names[i]), value)
		}
	case *ast.RangeStmt:
		f.add(f.object(n.Value), n.X)
	case *ast.CallExpr:
		if function := f.object(n.Fun); function != nil {
			if signature, ok := function.Type().(*types.Signature); ok && signature.Params().Len() > 0 {
				for i, argument := range n.Args {
					f.add(signature.Params().At(min(i, signature.Params().Len()-1)), argument)
				}
			}
		}
	case *ast.CompositeLit:
		if f.TypeOf(n) == nil {
			return
		}
		fields, isStruct := f.TypeOf(n).Underlying().(*types.Struct)
		for i, element := range n.Elts {
			if pair, keyed := element.(*ast.KeyValueExpr); keyed && isStruct {
				f.add(f.object(pair.Key), pair.Value)
			} else if isStruct && i < fields.NumFields() {
				f.add(fields.Field(i), element)
			}
		}
	}
}

// literals adds the string literals that can become a part of an expression's value.
func (f flow) literals(e ast.Expr, seen map[ast.Expr]bool) {
	if seen[e] {
		return
	}
	seen[e] = true
	var parts []ast.Expr
	switch e := e.(type) {
	case *ast.BinaryExpr:
		parts = []ast.Expr{e.X, e.Y}
	case *ast.CompositeLit:
		parts = e.Elts
	case *ast.KeyValueExpr:
		parts = []ast.Expr{e.Value}
	case *ast.IndexExpr:
		parts = []ast.Expr{e.X}
	case *ast.CallExpr:
		if parts = []ast.Expr{e.Fun}; slices.Contains([]string{"fmt.Sprintf", "[]byte"}, types.ExprString(e.Fun)) {
			parts = e.Args
		}
	case *ast.FuncLit:
		for node := range ast.Preorder(e) {
			if result, ok := node.(*ast.ReturnStmt); ok {
				parts = append(parts, result.Results...)
			}
		}
	default:
		parts = f.sources[f.object(e)]
	}
	for _, part := range parts {
		f.literals(part, seen)
	}
}

// expected returns the phrases that the suite searches a text for, directly or through its helpers, each with one of its positions.
func (s *suite) expected() map[string]token.Position {
	f, needles := flow{s, map[types.Object][]ast.Expr{}}, []ast.Expr{}
	for _, file := range s.files {
		for node := range ast.Preorder(file) {
			f.record(node)
			call, ok := node.(*ast.CallExpr)
			if ok && tagged(file) && search.MatchString(types.ExprString(call.Fun)) {
				needles = append(needles, call.Args[1])
			}
		}
	}
	seen, phrases := map[ast.Expr]bool{}, map[string]token.Position{}
	for _, needle := range needles {
		f.literals(needle, seen)
	}
	for e := range seen {
		for _, part := range verb.Split(constant(e), -1) {
			if part = strings.TrimSpace(part); twoWords.MatchString(part) {
				phrases[part] = s.positions.Position(e.Pos())
			}
		}
	}
	return phrases
}

// tagged is false for the files that make test-unit runs.
func tagged(file *ast.File) bool {
	return !unitTests.builds(file)
}

func constant(node ast.Node) string {
	if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		text, _ := strconv.Unquote(literal.Value)
		return text
	}
	return ""
}

// stringsOf returns a Go file's string literals, one to a line. Adjacent literals, such as those that + joins, are one string.
func stringsOf(t *testing.T, name string) string {
	file, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for node := range ast.Preorder(file) {
		if literal, ok := node.(*ast.BasicLit); ok {
			out.WriteString(constant(literal))
		} else {
			out.WriteByte('\n')
		}
	}
	return out.String()
}

// productText has the strings of the product's Go files, and its scripts and templates. Comments in Go files do not count.
func productText(t *testing.T) string {
	var out strings.Builder
	for _, top := range []string{"api", "client", "controllers", "internal"} {
		err := fs.WalkDir(os.DirFS(root), top, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && (entry.Name() == "testdata" || strings.HasSuffix(name, "test")):
				return fs.SkipDir
			case entry.IsDir(), strings.HasSuffix(name, "_test.go"), strings.HasSuffix(name, ".md"):
			case strings.HasSuffix(name, ".go"):
				out.WriteString(stringsOf(t, name))
			default:
				out.WriteString(read(t, name))
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return out.String()
}

func TestTheProductWritesEveryExpectedPhrase(t *testing.T) {
	product, unused := productText(t), maps.Clone(foreign)
	for _, s := range suites(t) {
		for phrase, at := range s.expected() {
			if delete(unused, phrase); foreign[phrase] == "" && !strings.Contains(product, phrase) {
				t.Errorf("%s: no string of the product contains %q: assert a reason, a status field or an object's name; "+
					"if other software writes it, add it to foreign in hack/verify/slowtests", at, phrase)
			}
		}
	}
	for phrase := range unused {
		t.Errorf("no test expects %q: remove it from foreign", phrase)
	}
}

func TestPhrasesAreFollowedThroughHelpers(t *testing.T) {
	s := parse(t, "planted", map[string]string{"planted_test.go": `//go:build e2e

package planted

import ("fmt"; "strings"; "testing")

type stage struct{ *testing.T }

func (s stage) has(what string, parts ...string) {
	for _, part := range parts {
		if !strings.Contains(s.Name(), part) {
			s.Error(what, "is not there")
		}
	}
}

func each(name func(int) string) { stage{}.has("only a description", name(1)) }

func TestPlanted(t *testing.T) {
	strings.HasPrefix("the text itself", "by a call")
	stage{t}.has("only a description", "OneWord", "pod "+t.Name()+"-2: by a helper", fmt.Sprintf("before a verb %d after a verb", 1))
	each(func(int) string { return "by a function" })
	local := func(text string) { strings.Cut("", text) }
	for _, c := range []struct{ name, says string }{{"only a name", "by a field"}, {says: "by a key"}} {
		local(c.says)
	}
}`})
	want := []string{"-2: by a helper", "after a verb", "before a verb", "by a call", "by a field", "by a function", "by a key"}
	if got := slices.Sorted(maps.Keys(s.expected())); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
