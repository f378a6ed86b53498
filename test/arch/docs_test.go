package arch

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var markdownLink = regexp.MustCompile(`\]\(([^)\s]+)\)`)

func TestDocumentsLinkToFilesThatExist(t *testing.T) {
	checked := 0
	err := filepath.WalkDir(root(), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == ".git" || d.Name() == "node_modules" || d.Name() == "bin" || d.Name() == "data") {
			return filepath.SkipDir
		}
		if d.IsDir() || filepath.Ext(path) != ".md" {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for _, m := range markdownLink.FindAllStringSubmatch(codeSpan.ReplaceAllString(string(text), "code"), -1) {
			target, _, _ := strings.Cut(m[1], "#")
			if target == "" || strings.Contains(target, "://") || strings.HasPrefix(target, "mailto:") {
				continue
			}
			checked++
			if _, err := os.Stat(filepath.Join(filepath.Dir(path), target)); err != nil {
				t.Errorf("%s links to %s, which does not exist", path, m[1])
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if checked == 0 {
		t.Error("no link was checked")
	}
}

// TestDependenciesAreListed makes a new dependency of the service's binary
// show up in review: docs/deps.txt names every module that it links.
func TestDependenciesAreListed(t *testing.T) {
	cmd := exec.Command("scripts/go.sh", "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", "./cmd/chatnode")
	cmd.Dir = root()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	got := strings.Fields(string(out))
	slices.Sort(got)
	got = slices.DeleteFunc(slices.Compact(got), func(m string) bool { return m == module })
	text, err := os.ReadFile(filepath.Join(root(), "docs", "deps.txt"))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Fields(string(text)), got); diff != "" {
		t.Errorf("docs/deps.txt differs from what cmd/chatnode links (-listed +linked); run `make deps` if it is meant:\n%s", diff)
	}
}

// codeSpan matches inline code, which may show Markdown syntax without being a link.
var codeSpan = regexp.MustCompile("`[^`\n]+`")
