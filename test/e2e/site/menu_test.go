//go:build e2e

package site

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
)

// navigation is the result of reader.navigation.
type navigation struct {
	Parts []struct {
		Name, URL string
		Current   bool
	}
	Groups []struct {
		Name string
		Open bool
		URLs []string
	}
}

func navigationOf(t *testing.T, b browser, path string) navigation {
	t.Helper()
	b.resize(t, 1280, "light") // a narrow window hides the menu
	b.visit(t, path)
	return evaluate[navigation](t, b, "reader.navigation()")
}

// A reader follows each entrance in the header, and finds every page of the manual in a small group, except the notes on old releases.
func TestMenu(t *testing.T) {
	const groupMin, groupMax = 5, 10
	b := open(t)
	var entrances, listed []string
	for _, part := range navigationOf(t, b, "").Parts {
		entrances = append(entrances, part.Name)
		for _, group := range navigationOf(t, b, strings.TrimPrefix(part.URL, b.base)).Groups {
			if n := len(group.URLs); n < groupMin || n > groupMax {
				t.Errorf("the group %q of %s has %d pages, want %d to %d", group.Name, part.Name, n, groupMin, groupMax)
			}
			listed = append(listed, group.URLs...)
		}
	}
	if want := []string{"Start", "Use", "Build", "Operate"}; !slices.Equal(entrances, want) {
		t.Fatalf("the entrances are %v, want %v", entrances, want)
	}
	if !slices.Contains(listed[:3], b.base+"operations/install.html") {
		t.Errorf("the menu begins with %v, want Install among them", listed[:3])
	}
	for _, directory := range []string{"guides", "operations", "reference", "internals"} {
		pages, err := fs.Glob(os.DirFS(built(t)), directory+"/*.html")
		if err != nil || len(pages) == 0 {
			t.Fatalf("found no pages in %s: %v", directory, err)
		}
		for _, page := range pages {
			if !slices.Contains(listed, b.base+page) {
				t.Errorf("%s is not in the menu; edit docs/README.md", page)
			}
		}
	}
}

// A reader arrives at a page from a search or a link. The header shows its part, and the menu unfolds only its group.
func TestMenuShowsWhereThePageIs(t *testing.T) {
	b := open(t)
	for path, want := range map[string][]string{
		"":                                {"Start", "First steps"},
		"operations/install.html":         {"Operate", "Set up a cluster"}, // Start lists it too
		"reference/metrics.html":          {"Operate", "Reference"},
		"reference/openapi/messages.html": {"Build", "API reference"},
	} {
		var got []string
		shown := navigationOf(t, b, path)
		for _, part := range shown.Parts {
			if part.Current {
				got = append(got, part.Name)
			}
		}
		for _, group := range shown.Groups {
			if group.Open {
				got = append(got, group.Name)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q shows %v, want %v", path, got, want)
		}
	}
}
