package slowtests

import (
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// task is a target of the Makefile that runs go test on packages of test/.
type task struct {
	name, recipe string
	tags         []string
}

var (
	target    = regexp.MustCompile(`(?m)^([a-z0-9-]+):.*\n((?:\t.*\n)+)`)
	tagsFlag  = regexp.MustCompile(` -tags (\S+) .*\./test/`)
	namedTask = regexp.MustCompile(`make ([a-z0-9-]+)$`)

	unitTests = task{name: "test-unit", recipe: "go test ./..."}
)

// tasksOf returns the tasks that pass build tags.
func tasksOf(makefile string) (tasks []task) {
	for _, found := range target.FindAllStringSubmatch(makefile, -1) {
		name, recipe := found[1], found[2]
		if flag := tagsFlag.FindStringSubmatch(recipe); flag != nil {
			tags := strings.Replace(flag[1], "$(SUITE)", ",suite,suite_"+strings.ReplaceAll(name, "-", "_"), 1)
			tasks = append(tasks, task{name, recipe, strings.Split(tags, ",")})
		}
	}
	return tasks
}

func (k task) passes(argument string) bool {
	return slices.Contains(strings.Fields(k.recipe), argument)
}

func (k task) covers(s *suite) bool {
	return k.passes("./...") || k.passes("./"+s.directory) || k.passes("./"+s.directory+"/...")
}

// builds reports whether the task's tags satisfy the file's build constraint.
func (k task) builds(file *ast.File) bool {
	if len(file.Comments) == 0 {
		return true
	}
	condition, err := constraint.Parse(file.Comments[0].List[0].Text)
	if err != nil { // it is an ordinary comment
		return true
	}
	return condition.Eval(func(tag string) bool { return slices.Contains(k.tags, tag) })
}

// fileAt returns nil for the position of a predeclared name.
func (s *suite) fileAt(position token.Pos) *ast.File {
	for _, file := range s.files {
		if file.FileStart <= position && position < file.FileEnd {
			return file
		}
	}
	return nil
}

// needs is what a test requires of the task that runs it.
type needs struct {
	// file declares the test.
	file *ast.File
	// long: the test, or a helper that it calls, reads the flag -long.
	long bool
	// tasks are named by the messages with which it skips.
	tasks []string
}

func (s *suite) tests() map[string]needs {
	functions, tests := map[types.Object]*ast.FuncDecl{}, map[string]needs{}
	for _, file := range s.files {
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				functions[s.Defs[function.Name]] = function
			}
		}
	}
	for _, test := range functions {
		if name := test.Name.Name; strings.HasPrefix(name, "Test") && name != "TestMain" {
			tests[name] = s.needsOf(test, functions)
		}
	}
	return tests
}

func (s *suite) needsOf(test *ast.FuncDecl, functions map[types.Object]*ast.FuncDecl) (n needs) {
	n.file = s.fileAt(test.Pos())
	reached := []*ast.FuncDecl{test}
	for i := 0; i < len(reached); i++ {
		ast.Inspect(reached[i], func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.IfStmt:
				return !onlyParallel(node)
			case *ast.StarExpr:
				n.long = n.long || types.ExprString(node) == "*long"
			case *ast.Ident:
				if helper := functions[s.Uses[node]]; helper != nil && !slices.Contains(reached, helper) {
					reached = append(reached, helper)
				}
			case *ast.CallExpr:
				if strings.HasSuffix(types.ExprString(node.Fun), ".Skip") && len(node.Args) > 0 {
					if named := namedTask.FindStringSubmatch(constant(node.Args[0])); named != nil {
						n.tasks = append(n.tasks, named[1])
					}
				}
			}
			return true
		})
	}
	return n
}

// onlyParallel reports whether a condition decides only on t.Parallel, which changes nothing that a test checks.
func onlyParallel(condition *ast.IfStmt) bool {
	if len(condition.Body.List) != 1 || condition.Else != nil {
		return false
	}
	call, ok := condition.Body.List[0].(*ast.ExprStmt)
	return ok && types.ExprString(call.X) == "t.Parallel()"
}

// selectionFaults finds the tests that are not run in full by exactly one of the tasks, which all cover the package.
func (s *suite) selectionFaults(tasks []task) (faults []string) {
	for test, n := range s.tests() {
		running := slices.DeleteFunc(slices.Clone(tasks), func(k task) bool { return !k.builds(n.file) })
		if len(running) != 1 {
			faults = append(faults, fmt.Sprintf("%s is in %d suites: name one in its file's build constraint", test, len(running)))
			continue
		}

		own := running[0]
		if n.long && !own.passes("-long") {
			faults = append(faults, fmt.Sprintf("%s reads -long, which make %s does not pass", test, own.name))
		}
		for _, name := range n.tasks {
			if name != own.name {
				faults = append(faults, fmt.Sprintf("%s refers to make %s, but is in %s", test, name, own.name))
			}
		}
	}
	return faults
}

