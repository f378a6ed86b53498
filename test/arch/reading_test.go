package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// lineColumnsMax counts characters; a tab is one.
const lineColumnsMax = 160

func TestLineLengths(t *testing.T) {
	for path, text := range handWritten(t, ".go", ".js", ".mjs", ".ts", ".tsx", ".jsx", ".css") {
		for i, line := range strings.Split(text, "\n") {
			if n := utf8.RuneCountInString(line); n > lineColumnsMax {
				t.Errorf("%s:%d has %d columns, more than %d", path, i+1, n, lineColumnsMax)
			}
		}
	}
}

// handWritten reads the files of the tree that have one of the extensions, except generated files.
func handWritten(t *testing.T, extensions ...string) map[string]string {
	t.Helper()
	files, tree := make(map[string]string), os.DirFS(root())
	err := fs.WalkDir(tree, ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", "node_modules", "dist", "bin", "data"}, d.Name()):
			return fs.SkipDir
		case d.IsDir() || !slices.Contains(extensions, filepath.Ext(path)):
			return nil
		}
		b, err := fs.ReadFile(tree, path)
		if text := string(b); !strings.HasPrefix(text, "// Code generated") {
			files[path] = text
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// TestConditionsHideNothing: readers take the statement before a condition for its preparation,
// and overlook it when it does something else.
func TestConditionsHideNothing(t *testing.T) {
	for _, s := range sources(t) {
		if generated(s) {
			continue
		}
		ast.Inspect(s.ast, func(n ast.Node) bool {
			if hidesStatement(n) {
				t.Errorf("%s:%d hides a statement that the condition does not look at: give it its own line", s.path, s.line(n.Pos()))
			}
			return true
		})
	}
}

func TestHidesStatement(t *testing.T) {
	for statement, want := range map[string]bool{
		"if x {}":                      false,
		"if v, err = f(); err != x {}": false,
		"if m.n++; m.n > 3 {}":         false,
		"if a, b := f(), g(); a {}":    false,
		"switch x := f(); { case x: }": false,
		"if x = f(); y {}":             true,
		"if m.x = f(); m.y {}":         true,
		"if x = f(); m.x {}":           true,
		"if a, b = f(), g(); a {}":     true,
		"if g(); y {}":                 true,
		"switch n++; y {}":             true,
	} {
		f, err := parser.ParseExpr("func() {" + statement + "}")
		if err != nil {
			t.Fatal(err)
		}
		if got := hidesStatement(f.(*ast.FuncLit).Body.List[0]); got != want {
			t.Errorf("hidesStatement(%s) = %v, want %v", statement, got, want)
		}
	}
}

// hidesStatement reports whether n is an if or a switch whose conditions ignore its init statement.
func hidesStatement(n ast.Node) bool {
	var first ast.Stmt
	var conditions []ast.Expr
	switch n := n.(type) {
	case *ast.IfStmt:
		first, conditions = n.Init, []ast.Expr{n.Cond}
	case *ast.SwitchStmt:
		first = n.Init
		if n.Tag != nil {
			conditions = append(conditions, n.Tag)
		}
		for _, c := range n.Body.List {
			conditions = append(conditions, c.(*ast.CaseClause).List...)
		}
	}
	tested := func(e ast.Expr) bool {
		return slices.ContainsFunc(conditions, func(c ast.Expr) bool { return mentions(c, types.ExprString(e)) })
	}
	switch s := first.(type) {
	case nil:
		return false
	case *ast.IncDecStmt:
		return !tested(s.X)
	case *ast.AssignStmt:
		if s.Tok != token.DEFINE && len(s.Rhs) > 1 { // separate assignments that outlive the statement
			return slices.ContainsFunc(s.Lhs, func(e ast.Expr) bool { return !tested(e) })
		}
		return !slices.ContainsFunc(s.Lhs, tested)
	}
	return true
}

// mentions reports whether an expression has a part that is written as name.
func mentions(in ast.Expr, name string) (found bool) {
	ast.Inspect(in, func(n ast.Node) bool {
		if e, ok := n.(ast.Expr); ok && types.ExprString(e) == name {
			found = true
		}
		if sel, ok := n.(*ast.SelectorExpr); ok { // a field is not the variable of the same name
			found = found || mentions(sel.X, name)
			return false
		}
		return !found
	})
	return found
}
