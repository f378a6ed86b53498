//go:build e2e

package site

import (
	"encoding/json"
	"fmt"
	"html"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

const root = "../../.."

var makeSite = sync.OnceValues(func() ([]byte, error) { return exec.Command("make", "-C", root, "site").CombinedOutput() })

// built runs `make site` once, and returns the directory of the site.
func built(t *testing.T) string {
	t.Helper()
	require.Program(t, "npm")
	if out, err := makeSite(); err != nil {
		t.Fatalf("make site: %v\n%s", err, out)
	}
	return filepath.Join(root, "dist", "site")
}

// open serves the site under a sub-path, and starts a browser for it.
func open(t *testing.T) browser {
	t.Helper()
	server := httptest.NewServer(http.StripPrefix("/chat/docs", http.FileServer(http.Dir(built(t)))))
	t.Cleanup(server.Close)
	return startBrowser(t, server.URL+"/chat/docs/")
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestSearch looks up what a new user would, and expects the right page among the first three results.
func TestSearch(t *testing.T) {
	b := open(t)
	b.visit(t, "guides/messages.html")
	for query, want := range map[string]string{
		"backup":             "operations/backup-and-restore.html",
		"install":            "operations/install.html",
		"add a node":         "operations/cluster.html",
		"sso":                "operations/sso.html",
		"push notifications": "guides/push-notifications.html",
		"rate limit":         "reference/limits.html",
		"upgrade":            "operations/upgrade.html",
		"webhook":            "guides/webhooks-and-bots.html",
		"docker":             "operations/docker-and-kubernetes.html",
		"delete a user":      "operations/users-and-moderation.html",

		"upload a file":         "guides/attachments.html",
		"nginx":                 "operations/reverse-proxy.html",
		"import from slack":     "operations/migrate-from-slack.html",
		"typing indicator":      "guides/presence-and-receipts.html",
		"prometheus":            "operations/monitoring.html",
		"ban a user":            "guides/moderation.html",
		"write a bot":           "guides/webhooks-and-bots.html",
		"environment variables": "operations/configuration.html",
		"e2ee":                  "guides/end-to-end-encryption.html",
		"getting started":       "quickstart.html",

		"guest access":          "guides/guests.html",
		"max message size":      "reference/limits.html",
		"send a message":        "guides/messages.html",
		"hardware requirements": "operations/install.html",

		"react native":     "guides/react-native.html",
		"expo":             "guides/react-native.html",
		"typescript api":   "reference/typescript-api.html",
		"OfferedPerson":    "reference/typescript-api/react-hooks.html",
		"ChatScreenProps":  "reference/typescript-api/react-native.html",
		"Client.send":      "reference/typescript-api/client.html",
		"listRestrictions": "reference/typescript-api/client.html",
	} {
		got := evaluate[[]string](t, b, fmt.Sprintf("reader.search(%q)", query))
		rank := slices.Index(got, b.base+want) + 1
		if rank == 0 {
			t.Errorf("%q finds %v, want %s among them", query, got, want)
		}
		t.Logf("%q: result %d", query, rank)
	}
	for _, got := range evaluate[[]string](t, b, `reader.search("react")`) {
		if strings.Contains(got, "/typescript-api/") {
			t.Errorf(`"react" finds %s, want the guides first`, got)
		}
	}
}

// A newcomer searches with everyday words that many pages use in passing.
func TestSearchRanksTheRightPageFirst(t *testing.T) {
	b := open(t)
	b.visit(t, "quickstart.html")
	for query, want := range map[string]string{
		"download":          "operations/install.html",
		"mobile app":        "guides/web-client.html",
		"https certificate": "operations/reverse-proxy.html",
	} {
		got := evaluate[[]string](t, b, fmt.Sprintf("reader.search(%q)", query))
		if slices.Index(got, b.base+want) != 0 {
			t.Errorf("%q finds %v, want %s first", query, got, want)
		}
	}
}

// TestLayout opens each kind of page on a phone and on a desktop.
func TestLayout(t *testing.T) {
	require.Extended(t)
	b := open(t)
	for device, width := range map[string]int64{"phone": 360, "desktop": 1360} {
		show := func(name string) {
			for _, theme := range []string{"light", "dark"} {
				b.resize(t, width, theme)
				b.shot(t, name+"-"+device+"-"+theme)
			}
			if evaluate[bool](t, b, "reader.overflows()") {
				t.Errorf("%s is wider than a %s", name, device)
			}
			if evaluate[bool](t, b, "reader.headerOverflows()") {
				t.Errorf("the header of %s overflows on a %s", name, device)
			}
		}
		for name, path := range map[string]string{
			"home":      "",
			"readme":    "repository/",
			"guide":     "guides/webhooks-and-bots.html#api-keys",
			"tables":    "reference/configuration.html#cluster-and-raft",
			"openapi":   "reference/openapi/",
			"operation": "reference/openapi/messages.html",
			"asyncapi":  "reference/asyncapi/",
			"sdk":       "reference/typescript-api/react-native.html",
			"props":     "reference/typescript-api/react.html#messageprops",
			"method":    "reference/typescript-api/client.html#clientsend",
			"source":    "repository/api/write.go.html",
		} {
			b.visit(t, path)
			show(name)
		}
		evaluate[any](t, b, `reader.search("backup")`)
		show("search")
		if device == "phone" {
			b.visit(t, "guides/messages.html")
			if !evaluate[bool](t, b, "reader.opensMenu()") {
				t.Error("the Menu button does not open the menu")
			}
			show("menu")
		}
	}
}

var reference = regexp.MustCompile(`<(\w+) [^>]*?\b(?:href|src)="([^"]*)"`)

// TestLinks checks the links of the finished pages, independently of the build's own check.
func TestLinks(t *testing.T) {
	dir, files := built(t), map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[name] = read(t, dir, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for name, text := range files {
		if ext := path.Ext(name); ext == ".go" || ext == ".md" {
			t.Errorf("the site contains %s, which `go list ./...` or the tests of the documentation would read", name)
		} else if ext != ".html" {
			continue
		}
		for _, m := range reference.FindAllStringSubmatch(text, -1) {
			link, err := url.Parse(html.UnescapeString(m[2]))
			if err != nil {
				t.Fatal(err)
			}
			if link.IsAbs() && m[1] == "a" {
				continue
			}
			checked++
			goal, found := text, true
			if link.Path != "" {
				goal, found = files[path.Join(path.Dir(name), link.Path)]
			}
			if !found || link.Host != "" || link.Fragment != "" && !strings.Contains(goal, ` id="`+link.Fragment+`"`) {
				t.Errorf("%s refers to %s, which is not on the site", name, link)
			}
		}
	}
	if checked == 0 {
		t.Error("no link was checked")
	}
}

// TestAPIPages checks that the rendered descriptions have every route and frame.
func TestAPIPages(t *testing.T) {
	dir := built(t)
	var api struct {
		Paths      map[string]map[string]struct{}
		Components struct {
			Messages map[string]struct{}
		}
	}
	for _, file := range []string{"api/openapi.json", "ws/asyncapi.json"} {
		if err := json.Unmarshal([]byte(read(t, root, file)), &api); err != nil {
			t.Fatal(err)
		}
	}
	routes, frames := read(t, dir, "reference/openapi/index.html"), read(t, dir, "reference/asyncapi/index.html")
	for route, methods := range api.Paths {
		for method := range methods {
			if want := "<code>" + strings.ToUpper(method) + " " + route + "</code>"; !strings.Contains(routes, want) {
				t.Errorf("the OpenAPI page lacks %s", want)
			}
		}
	}
	if got, want := strings.Count(frames, "<h3 "), len(api.Components.Messages); got != want || want == 0 {
		t.Errorf("the AsyncAPI page has %d frames, want %d", got, want)
	}
}
