//go:build e2e

package web

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/evanw/esbuild/pkg/api"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const reactHTML = `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Chat</title>
<link rel="icon" href="data:,"><link rel="stylesheet" href="/%[1]s.css"><script>%[2]s</script><script type="module" src="/%[1]s.js"></script>
<header><h1 class="chatnode-hidden">Chat</h1></header><div id="root"></div>`

func readText(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	noError(t, err)
	return string(content)
}

// reactProject returns a project outside the repository with React and the packed SDK.
func reactProject(t *testing.T) string {
	t.Helper()
	require.Program(t, "node")
	require.Program(t, "npm")
	return installMarketplace(t, packedSDK(t))
}

// reactSite serves the program of the React guide at /guide, and testdata/react-NAME.jsx at /NAME, together with their tokens.
type reactSite struct {
	*clustertest.Cluster

	url     string
	mux     *http.ServeMux
	route   atomic.Pointer[tokenRoute]
	tokens  atomic.Int64 // issued so far
	expired atomic.Bool  // the next token has already expired
	blocked atomic.Bool  // the code that removes locations cannot be loaded
}

func startReactSite(t *testing.T, project string, nodes int, tokenLife time.Duration, flags ...string) *reactSite {
	t.Helper()
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	s := &reactSite{url: server.URL, mux: mux}
	s.Cluster = clustertest.Start(t, clustertest.Config{Nodes: nodes, Groups: 1, Args: append([]string{"--origins", s.url}, flags...)})
	scheme, err := auth.NewHS256([]byte(clustertest.Secret), "")
	noError(t, err)
	s.route.Store(&tokenRoute{})
	mux.HandleFunc("/token.txt", func(w http.ResponseWriter, r *http.Request) {
		route := s.route.Load()
		if route.status != 0 {
			w.WriteHeader(route.status)
			return
		}
		issued := time.Now()
		if s.expired.Swap(false) {
			issued = issued.Add(-tokenLife - 2*auth.Leeway)
		}
		user := cmp.Or(route.user, chat.UserID(r.FormValue("user")), "ann")
		token, err := scheme.Mint(auth.Principal{User: user}, issued, cmp.Or(route.life, tokenLife))
		if err != nil {
			t.Error(err)
		}
		s.tokens.Add(1)
		_, _ = io.WriteString(w, token)
	})
	serve := func(path, mediaType, content string) {
		mux.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			if s.blocked.Load() && strings.Contains(path, "strip-location") {
				http.NotFound(w, r)
				return
			}
			w.Header().Set("Content-Type", mediaType)
			_, _ = io.WriteString(w, content)
		})
	}
	guide := regexp.MustCompile("(?s)```tsx\n(.*?)```").FindStringSubmatch(readText(t, repository+"/docs/guides/react.md"))[1]
	if lines := strings.Count(guide, "\n"); lines > 20 {
		t.Errorf("the guide's program has %d lines, want at most 20", lines)
	}
	addresses, err := json.Marshal(s.Addrs())
	noError(t, err)
	programs := map[string]string{"guide": guide}
	for _, name := range []string{"custom", "encrypted", "host", "shop"} {
		programs[name] = readText(t, "testdata/react-"+name+".jsx")
	}
	for name, source := range programs {
		source = strings.Replace(source, `"http://127.0.0.1:7400"`, "{"+string(addresses)+"}", 1)
		// Without minification, esbuild selects React's development build, which StrictMode requires.
		built := api.Build(api.BuildOptions{
			Stdin:  &api.StdinOptions{Contents: source, ResolveDir: project, Loader: api.LoaderTSX},
			Bundle: true, JSX: api.JSXAutomatic, Format: api.FormatESModule,
			Splitting: true, Outdir: project, EntryNames: name, ChunkNames: name + "-[name]-[hash]",
		})
		if len(built.Errors) > 0 {
			t.Fatalf("bundling %s: %+v", name, built.Errors)
		}
		serve("/"+name, "text/html", fmt.Sprintf(reactHTML, name, readText(t, "testdata/react-page.js")))
		for _, file := range built.OutputFiles {
			serve("/"+filepath.Base(file.Path), mime.TypeByExtension(filepath.Ext(file.Path)), string(file.Contents))
		}
	}
	return s
}

// group creates a conversation of bob and ann, and returns bob's client.
func (s *reactSite) group(t *testing.T, conv chat.ConvID, title string) *client.Client {
	t.Helper()
	bob, err := client.Dial(t.Context(), s.Addrs(), client.StaticToken(s.Token(t, "bob")), client.DefaultConfig())
	noError(t, err)
	t.Cleanup(func() { _ = bob.Close() })
	_, err = bob.Create(t.Context(), client.Conversation{Conv: conv, Title: title, Members: []chat.Change{{User: "ann", Role: chat.Writer}}})
	noError(t, err)
	return bob
}

func sendAs(t *testing.T, c *client.Client, m client.Message) chat.Seq {
	t.Helper()
	ack, err := c.Send(t.Context(), m)
	noError(t, err)
	return ack.Seq
}

// inPage calls a function of testdata/react-page.js.
func inPage[T any](p *person, function string, args ...any) T {
	p.t.Helper()
	run[bool](p, "!!Object.assign(person, reactPage)")
	return call[T](p, function, args...)
}

// noFaults fails if a message was lost, doubled or reordered since the page loaded, or if React has logged an error.
func noFaults(p *person) {
	p.t.Helper()
	if faults := inPage[[]string](p, "faults"); len(faults) > 0 {
		p.t.Errorf("the page reports:\n%s", strings.Join(faults, "\n"))
	}
}

// enter loads a page, and opens the conversation with the title.
func (s *reactSite) enter(p *person, page, title string) {
	p.t.Helper()
	p.visit(s.url + page)
	call[bool](p, "press", ".chatnode-item", title)
	call[string](p, "says", ".chatnode-conversation", "")
}
