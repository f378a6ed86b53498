// Package releaselist reads the list of releases in test/compat/released.txt, so that no test needs a list of its own.
package releaselist

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Path is the location of the list in the repository.
const Path = "test/compat/released.txt"

// Release is one line of the list.
type Release struct {
	Version string // such as "v0.1.0"
	Commit  string
	Level   int // the highest feature level that it supports
}

// All returns the releases of the repository whose root directory is given, oldest first. There is at least one.
func All(tb testing.TB, root string) []Release {
	tb.Helper()
	text, err := os.ReadFile(filepath.Join(root, Path))
	if err != nil {
		tb.Fatal(err)
	}
	var all []Release
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		var r Release
		if _, err := fmt.Sscanln(line, &r.Version, &r.Commit, &r.Level); err != nil {
			tb.Fatalf("%s: %q is not a version, a commit and a feature level: %v", Path, line, err)
		}
		all = append(all, r)
	}
	if len(all) == 0 {
		tb.Fatalf("%s lists no release", Path)
	}
	return all
}
