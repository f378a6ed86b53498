package arch

import (
	"bytes"
	"encoding/json"
	"errors"
	"go/ast"
	"go/importer"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

// exports finds the compiled form of every package that the module needs.
func exports(t *testing.T) importer.Lookup {
	t.Helper()
	cmd := exec.Command("go", "list", "-export", "-deps", "-json=ImportPath,Export", "./...")
	cmd.Dir = root()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list -export: %v", err)
	}
	files := make(map[string]string)
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		var p struct{ ImportPath, Export string }
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		files[p.ImportPath] = p.Export
	}
	return func(path string) (io.ReadCloser, error) { return os.Open(files[path]) }
}

// TestDurationsInLogsHaveAUnit: as text a duration reads 1.5s and as JSON 1500000000. So a
// log has a number and the unit in its name, as took_ms.
func TestDurationsInLogsHaveAUnit(t *testing.T) {
	require.Extended(t)
	imports := importer.ForCompiler(sources(t)[0].fset, "gc", exports(t))
	byPackage := make(map[string][]source)
	for _, s := range sources(t) {
		if !s.test {
			byPackage[s.pkg] = append(byPackage[s.pkg], s)
		}
	}
	checked := 0
	for path, files := range byPackage {
		fset := files[0].fset
		conf := types.Config{Importer: imports, Error: func(error) {}}
		info := types.Info{Types: make(map[ast.Expr]types.TypeAndValue)}
		var parsed []*ast.File
		for _, s := range files {
			parsed = append(parsed, s.ast)
		}
		_, _ = conf.Check(path, fset, parsed, &info) // what is wrong with the types, the compiler says
		for _, s := range files {
			ast.Inspect(s.ast, func(n ast.Node) bool {
				call, ok := n.(*ast.CallExpr)
				if !ok || !logs(call, &info) {
					return true
				}
				checked++
				for i, arg := range call.Args {
					if info.Types[arg].Type != nil && info.Types[arg].Type.String() == "time.Duration" {
						t.Errorf("%s:%d logs a duration under %s: give its Milliseconds under a name in _ms", s.path, s.line(arg.Pos()), key(call, i))
					}
				}
				return true
			})
		}
	}
	if checked < 50 {
		t.Errorf("only %d lines that log were found", checked)
	}
}

func logs(call *ast.CallExpr, info *types.Info) bool {
	sel, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !slices.Contains([]string{"Debug", "Info", "Warn", "Error", "With"}, strings.TrimSuffix(sel.Sel.Name, "Context")) {
		return false
	}
	of := info.Types[sel.X].Type
	return of != nil && of.String() == "*log/slog.Logger"
}

func key(call *ast.CallExpr, i int) string {
	if i > 0 {
		if lit, ok := call.Args[i-1].(*ast.BasicLit); ok {
			name, _ := strconv.Unquote(lit.Value)
			return name
		}
	}
	return "no name"
}
