//go:build e2e

package site

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// diagram is the result of reader.diagram.
type diagram struct {
	Scrolls      bool
	SmallestText float64 // in pixels
	TextColors   []string
	ThemeColors  []string
}

// A reader looks at every diagram on a phone and on a desktop, in both themes. The browser fails the test if a page requests another host.
func TestDiagrams(t *testing.T) {
	b, counts := open(t), countDiagrams(t)
	for _, page := range []string{
		"repository/index.html", "concepts.html", "internals/architecture.html",
		"operations/upgrade.html", "operations/backup-and-restore.html", "operations/disaster-recovery.html",
	} {
		if counts[page] == 0 {
			t.Errorf("%s has no diagram", page)
		}
	}
	for page, count := range counts {
		b.visit(t, page)
		for device, width := range map[string]int64{"phone": 360, "desktop": 1360} {
			for _, theme := range []string{"light", "dark"} {
				b.resize(t, width, theme)
				for i := range count {
					name := fmt.Sprintf("%s-%d-%s-%s", strings.TrimSuffix(path.Base(page), ".html"), i+1, device, theme)
					checkLegible(t, name, evaluate[diagram](t, b, fmt.Sprintf("reader.diagram(%d)", i)))
					b.shot(t, "diagram-"+name)
				}
			}
		}
	}
}

func checkLegible(t *testing.T, name string, d diagram) {
	t.Helper()
	const textMinPixels = 11
	if d.Scrolls {
		t.Errorf("the diagram %s is too wide: break its labels with <br>, or arrange it from top to bottom", name)
	}
	if d.SmallestText < textMinPixels {
		t.Errorf("the diagram %s has text of %.1f pixels, want at least %d", name, d.SmallestText, textMinPixels)
	}
	for _, color := range d.TextColors {
		if !slices.Contains(d.ThemeColors, color) {
			t.Errorf("the diagram %s has text in %s, which does not follow the theme: set its variable in site/theme/site.css", name, color)
		}
	}
}

// countDiagrams returns the number of diagrams on each page that has any.
func countDiagrams(t *testing.T) map[string]int {
	t.Helper()
	dir, counts := built(t), map[string]int{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".html" {
			return err
		}
		if n := strings.Count(read(t, dir, name), `<figure class="diagram"`); n > 0 {
			counts[name] = n
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return counts
}
