//go:build e2e

package web

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/emulation"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/web/locales"
)

// catalogProxy forwards requests to a node, and records which catalogs the browser downloads.
type catalogProxy struct {
	*httptest.Server

	mu    sync.Mutex
	names map[string]bool
}

// newCatalogProxy starts a proxy. If serveCatalog is not nil, it answers the requests for catalogs in place of the node.
func newCatalogProxy(t *testing.T, n *clustertest.Node, serveCatalog http.HandlerFunc) *catalogProxy {
	t.Helper()
	target, err := url.Parse(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	forward := httputil.NewSingleHostReverseProxy(target)
	transport := &http.Transport{MaxIdleConnsPerHost: 16}
	forward.Transport = transport
	forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	p := &catalogProxy{names: make(map[string]bool)}
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/locales/") {
			p.mu.Lock()
			p.names[path.Base(r.URL.Path)] = true
			p.mu.Unlock()
			if serveCatalog != nil {
				serveCatalog(w, r)
				return
			}
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(func() {
		p.CloseClientConnections()
		p.Close()
		transport.CloseIdleConnections()
	})
	return p
}

// expectDownloads fails unless exactly these catalogs have been requested.
func (p *catalogProxy) expectDownloads(t *testing.T, want ...string) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if got := slices.Sorted(maps.Keys(p.names)); !slices.Equal(got, want) {
		t.Errorf("the browser downloaded the catalogs %q, want %q", got, want)
	}
}

// openInLanguage opens a page in a new browser profile that prefers the given comma-separated languages.
func openInLanguage(t *testing.T, languages, address string, w window) *person {
	t.Helper()
	p := open(chromium(t), t, "about:blank", w)
	agent := run[string](p, "navigator.userAgent")
	command(p, emulation.SetUserAgentOverride, emulation.SetUserAgentOverrideParams{UserAgent: agent, AcceptLanguage: languages})
	p.visit(address)
	return p
}

func shippedCatalogs(t *testing.T) map[string]*locales.Catalog {
	t.Helper()
	catalogs, err := locales.Load(locales.Files)
	if err != nil {
		t.Fatal(err)
	}
	return catalogs
}

// expectSignInPage waits for the sign-in page, and checks its language and direction.
func expectSignInPage(p *person, language, dir string) {
	p.t.Helper()
	heading := call[string](p, "says", "form h1", "")
	got := []string{heading, run[string](p, "document.documentElement.lang"), run[string](p, "document.dir")}
	if want := []string{shippedCatalogs(p.t)[language].Messages["common.signIn"][""], language, dir}; !slices.Equal(got, want) {
		p.t.Errorf("the heading, language and direction are %q, want %q", got, want)
	}
}

// chooseLanguage uses the language picker, and waits until the page has reloaded.
func chooseLanguage(p *person, language string) {
	p.t.Helper()
	p.replaceDocument(fmt.Sprintf(`person.pick("#language", %q)`, language))
	call[string](p, "says", "#language", "")
}

