package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// firstGroups returns the first group of every match of pattern in text, sorted.
func firstGroups(pattern, text string) (found []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	slices.Sort(found)
	return found
}

// TestEveryReasonIsDocumentedAndTranslated checks that the reference and the web client list exactly the reasons that package chat
// declares. web/test/error-text.test.js checks the error messages of the web client.
func TestEveryReasonIsDocumentedAndTranslated(t *testing.T) {
	declared := firstGroups(`Reason = "(\w+)"`, read(t, "chat/reason.go"))
	if len(declared) == 0 {
		t.Fatal("found no reasons in chat/reason.go")
	}
	for _, list := range []struct{ file, start, end, pattern string }{
		{"docs/reference/errors.md", "| Reason | Meaning |", "\n## ", "(?m)^\\| `(\\w+)` \\|"},
		{"web/static/js/i18n/error-messages.js", "const byReason = {", "\n};", `(?m)^  (\w+): `},
	} {
		_, text, _ := strings.Cut(read(t, list.file), list.start)
		text, _, _ = strings.Cut(text, list.end)
		if diff := cmp.Diff(declared, firstGroups(list.pattern, text)); diff != "" {
			t.Errorf("the reasons in %s differ from those in chat/reason.go (-declared +listed):\n%s", list.file, diff)
		}
	}
}

// TestEveryReasonIsUsed checks that the reference lists no reason that the server never sends.
func TestEveryReasonIsUsed(t *testing.T) {
	var source strings.Builder
	for _, text := range files(t, func(path string) bool { return strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") }) {
		source.WriteString(text)
	}
	used := firstGroups(`chat\.(Reason\w+)`, source.String())
	for _, name := range firstGroups(`(\w+) +Reason = "`, read(t, "chat/reason.go")) {
		if !slices.Contains(used, name) {
			t.Errorf("no error has the reason chat.%s", name)
		}
	}
}
