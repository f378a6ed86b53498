package platforms

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"
	"golang.org/x/tools/go/packages"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const root = "../.."

// columns are what the table has a column for, in its order.
var columns = []string{"./client", "./cmd/chatnode", "./cmd/chatbench"}

// quick are the platforms that are checked without CHATNODE_SLOW. Code that is wrong for another one is mostly wrong for one of these.
var quick = []string{"linux/arm", "darwin/arm64", "windows/amd64"}

// inCI is the one of them that does not wait for make check-extended. It lacks the most system calls.
const inCI = "windows/amd64"

var (
	tableRow = regexp.MustCompile("(?m)^\\| `([a-z0-9]+)` \\| (`[a-z0-9`, ]+`) \\| (.*) \\|$")
	name     = regexp.MustCompile("`([a-z0-9]+)`")
)

// TestPlatforms checks that the programs marked "yes" in the table of docs/operations/install.md
// build with all their dependencies, and that the others do not. It type-checks instead of
// compiling, which takes seconds per platform instead of minutes.
func TestPlatforms(t *testing.T) {
	if testing.Short() {
		t.Skip("reads the source of every dependency for each platform")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(300)) // collecting would take as long as checking
	readTree(t)
	page, err := os.ReadFile(filepath.Join(root, "docs", "operations", "install.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Platforms\n")
	section, _, _ = strings.Cut(section, "\n## ")
	rows := tableRow.FindAllStringSubmatch(section, -1)
	if len(rows) < 5 {
		t.Fatalf("the table of platforms has %d rows that can be read", len(rows))
	}
	for _, row := range rows {
		cells := strings.Split(row[3], " | ")
		if len(cells) != len(columns) {
			t.Errorf("the row of %s has %d cells, want one for each of %v", row[1], len(cells), columns)
			continue
		}
		for _, arch := range name.FindAllStringSubmatch(row[2], -1) {
			if platform := row[1] + "/" + arch[1]; os.Getenv("CHATNODE_SLOW") != "" || slices.Contains(quick, platform) {
				t.Run(platform, func(t *testing.T) {
					if platform != inCI {
						require.Extended(t)
					}
					check(t, row[1], arch[1], cells)
				})
			}
		}
	}
}

// check compares the cells of one platform with what the type checker finds.
func check(t *testing.T, system, processor string, cells []string) {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedCompiledGoFiles | packages.NeedImports |
			packages.NeedDeps | packages.NeedTypes | packages.NeedTypesSizes | packages.NeedSyntax,
		Dir: root, Fset: files, ParseFile: parseOnce,
		Env: append(os.Environ(), "GOOS="+system, "GOARCH="+processor, "CGO_ENABLED=0"),
	}, columns...)
	if err != nil {
		t.Fatal(err)
	}
	for i, column := range columns {
		at := slices.IndexFunc(loaded, func(p *packages.Package) bool { return strings.HasSuffix(p.PkgPath, column[1:]) })
		if at < 0 {
			t.Fatalf("go list does not give %s", column)
		}
		faults := faultsOf(loaded[at])
		switch told := strings.HasPrefix(cells[i], "yes"); {
		case told && len(faults) > 0:
			t.Errorf("docs/operations/install.md says that %s builds, but:\n%s", column, strings.Join(faults[:min(len(faults), 10)], "\n"))
		case !told && len(faults) == 0:
			t.Errorf("docs/operations/install.md says that %s does not build, but it does", column)
		}
	}
}

// The syntax of a file is the same on all platforms.
var (
	files  = token.NewFileSet()
	parsed sync.Map // *ast.File by path
)

// parseOnce parses a file for all platforms. It leaves out what builds everywhere and would take
// most of the time: function bodies of the standard library, and tables of fonts and Unicode.
func parseOnce(fset *token.FileSet, path string, src []byte) (*ast.File, error) {
	if f, ok := parsed.Load(path); ok {
		return f.(*ast.File), nil
	}
	f, err := parser.ParseFile(fset, path, src, parser.SkipObjectResolution)
	if err != nil {
		return f, err
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if standard(path) {
				n.Body = nil
			}
		case *ast.CompositeLit:
			if len(n.Elts) > 256 && tableType.MatchString(types.ExprString(n.Type)) {
				n.Elts = nil
			}
		}
		return true
	})
	parsed.Store(path, f)
	return f, nil
}

var tableType = regexp.MustCompile(`^\[\d*\](byte|u?int\d+|\[\d\]int)$`)

var goRoot = sync.OnceValue(func() string {
	out, _ := exec.Command("go", "env", "GOROOT").Output() // without go, nothing is loaded either
	return filepath.Join(strings.TrimSpace(string(out)), "src")
})

func standard(path string) bool { return strings.HasPrefix(path, goRoot()) }

// faultsOf gives what keeps a package, or one that it imports, from being built.
func faultsOf(p *packages.Package) (out []string) {
	packages.Visit([]*packages.Package{p}, nil, func(p *packages.Package) {
		for _, e := range p.Errors {
			if e.Kind != packages.TypeError || !standard(e.Pos) { // those come from the missing bodies
				out = append(out, e.Error())
			}
		}
	})
	return out
}

// readTree opens every directory of the tree, so that go test knows what its remembered
// result hangs on: the sources are read by other processes, too.
func readTree(t *testing.T) {
	t.Helper()
	err := filepath.WalkDir(root, func(_ string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && slices.Contains([]string{".git", "node_modules", "bin", "data"}, d.Name()) {
			return filepath.SkipDir
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
