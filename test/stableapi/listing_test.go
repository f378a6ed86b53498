// Package stableapi checks that the public Go packages, the TypeScript SDK and the script tag still offer
// everything that the latest release offered. Additions pass; a removal or a change fails.
//
// The directory testdata/VERSION holds the API of the latest release in test/compat/released.txt, one
// declaration per line. For a new release, delete that directory, empty the variable removed, and run:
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

// The files in the directory of a release.
const (
	goListing         = "go.txt"
	typeScriptListing = "typescript.txt"
	scriptTagListing  = "script-tag.txt"
)

const namesMin = 50 // in each listing; fewer mean that the names were not recognized

// removed lists the released names that were removed on purpose. Each needs an upgrade step in the changelog.
var removed = []string{
	"sdk Client.keepsUnread", // sending never marks anything as read

	// Deprecated names
	"sdk mayAddressEveryone",
	"auth.Published", "auth.NewPublished", "(*auth.RemoteKeySet).Doubt",
	"(*auth.Published).Doubt", "(*auth.Published).Find", "(*auth.Published).Invalidate", "(*auth.Published).Run",
	"(*auth.HS256).Seal", "(*auth.HS256).SealSession", "(*auth.HS256).SealTicket", "(*auth.HS256).SealInvitation",
	"(*auth.HS256).Unseal", "(*auth.HS256).UnsealSession", "(*auth.HS256).UnsealTicket", "(*auth.HS256).UnsealInvitation",
	"wire.ParseRole", "wire.ParseKind", "wire.ParsePolicy", "wire.PolicyName", "wire.ParseZone", "wire.Entry", "(*wire.Frames).Reset",
	"wire.SettingNames", "wire.Settings", "wire.Settings.Given", "wire.Settings.On", "wire.Settings.Mute", "wire.Settings.MutedUntilMS",

	// The package never exported these. PermissionName has the same values, but no longer derives them from the table of feature levels.
	"dist/permissions.d.ts permissions", "dist/permissions.d.ts PermissionName",
}

// compareWithRelease compares current with a listing of the latest release.
func compareWithRelease(t *testing.T, file string, current listing, compatible func(released, current string) bool) {
	t.Helper()
	releases := releaselist.All(t, root)
	version := releases[len(releases)-1].Version
	released := readListing(t, version, file)
	if len(released) < namesMin {
		t.Fatalf("%s of %s has only %d names", file, version, len(released))
	}
	for _, name := range removed {
		delete(released, name)
	}
	if changes := breakingChanges(released, current, compatible); len(changes) > 0 {
		t.Errorf("programs written for %s may break. Restore these declarations, or list them in the variable removed:\n%s",
			version, strings.Join(changes, "\n"))
	}
}

// TestWriteListings creates the listings of a new release. It does nothing without the flag -release.
func TestWriteListings(t *testing.T) {
	if *newRelease == "" {
		return
	}
	dir := filepath.Join("testdata", *newRelease)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	write := func(file string, l listing) {
		var out strings.Builder
		fmt.Fprintf(&out, "# The stable API of %s. Do not edit.\n", *newRelease)
		for _, name := range slices.Sorted(maps.Keys(l)) {
			for _, description := range l[name] {
				out.WriteString(name + separator + description + "\n")
			}
		}
		if err := os.WriteFile(filepath.Join(dir, file), []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(goListing, goAPI(t, *sourceTree))
	write(typeScriptListing, typeScriptAPI(t, filepath.Join(*sourceTree, "client", "ts")))
	write(scriptTagListing, scriptTagAPI(t, *sourceTree))
}
