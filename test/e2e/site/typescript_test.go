//go:build e2e

package site

import (
	"encoding/json"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	codeLink    = regexp.MustCompile(`<a href="([^"]+)"><code>([^<]+)</code></a>`)
	declaration = regexp.MustCompile(`<blockquote>\n<p>(.*)</p>`)
	htmlTag     = regexp.MustCompile(`<[^>]*>`)
)

// codeLinks returns the target of each link whose text is code.
func codeLinks(page string) map[string]string {
	links := map[string]string{}
	for _, m := range codeLink.FindAllStringSubmatch(page, -1) {
		links[m[2]] = m[1]
	}
	return links
}

// sdkPages returns the generated pages of the TypeScript reference, by file name.
func sdkPages(t *testing.T) map[string]string {
	t.Helper()
	dir := filepath.Join(built(t), "reference", "typescript-api")
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	pages := map[string]string{}
	for _, file := range files {
		pages[file.Name()] = read(t, dir, file.Name())
	}
	return pages
}

// TestTypeScriptExports follows the links from the overview to each entry point, and from its index to the section of each export.
func TestTypeScriptExports(t *testing.T) {
	pages := sdkPages(t)
	list := exec.Command("node", "test/e2e/site/testdata/exports.mjs")
	list.Dir = root
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	var exports map[string][]string
	if err := json.Unmarshal(out, &exports); err != nil {
		t.Fatal(err)
	}
	overview := codeLinks(read(t, built(t), "reference/typescript-api.html"))
	checked := 0
	for entry, names := range exports {
		if overview[entry] == "" {
			t.Errorf("docs/reference/typescript-api.md does not link to %s", entry)
			continue
		}
		top, _, _ := strings.Cut(pages[filepath.Base(overview[entry])], "<h2 ")
		links := codeLinks(top)
		for _, name := range names {
			checked++
			file, id, _ := strings.Cut(links[name], "#")
			if !strings.Contains(pages[file], `<h3 id="`+id+`">`+name+"<") {
				t.Errorf("the page of %s does not lead to a section for %s", entry, name)
			}
		}
	}
	if checked == 0 {
		t.Error("no export was checked")
	}
	t.Logf("%d exports of %d entry points", checked, len(exports))
}

func TestTypeScriptReferenceIsInTheMenu(t *testing.T) {
	if want := `<a href="../typescript-api.html" aria-current="true">`; !strings.Contains(sdkPages(t)["react.html"], want) {
		t.Errorf("the menu lacks %s: list the page in docs/README.md", want)
	}
}

// TestTypeScriptDeclarations checks that the reference shows the types that the SDK declares.
func TestTypeScriptDeclarations(t *testing.T) {
	lost := regexp.MustCompile(`\bany\b|\b__|\[object |` + "``")
	// Socket's handlers take any event, and the compiler spells out the default arguments of ReactElement.
	declared := strings.NewReplacer("(event: any)", "", "JSXElementConstructor<any>", "")
	var all []string
	for file, page := range sdkPages(t) {
		for _, m := range declaration.FindAllStringSubmatch(page, -1) {
			text := html.UnescapeString(htmlTag.ReplaceAllString(m[1], ""))
			all = append(all, text)
			if lost.MatchString(declared.Replace(text)) {
				t.Errorf("%s has an unresolved or misprinted type: %s", file, text)
			}
		}
	}
	for _, want := range []string{
		"Avatar(props: AvatarProps): ReactElement | null",
		"Message?: ComponentType<MessageProps>",
		"texts?: Partial<Texts>",
		"useTimeline(conv: string): TimelineView",
		"new FileStorage(directory: string)",
	} {
		if !slices.Contains(all, want) {
			t.Errorf("the reference lacks %s", want)
		}
	}
}
