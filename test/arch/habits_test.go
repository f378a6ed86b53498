package arch

import (
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Sizes above which a file or a function no longer is one thing.
const (
	fileLinesMax     = 500
	functionLinesMax = 90
)

func TestSizes(t *testing.T) {
	for _, s := range sources(t) {
		if s.test || generated(s) {
			continue
		}
		if n := s.line(s.ast.FileEnd); n > fileLinesMax {
			t.Errorf("%s has %d lines, more than %d: split it by the reasons it changes for", s.path, n, fileLinesMax)
		}
		for _, d := range s.ast.Decls {
			if f, ok := d.(*ast.FuncDecl); ok {
				if n := s.line(f.End()) - s.line(f.Pos()) + 1; n > functionLinesMax {
					t.Errorf("%s: %s has %d lines, more than %d", s.path, f.Name.Name, n, functionLinesMax)
				}
			}
		}
	}
}

func TestEachPackageHasOneComment(t *testing.T) {
	comments := make(map[string][]string)
	for _, s := range sources(t) {
		if s.test || generated(s) {
			continue
		}
		if _, ok := comments[s.pkg]; !ok {
			comments[s.pkg] = nil
		}
		if s.ast.Doc != nil {
			comments[s.pkg] = append(comments[s.pkg], s.path)
			if text := s.ast.Doc.Text(); !strings.HasPrefix(text, "Package ") && !strings.HasPrefix(text, "Command ") {
				t.Errorf("%s: the package comment begins with %.30q, want \"Package name …\" or \"Command name …\"", s.path, text)
			}
		}
	}
	for pkg, files := range comments {
		if len(files) != 1 {
			t.Errorf("%s has %d package comments %v, want one that says what the package owns", pkg, len(files), files)
		}
	}
}

// TestNobodySleeps allows it under testing/synctest, where a sleep advances a virtual clock and takes no time.
func TestNobodySleeps(t *testing.T) {
	for _, s := range sources(t) {
		if s.test && importsPath(s, "testing/synctest") || within(s.pkg, "internal/testkit/fault") {
			continue // a fault that makes something slow does so by sleeping
		}
		ast.Inspect(s.ast, func(n ast.Node) bool {
			if sleeps(n) {
				t.Errorf("%s:%d sleeps: wait for a condition with a deadline, or use testing/synctest", s.path, s.line(n.Pos()))
			}
			return true
		})
	}
}

// sleeps reports whether n is time.Sleep, or a block that does the same by `<-time.After(d)` outside a select.
func sleeps(n ast.Node) bool {
	if block, ok := n.(*ast.BlockStmt); ok {
		return slices.ContainsFunc(block.List, func(s ast.Stmt) bool {
			e, ok := s.(*ast.ExprStmt)
			return ok && timerWait.MatchString(types.ExprString(e.X))
		})
	}
	call, _ := selector(n)
	return call == "time.Sleep"
}

var timerWait = regexp.MustCompile(`^<-time\.(After|NewTimer|Tick)\(`)

// TestNobodyWaitsByTheWallClock: a clock that is set jumps, and a moment that is
// kept as its number is then hours away. Durations come from internal/mono or
// from time.Time; what entries carry for people is exempt.
func TestNobodyWaitsByTheWallClock(t *testing.T) {
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		ast.Inspect(s.ast, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			if !ok || sel.Sel.Name != "UnixNano" && sel.Sel.Name != "UnixMicro" {
				return true
			}
			if of, ok := sel.X.(*ast.SelectorExpr); ok && of.Sel.Name == "AppendedAt" {
				return true
			}
			t.Errorf("%s:%d takes a number from the wall clock: use internal/mono", s.path, s.line(n.Pos()))
			return true
		})
	}
}

var systemTimestamp = regexp.MustCompile(`(\btime|deps)\.Now\(\)(\.Add\([^()]*\))?\.Unix|\btime\.(Since|Until)\(time\.Unix`)

// TestServersUseClusterTime finds the usual ways to take a timestamp from the system clock, or to compare one with it.
func TestServersUseClusterTime(t *testing.T) {
	for _, s := range sources(t) {
		in := func(parent string) bool { return within(s.path, parent) }
		server := slices.ContainsFunc([]string{"api", "node", "service", "shard", "ws"}, in)
		if s.test || !server || in("node/rebuild") || strings.Contains(s.path, "test/") { // a restore has no cluster to ask
			continue
		}
		text, err := os.ReadFile(filepath.Join(root(), s.path))
		if err != nil {
			t.Fatal(err)
		}
		for _, use := range systemTimestamp.FindAll(text, -1) {
			t.Errorf("%s trusts the system clock in %s: use internal/clustertime", s.path, use)
		}
	}
}

func TestNobodyExitsFromBelow(t *testing.T) {
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		ast.Inspect(s.ast, func(n ast.Node) bool {
			call, ok := selector(n)
			if !ok {
				return true
			}
			if strings.HasPrefix(call, "log.Fatal") || call == "os.Exit" && s.ast.Name.Name != "main" {
				t.Errorf("%s:%d calls %s: nothing deferred would run; return the error", s.path, s.line(n.Pos()), call)
			}
			return true
		})
	}
}

func TestNoInitFunctions(t *testing.T) {
	for _, s := range sources(t) {
		if s.test || generated(s) {
			continue
		}
		for _, d := range s.ast.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name == "init" {
				t.Errorf("%s:%d has an init function: what a package needs enters by an argument", s.path, s.line(f.Pos()))
			}
		}
	}
}

// selector gives "pkg.Name" when n is a use of a name of a package.
func selector(n ast.Node) (string, bool) {
	sel, ok := n.(*ast.SelectorExpr)
	if !ok {
		return "", false
	}
	id, ok := sel.X.(*ast.Ident)
	if !ok {
		return "", false
	}
	return id.Name + "." + sel.Sel.Name, true
}

func importsPath(s source, path string) bool {
	for _, i := range s.ast.Imports {
		if i.Path.Value == `"`+path+`"` {
			return true
		}
	}
	return false
}
