package docs

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// The oldest release and feature level that user pages may name. Every cluster that serves users has the levels below oldestLevel.
const (
	oldestRelease = 9 // the minor version
	oldestLevel   = 10
)

var (
	releaseName = regexp.MustCompile(`(?:^|[^\w.])(v?0\.(\d+)\.\d+)(?:$|[^\d.]|\.(?:$|\D))`)
	levelName   = regexp.MustCompile(`(?i)\b((?:feature|at|from|below|requires?)\s+levels?\s+(\d+))\b`)
	linkTarget  = regexp.MustCompile(`\]\([^)\s]+\)|\[`)
)

// outdatedRemarks returns the releases and feature levels in a text that are too old for a user page.
func outdatedRemarks(text string) (found []string) {
	text = linkTarget.ReplaceAllString(text, "")
	for pattern, oldest := range map[*regexp.Regexp]int{releaseName: oldestRelease, levelName: oldestLevel} {
		for _, m := range pattern.FindAllStringSubmatch(text, -1) {
			if n, err := strconv.Atoi(m[2]); err == nil && n > 0 && n < oldest {
				found = append(found, m[1])
			}
		}
	}
	return found
}

// TestManualDescribesOneVersion checks that the user pages and the API schemas leave old releases and feature levels to the upgrade guide.
func TestManualDescribesOneVersion(t *testing.T) {
	pages := files(t, func(path string) bool {
		if slices.Contains([]string{"api/openapi.json", "ws/asyncapi.json"}, path) {
			return true
		}
		aboutHistory := path == "docs/operations/upgrade.md" || path == "CHANGELOG.md"
		forContributors := strings.HasPrefix(path, "docs/internals/") || strings.HasPrefix(path, "bench/")
		return filepath.Ext(path) == ".md" && !aboutHistory && !forContributors
	})
	for path, text := range pages {
		if found := outdatedRemarks(text); len(found) > 0 {
			t.Errorf("%s names %q: describe only this version, and move what still applies to docs/operations/upgrade.md", path, found)
		}
	}
}

// TestOutdatedRemarks checks that the search finds the usual wordings, and no addresses or other numbers.
func TestOutdatedRemarks(t *testing.T) {
	for text, want := range map[string]int{
		"Releases up to 0.7.0 refuse it, as does v0.1.0.":                        2,
		"It requires [feature level](upgrade.md#feature-levels) 4.":              1,
		"From feature\nlevel 7, it stops. At level 6, it does not.":              2,
		"Listen at 10.0.1.5, 0.0.0.0 or 0.1.2.3 for 0.5 seconds (API level 26)":  0,
		fmt.Sprintf("0.%d.0, from feature level %d", oldestRelease, oldestLevel): 0,
	} {
		if got := outdatedRemarks(text); len(got) != want {
			t.Errorf("found %q in %q, want %d remarks", got, text, want)
		}
	}
}
