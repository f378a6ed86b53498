package docs

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestManualStaysShort limits the guides, the operations pages and the reference pages that are not generated.
func TestManualStaysShort(t *testing.T) {
	const wordsMax = 92_000
	manual := regexp.MustCompile(`^docs/(guides|operations|reference)/`)
	generated := regexp.MustCompile(`^docs/reference/(cli|configuration|metrics)\.md$`)
	words := 0
	for path, text := range documents(t) {
		if path = filepath.ToSlash(path); manual.MatchString(path) && !generated.MatchString(path) {
			words += len(strings.Fields(text))
		}
	}
	t.Logf("the manual has %d of %d words", words, wordsMax)
	if words > wordsMax {
		t.Errorf("the manual is %d words too long: remove passages that another page repeats or that no user needs, "+
			"but do not compress sentences or drop a limit, format or upgrade step", words-wordsMax)
	}
}
