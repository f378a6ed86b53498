package arch

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

// TestAffectedChecks verifies what `make check-changed` selects for each kind of file.
func TestAffectedChecks(t *testing.T) {
	require.Extended(t)
	for _, tt := range []struct{ file, selected, omitted string }{
		{"merkle/new_test.go", "go ./merkle ./test/arch", "./fsm/conv binaries javascript"},
		{"merkle/new.go", "go ./merkle ./node ./test/e2e/crash ./test/platforms binaries", "./internal/lru javascript"},
		{"internal/testkit/require/new.go", "./auth", "binaries"},
		{"service/email/layout.html", "./service/email ./test/e2e/smtp binaries", "go ./merkle"},
		{"sealed/testdata/vectors.json", "./sealed ./test/e2e/typescript", "binaries"},
		{"internal/content/markdown/testdata/inline.json", "./internal/content/markdown ./test/e2e/web", "binaries"},
		{"docs/operations/scaling.md", "./test/docs ./test/e2e/site ./bench/plan", "go binaries ./test/e2e/web"},
		{"web/static/js/new.js", "javascript ./web/bundle ./test/e2e/web", "go ./node"},
		{"client/dart/lib/new.dart", "./test/e2e/sdks ./internal/wiregen", "go binaries javascript"},
		{"deleted/package.go", "everything", "go"},
		{"go.mod", "everything", "./test/arch"},
	} {
		cmd := exec.CommandContext(t.Context(), "scripts/affected.sh")
		cmd.Dir = root()
		cmd.Stdin = strings.NewReader(tt.file + "\n")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", tt.file, err, out)
		}
		got := strings.Fields(string(out))
		for name := range strings.FieldsSeq(tt.selected) {
			if !slices.Contains(got, name) {
				t.Errorf("%s does not select %s", tt.file, name)
			}
		}
		for name := range strings.FieldsSeq(tt.omitted) {
			if slices.Contains(got, name) {
				t.Errorf("%s selects %s", tt.file, name)
			}
		}
	}
}