// missingHelpers finds what a task could not compile. The linter does not notice it, because it builds all suites together.
func (s *suite) missingHelpers(k task) (faults []string) {
	built := map[*ast.File]bool{}
	for _, file := range s.files {
		built[file] = k.builds(file)
	}

	for use, object := range s.Uses {
		declaring := s.fileAt(object.Pos())
		if declaring != nil && !built[declaring] && built[s.fileAt(use.Pos())] {
			faults = append(faults, fmt.Sprintf("make %s needs %s: move it to a file that suites share", k.name, use.Name))
		}
	}
	return faults
}

func (s *suite) faults(makefile string) []string {
	tasks := slices.DeleteFunc(append(tasksOf(makefile), unitTests), func(k task) bool { return !k.covers(s) })

	faults := s.selectionFaults(tasks)
	for _, k := range tasks {
		faults = append(faults, s.missingHelpers(k)...)
		if strings.Contains(k.recipe, " -run") || strings.Contains(k.recipe, " -skip") {
			faults = append(faults, fmt.Sprintf("make %s selects tests by name: use a build tag", k.name))
		}
	}

	slices.Sort(faults)
	return slices.Compact(faults)
}

func TestEveryTestIsInOneSuite(t *testing.T) {
	makefile := read(t, "Makefile")
	for _, s := range suites(t) {
		for _, fault := range s.faults(makefile) {
			t.Errorf("%s: %s", s.directory, fault)
		}
	}
}

func TestMisplacedTestsAreFound(t *testing.T) {
	in := func(suite string) string {
		return "//go:build e2e && (!suite || suite_" + suite + ")\n\npackage planted\n"
	}
	s := parse(t, "test/planted", map[string]string{
		"shared_test.go": "//go:build e2e\n\npackage planted\nfunc size() bool { return *long }\nfunc TestTwice(t *testing.T) {}",
		"typo_test.go":   in("sloe") + `func TestNever(t *testing.T) {}`,
		"slow_test.go": in("slow") + `func helper() {}
func TestSelected(t *testing.T) { if !*long { t.Skip("takes minutes: make slow") } }`,
		"quick_test.go": in("quick") + `func TestHalf(t *testing.T) { size(); helper() }
func TestMisdirected(t *testing.T) { t.Skip("needs IPv6: make slow") }
func TestShort(t *testing.T) { if !*long { t.Parallel() } }`,
	})
	const makefile = "quick:\n\tgo test -tags e2e$(SUITE) ./test/planted/...\n" +
		"slow: ## help\n\tgo test -tags e2e$(SUITE) ./test/planted -long -run TestSelected $(ARGS)\n"

	want := []string{
		"TestHalf reads -long, which make quick does not pass",
		"TestMisdirected refers to make slow, but is in quick",
		"TestNever is in 0 suites: name one in its file's build constraint",
		"TestTwice is in 2 suites: name one in its file's build constraint",
		"make quick needs helper: move it to a file that suites share",
		"make slow selects tests by name: use a build tag",
	}
	if got := s.faults(makefile); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestATaskPassesItsTagsUnlessATestIsNamed(t *testing.T) {
	for arguments, want := range map[string]string{
		"-v":         " -tags e2e,suite,suite_split_long ",
		"-run TestA": " -tags e2e ",
		"-run=TestA": " -tags e2e ",
	} {
		printed := checkout{t, root}.shell(`make --dry-run split-long "ARGS=$1"`, arguments)
		if !strings.Contains(printed, want) {
			t.Errorf("with ARGS=%s, the command lacks %q: %s", arguments, want, printed)
		}
	}
}

// suiteNames adds the tasks that pass build tags to the names, and sorts them. It leaves out test-series, which versions-long calls.
func suiteNames(t *testing.T, names ...string) []string {
	names = append(names, "faults-calls") // the only suite of tests outside the gate that needs no build tag
	for _, k := range tasksOf(read(t, "Makefile")) {
		if k.name != "test-series" {
			names = append(names, k.name)
		}
	}
	slices.Sort(names)
	return names
}

func TestTheScheduleHasEverySuiteOutsideTheGateOnce(t *testing.T) {
	got := []string{"test-contract", "test-smoke"} // the gate's
	workflow := strings.ReplaceAll(read(t, ".github/workflows/scheduled.yaml"), "test-releases", "test-upgrade")
	for _, found := range regexp.MustCompile(`(?m)^ +- ([a-z0-9-]+)$`).FindAllStringSubmatch(workflow, -1) {
		got = append(got, found[1])
	}
	slices.Sort(got)

	if want := suiteNames(t, "verify-builds"); !slices.Equal(got, want) {
		t.Errorf("the workflows run %q, want %q", got, want)
	}
}