func TestLanguageSelection(t *testing.T) {
	t.Parallel()
	n := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}}).Nodes[0]

	for _, c := range []struct {
		preferred, language, dir string
		downloads                []string
	}{
		{"en-US,de", "en", "ltr", nil},
		{"tlh", "en", "ltr", nil},
		{"tlh,es-MX,en", "es", "ltr", []string{"es.json"}},
		{"zh-Hans-CN", "zh", "ltr", []string{"zh.json"}},
		{"ar-EG", "ar", "rtl", []string{"ar.json"}},
	} {
		t.Run("the browser prefers "+c.preferred, func(t *testing.T) {
			proxy := newCatalogProxy(t, n, nil)
			expectSignInPage(openInLanguage(t, c.preferred, proxy.URL, laptop()), c.language, c.dir)
			proxy.expectDownloads(t, c.downloads...)
		})
	}

	t.Run("the choice persists and applies to the console", func(t *testing.T) {
		p := openInLanguage(t, "de", n.URL(), laptop())
		chooseLanguage(p, "ar")
		expectSignInPage(p, "ar", "rtl")
		call[string](p.tab(n.URL()+"/console"), "says", "html[lang=ar] h1", shippedCatalogs(t)["ar"].Messages["console.title"][""])
		chooseLanguage(p, "en")
		expectSignInPage(p, "en", "ltr")
		chooseLanguage(p, "")
		expectSignInPage(p, "de", "ltr")
	})

	t.Run("a failed download falls back to English", func(t *testing.T) {
		proxy := newCatalogProxy(t, n, func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"code": "unavailable"}`, http.StatusServiceUnavailable)
		})
		expectSignInPage(openInLanguage(t, "ar", proxy.URL, laptop()), "en", "ltr")
		proxy.expectDownloads(t, "ar.json")
	})

	t.Run("a server error is translated", func(t *testing.T) {
		proxy := newCatalogProxy(t, n, nil)
		p := openInLanguage(t, "de", proxy.URL, laptop())
		german := shippedCatalogs(t)["de"].Messages
		signUp(p, "ann", "correct horse")
		call[bool](p, "press", ".meb", "")
		call[bool](p, "press", `a[href$="/password"]`, "")
		call[bool](p, "fill", "#old", "incorrect horse")
		call[bool](p, "fill", "#new", "battery staple")
		call[bool](p, "press", ".page .btn.main", "")
		if got, want := call[string](p, "says", ".page .note.bad", ""), german["error.wrongPassword"][""]; got != want {
			t.Errorf("the error is %q, want %q", got, want)
		}
		proxy.expectDownloads(t, "de.json")
	})
}

// signUp creates an account in any language.
func signUp(p *person, user, password string) {
	p.t.Helper()
	call[bool](p, "press", "form a[href='#']", "")
	call[bool](p, "fill", "#name", "")
	call[bool](p, "fill", "#user", user)
	call[bool](p, "fill", "#password", password)
	call[bool](p, "press", "form .btn.main", "")
	call[string](p, "says", ".list", "")
}

// coveredText returns the messages whose timestamp covers a part of their text.
const coveredText = `[...document.querySelectorAll(".bubble")].filter((bubble) => {
  const meta = bubble.querySelector(".meta").getBoundingClientRect();
  const texts = document.createTreeWalker(bubble.querySelector(".text"), NodeFilter.SHOW_TEXT);
  const range = new Range();
  while (texts.nextNode()) {
    range.selectNode(texts.currentNode);
    const covers = ({ left, right, top, bottom }) => left < meta.right && right > meta.left && top < meta.bottom - 4 && bottom > meta.top + 4;
    if ([...range.getClientRects()].some(covers)) return true;
  }
  return false;
}).map(driver.wholeText)`

// TestMixedDirections shows left-to-right and right-to-left messages in a page of each direction.
func TestMixedDirections(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	bob := program(t, c, "bob")
	t.Cleanup(func() { _ = bob.Close() })
	for user, language := range map[chat.UserID]string{"ann": "en", "amal": "ar"} {
		t.Run(language, func(t *testing.T) {
			p := openInLanguage(t, language, c.Nodes[0].URL(), window{width: 390, height: 1200})
			signUp(p, string(user), "correct horse")
			messages := []struct{ text, selector, dir string }{
				{"Good morning\nصباح الخير يا أصدقائي", ".bubble", "ltr"},
				{"صباح الخير\nGood morning, my friends", ".bubble", "rtl"},
				{"@" + string(user) + " صباح الخير", ".bubble", "rtl"},
				{"https://example.org صباح الخير", "a", "ltr"},
				{"12345", ".bubble", map[string]string{"en": "ltr", "ar": "rtl"}[language]},
				{"مثال\n```\nf(x);\n```", "pre", "ltr"},
				{"Quote\n> صباح الخير", "blockquote", "rtl"},
				{"List\n1. واحد\n2. اثنان", "ol", "rtl"},
				{"| الاسم | العدد |\n|---|---|\n| tea | 2 |", "table", "rtl"},
			}
			rows := make([]string, len(messages))
			for i, m := range messages {
				ack, err := bob.Send(t.Context(), client.Message{To: user, Text: m.text, ContentType: "text/markdown", Mentions: []chat.UserID{user}})
				if err != nil {
					t.Fatal(err)
				}
				rows[i] = fmt.Sprintf(`.msg[data-seq="%d"] %s`, ack.Seq, m.selector)
			}
			call[bool](p, "open", "bob")
			for i, m := range messages {
				call[string](p, "says", rows[i], "")
				if got := run[string](p, fmt.Sprintf("getComputedStyle(document.querySelector(%q)).direction", rows[i])); got != m.dir {
					t.Errorf("%q: %s has the direction %s, want %s", m.text, m.selector, got, m.dir)
				}
			}
			p.shot("mixed directions " + language)
			if covered := run[[]string](p, coveredText); len(covered) > 0 {
				t.Errorf("the timestamp covers the text of %q", covered)
			}
		})
	}
}
