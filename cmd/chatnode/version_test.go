package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/testkit/releaselist"
)

const (
	repository   = "../.."
	releasedList = releaselist.Path
)

func repositoryFile(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

type release struct{ version, commit string }

// recordedReleases returns the releases, oldest first.
func recordedReleases(t *testing.T) []release {
	t.Helper()
	var all []release
	for _, r := range releaselist.All(t, repository) {
		all = append(all, release{version: strings.TrimPrefix(r.Version, "v"), commit: r.Commit})
	}
	return all
}

// npmPackage is the part of a package.json or a lock file that has versions.
type npmPackage struct {
	Version  string
	Packages map[string]npmPackage
}

func parsePackage(t *testing.T, content string) npmPackage {
	t.Helper()
	var p npmPackage
	if err := json.Unmarshal([]byte(content), &p); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestNPMPackagesHaveTheProductVersion(t *testing.T) {
	lock := parsePackage(t, repositoryFile(t, "client/ts/package-lock.json"))
	expoLock := parsePackage(t, repositoryFile(t, "examples/expo/package-lock.json"))
	for name, p := range map[string]npmPackage{
		"package.json":                                    parsePackage(t, repositoryFile(t, "package.json")),
		"client/ts/package.json":                          parsePackage(t, repositoryFile(t, "client/ts/package.json")),
		"client/ts/package-lock.json":                     lock,
		"the root package in client/ts/package-lock.json": lock.Packages[""],
		"the SDK in examples/expo/package-lock.json":      expoLock.Packages["node_modules/@chatnode/client"],
	} {
		if p.Version != cli.DevelopmentVersion {
			t.Errorf("%s has the version %q, but cli.DevelopmentVersion is %q", name, p.Version, cli.DevelopmentVersion)
		}
	}
}

func TestOtherSDKsHaveTheProductVersion(t *testing.T) {
	const version = cli.DevelopmentVersion
	for name, want := range map[string]string{
		"client/python/pyproject.toml":      `version = "` + strings.Replace(version, "-devel", ".dev0", 1) + `"`,
		"client/dart/pubspec.yaml":          "version: " + version,
		"client/kotlin/pom.xml":             "<version>" + version + "</version>",
		"client/kotlin/conformance/pom.xml": "<version>" + version + "</version>",
		"docs/guides/kotlin-sdk.md":         "chatnode-client:" + version,
	} {
		if !strings.Contains(repositoryFile(t, name), want) {
			t.Errorf("%s lacks %s, which follows from cli.DevelopmentVersion", name, want)
		}
	}
}

func TestDevelopmentVersionIsNotReleased(t *testing.T) {
	next, marked := strings.CutSuffix(cli.DevelopmentVersion, "-devel")
	if !marked || slices.ContainsFunc(recordedReleases(t), func(r release) bool { return r.version == next }) {
		t.Errorf("cli.DevelopmentVersion is %q: set it to the next release, followed by -devel", cli.DevelopmentVersion)
	}
	if out, _, _ := runApp(t, nil, "version"); !strings.HasPrefix(out, "chatnode v"+cli.DevelopmentVersion) {
		t.Errorf("chatnode version prints %q, want the development version", out)
	}
}

func TestDocumentsNameTheReleases(t *testing.T) {
	var dated []string
	for _, m := range regexp.MustCompile(`(?m)^## (\S+) - \d{4}-\d\d-\d\d$`).FindAllStringSubmatch(repositoryFile(t, "CHANGELOG.md"), -1) {
		dated = append(dated, m[1])
	}
	releases := recordedReleases(t)
	if latest := releases[len(releases)-1]; !slices.Contains(dated, latest.version) {
		t.Fatalf("CHANGELOG.md has no heading \"## %s - YYYY-MM-DD\"", latest.version)
	}
	for _, page := range []string{"README.md", "docs/operations/upgrade.md"} {
		if want := "The latest release is " + dated[0]; !strings.Contains(repositoryFile(t, page), want) {
			t.Errorf("%s does not say %q", page, want)
		}
	}
}
