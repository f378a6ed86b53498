package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestNamedFunctionsExist checks that each function in the architecture page's paths of a message and of a conversation list
// is defined in the file that the table gives for it.
func TestNamedFunctionsExist(t *testing.T) {
	const page = "docs/internals/architecture.md"
	row := regexp.MustCompile("(?m)^\\| \\d+ \\| `(\\w+)` \\| \\[([^\\]]+)\\]")
	steps := row.FindAllStringSubmatch(read(t, page), -1)
	if len(steps) != 2*12 {
		t.Errorf("%s follows a message and a conversation list through %d functions, want 12 each", page, len(steps))
	}
	for _, m := range steps {
		if !regexp.MustCompile(`(?m)^func (\([^)]*\) )?` + m[1] + `\(`).MatchString(read(t, m[2])) {
			t.Errorf("%s lists the function %s in %s, which does not exist: list the function that replaced it", page, m[1], m[2])
		}
	}
}

// TestSourceTreeListsEveryFeature compares the diagram on the architecture page with the directories in service.
func TestSourceTreeListsEveryFeature(t *testing.T) {
	const page = "docs/internals/architecture.md"
	entries, err := os.ReadDir(filepath.Join(root, "service"))
	if err != nil {
		t.Fatal(err)
	}
	var features []string
	for _, e := range entries {
		if e.IsDir() {
			features = append(features, e.Name())
		}
	}
	_, list, _ := strings.Cut(read(t, page), "one directory per feature:")
	list, _, _ = strings.Cut(list, "▼")
	if diff := cmp.Diff(features, firstGroups(`(\w+)`, list)); diff != "" {
		t.Errorf("the source tree in %s differs from the directories in service (-directories +listed):\n%s", page, diff)
	}
}
