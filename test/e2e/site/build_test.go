//go:build e2e

package site

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

const index = `# Index

## Start

### Guides

| Page | Topics |
|---|---|
| [New](new.md) | The page under test |
`

// buildWith builds the site in a small repository whose only guide is docs/new.md. It returns the repository and the build's output.
func buildWith(t *testing.T, page string) (dir, output string, err error) {
	t.Helper()
	built(t) // installs the generator
	dir = t.TempDir()
	const script = `tar -c --exclude node_modules site .gitignore api/openapi.json ws/asyncapi.json web/static/icon.svg | tar -x -C "$1"
		ln -s "$PWD/site/node_modules" "$1/site"
		cd "$1"
		git init -q
		mkdir data docs
		touch data/secret
		printf %s "$2" >docs/README.md
		printf %s "$3" >docs/new.md`
	prepare := exec.Command("sh", "-ec", script, "sh", dir, index, page)
	prepare.Dir = root
	if out, err := prepare.CombinedOutput(); err != nil {
		t.Fatalf("create the repository: %v\n%s", err, out)
	}
	build := exec.Command("npm", "run", "build")
	build.Dir = filepath.Join(dir, "site")
	out, err := build.CombinedOutput()
	return dir, string(out), err
}

func TestBrokenLinksFailTheBuild(t *testing.T) {
	require.Extended(t)
	dir, output, err := buildWith(t, "# New\n\n[a](missing.md) [b](README.md#missing) [c](../data/secret) ![d](http://127.0.0.1/d.png)\n")
	if _, statErr := os.Stat(filepath.Join(dir, "dist")); err == nil || statErr == nil {
		t.Errorf("the build returned %v, want a failure and no site", err)
	}
	for _, want := range []string{
		"docs/new.md links to missing.md, which is not in the repository",
		"links to README.md#missing, but docs/README.md has no such heading",
		"links to ../data/secret, which is not in the repository",
		"shows http://127.0.0.1/d.png from another host",
	} {
		if !strings.Contains(output, want) {
			t.Errorf("the output lacks %q:\n%s", want, output)
		}
	}
}

// A page has a diagram with a syntax error, one without a text alternative, and one that would load an image from another host.
func TestFaultyDiagramsFailTheBuild(t *testing.T) {
	require.Extended(t)
	const described = "accTitle: Title\naccDescr: Description\n"
	page := "# New\n"
	for _, body := range []string{described + "a --> --> b", "a --> b", described + `a@{ img: "http://127.0.0.1/a.png" }`} {
		page += "\n```mermaid\nflowchart TB\n" + body + "\n```\n"
	}
	dir, output, err := buildWith(t, page)
	if _, statErr := os.Stat(filepath.Join(dir, "dist")); err == nil || statErr == nil {
		t.Errorf("the build returned %v, want a failure and no site", err)
	}
	for _, want := range []string{
		"docs/new.md:3 has a faulty diagram: Error at line 4",
		"docs/new.md:10 has a faulty diagram: add accTitle and accDescr",
		"docs/new.md:15 has a faulty diagram: move its links and images into the text",
	} {
		if !strings.Contains(output, want) {
			t.Errorf("the output lacks %q:\n%s", want, output)
		}
	}
}

func TestTextStaysText(t *testing.T) {
	dir, output, err := buildWith(t, "# New <title>\n\n<!-- hidden -->\n<name> is {{x}}, {% y %} or `{{z}}`.\n")
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	got := read(t, dir, "dist/site/new.html")
	for _, want := range []string{"<title>New &lt;title&gt; ", "<p>&lt;name&gt; is {{x}}, {% y %} or <code>{{z}}</code>.</p>"} {
		if !strings.Contains(got, want) {
			t.Errorf("the page lacks %q:\n%s", want, got)
		}
	}
}
