package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
)

// parseTrees parses the Go files below the directories, except tests.
func parseTrees(dirs ...string) ([]*ast.File, error) {
	var files []*ast.File
	for _, dir := range dirs {
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
			files = append(files, file)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

// nodes lists the nodes of type T below root, in source order.
func nodes[T ast.Node](root ast.Node) []T {
	var found []T
	for node := range ast.Preorder(root) {
		if match, ok := node.(T); ok {
			found = append(found, match)
		}
	}
	return found
}

// literal is the value of a string literal or of a sum of them; it is empty for any other expression.
func literal(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		value, _ := strconv.Unquote(e.Value)
		return value
	case *ast.BinaryExpr:
		if left, right := literal(e.X), literal(e.Y); left != "" && right != "" {
			return left + right
		}
	}
	return ""
}

func literals(list []ast.Expr) []string {
	var values []string
	for _, e := range list {
		if value := literal(e); value != "" {
			values = append(values, value)
		}
	}
	return values
}
