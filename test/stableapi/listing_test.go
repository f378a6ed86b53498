// Package stableapi checks that the public Go packages, the TypeScript SDK and the script tag still offer
// everything that a release offered. Additions pass; a removal or a change fails.
//
// The directory testdata/VERSION holds what a release in test/compat/released.txt added to the API, one
// declaration per line. A declaration that it extended appears again in its new form. These listings
// never change. To create them for a new release, run:
//
//	scripts/go.sh test ./test/stableapi -run TestWriteListings -release VERSION -tree CHECKOUT_OF_THE_RELEASE
package stableapi

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/releaselist"
)

const root = "../.."

var (
	newRelease = flag.String("release", "", "write the listings of this version to testdata")
	sourceTree = flag.String("tree", root, "source tree from which -release reads the API")
)

// listing maps each name to its descriptions. A name has several if it is an overloaded
// TypeScript function or a union type.
type listing map[string][]string

func (l listing) add(name, description string) {
	if !slices.Contains(l[name], description) {
		l[name] = append(l[name], description)
	}
}

func (l listing) subtract(other listing) {
	for name, descriptions := range l {
		l[name] = slices.DeleteFunc(descriptions, func(d string) bool { return slices.Contains(other[name], d) })
	}
}

// separator stands between the name and the description in a line of a listing file.
const separator = " :: "

func readListing(t *testing.T, version, file string) listing {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", version, file))
	if err != nil {
		t.Fatalf("%v; the package comment explains how to create the listings of a release", err)
	}
	l := listing{}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		name, description, ok := strings.Cut(strings.TrimSpace(line), separator)
		if !ok {
			t.Fatalf("%s of %s has a malformed line: %q", file, version, line)
		}
		l.add(name, description)
	}
	return l
}

// breakingChanges describes each declaration of released that has no compatible one in current.
func breakingChanges(released, current listing, compatible func(released, current string) bool) (changes []string) {
	for _, name := range slices.Sorted(maps.Keys(released)) {
		for _, was := range released[name] {
			switch now := current[name]; {
			case len(now) == 0:
				changes = append(changes, fmt.Sprintf("%s was removed\n\treleased: %s", name, was))
			case !slices.ContainsFunc(now, func(is string) bool { return compatible(was, is) }):
				changes = append(changes, fmt.Sprintf("%s was changed\n\treleased: %s\n\tnow:      %s", name, was, strings.Join(now, "; ")))
			}
		}
	}
	return changes
}

// listingFile describes one of the files in the directory of a release.
type listingFile struct {
	name       string
	firstLevel int // the feature level of the first release that has the file
	namesMin   int // the first release has at least this many names; fewer mean that they were not recognized
}

var (
	goListing         = listingFile{name: "go.txt", firstLevel: 1, namesMin: 100}
	typeScriptListing = listingFile{name: "typescript.txt", firstLevel: 3, namesMin: 100}
	scriptTagListing  = listingFile{name: "script-tag.txt", firstLevel: 8, namesMin: 50}
)

// versionsWith returns the releases that must have a listing file, oldest first.
func versionsWith(t *testing.T, file listingFile) (versions []string) {
	t.Helper()
	for _, r := range releaselist.All(t, root) {
		if r.Level >= file.firstLevel {
			versions = append(versions, r.Version)
		}
	}
	return versions
}

// removed lists the released names that were removed on purpose. Each needs an upgrade step in the changelog.
var removed = []string{
	"sdk Client.keepsUnread", // sending never marks anything as read
}

// compareWithReleases compares current with the additions of each release.
func compareWithReleases(t *testing.T, file listingFile, current listing, compatible func(released, current string) bool) {
	t.Helper()
	for i, version := range versionsWith(t, file) {
		t.Run(version, func(t *testing.T) {
			added := readListing(t, version, file.name)
			if i == 0 && len(added) < file.namesMin { // later releases may add nothing
				t.Fatalf("%s of %s has only %d names", file.name, version, len(added))
			}
			for _, name := range removed {
				delete(added, name)
			}
			if changes := breakingChanges(added, current, compatible); len(changes) > 0 {
				t.Errorf("programs written for %s or later may break. Restore these declarations, or list them in the variable removed:\n%s",
					version, strings.Join(changes, "\n"))
			}
		})
	}
}

// TestWriteListings creates the listings of a new release. It does nothing without the flag -release.
func TestWriteListings(t *testing.T) {
	if *newRelease == "" {
		return
	}
	dir := filepath.Join("testdata", *newRelease)
	if err := os.Mkdir(dir, 0o755); err != nil { // fails for a release that already has listings
		t.Fatal(err)
	}
	write := func(file listingFile, l listing) {
		for _, version := range versionsWith(t, file) {
			if version == *newRelease {
				break
			}
			l.subtract(readListing(t, version, file.name))
		}
		var out strings.Builder
		fmt.Fprintf(&out, "# What %s added to the stable API. Do not edit.\n", *newRelease)
		for _, name := range slices.Sorted(maps.Keys(l)) {
			for _, description := range l[name] {
				out.WriteString(name + separator + description + "\n")
			}
		}
		if err := os.WriteFile(filepath.Join(dir, file.name), []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(goListing, goAPI(t, *sourceTree))
	write(typeScriptListing, typeScriptAPI(t, filepath.Join(*sourceTree, "client", "ts")))
	write(scriptTagListing, scriptTagAPI(t, *sourceTree))
}
