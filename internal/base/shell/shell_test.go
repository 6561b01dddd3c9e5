package shell_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/base/shell/shelltest"
)

func TestEveryWordArrivesUnchanged(t *testing.T) {
	words := []string{shelltest.Hostile, "", "/", "-p", "$(echo a)", "`echo a`", "it's", "a b", "*", "~", "#a", "{a,b}", "größe", "\xff",
		"\t1", "\\c\a", "\na", "a\u00a0b"}
	for b := 1; b < 256; b++ {
		words = append(words, string([]byte{'a', byte(b), '7'}))
	}

	// Reports escape what they print, and the command has to survive that.
	printed := printable.Line(shell.Command(append([]string{"program"}, words...)...))
	if got := shelltest.Arguments(t, printed); !slices.Equal(got, words) {
		t.Errorf("got  %q\nwant %q", got, words)
	}
}

func TestFinalLineFeedsArriveUnchanged(t *testing.T) {
	words := []string{"\n", "a\n", "a\r\n\n"}
	if got := shelltest.Arguments(t, shell.Command(append([]string{"program"}, words...)...)); !slices.Equal(got, words) {
		t.Errorf("got %q, want %q", got, words)
	}
}

func TestPlainWordsStayUnquoted(t *testing.T) {
	const want = "kubectl annotate -n shop csplit/a-1 --overwrite rabbitmq.warren.dev/a=b,c"
	if got := shell.Command(strings.Fields(want)...); got != want {
		t.Errorf("got %s", got)
	}
}

// formatted matches a command that is followed by a format verb.
var formatted = regexp.MustCompile(`\b(kubectl|rabbitmqctl|rabbitmq-(queues|upgrade|plugins|diagnostics)|helm)( [\w./=-]+)*[ =/]?['"]?%`)

// asFormat returns a string expression with %s for each operand that is not a literal.
func asFormat(node ast.Node) string {
	switch node := node.(type) {
	case *ast.BinaryExpr:
		return asFormat(node.X) + asFormat(node.Y)
	case *ast.BasicLit:
		text, _ := strconv.Unquote(node.Value) // a number is left out
		return text
	}
	return "%s"
}

func TestNoCommandIsWrittenByHand(t *testing.T) {
	files := token.NewFileSet()
	check := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if text := asFormat(node); formatted.MatchString(text) {
				t.Errorf("%s: use shell.Command for %q", files.Position(node.Pos()), text)
			}
		}
		return nil
	}
	for _, root := range []string{"../..", "../../../controllers"} {
		if err := filepath.WalkDir(root, check); err != nil {
			t.Fatal(err)
		}
	}
}
