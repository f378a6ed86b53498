//go:build e2e

package web

import (
	"bytes"
	_ "embed"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/page"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// gateway is a proxy before a node. It can lose the network, and give the page another version, as an upgrade does.
type gateway struct {
	*httptest.Server
	version        string // of the node's page
	down, upgraded atomic.Bool
	catalogs       sync.Map // the keys are the names of the catalogs that were requested
}

const nextVersion = "0123456789ab"

func newGateway(t *testing.T, c *clustertest.Cluster) *gateway {
	t.Helper()
	node, _ := url.Parse(c.Nodes[0].URL())
	html, err := c.Get(node.String(), "")
	if err != nil {
		t.Fatal(err)
	}
	g := &gateway{version: string(regexp.MustCompile(`/assets/(\w+)/`).FindSubmatch(html)[1])}
	transport := &http.Transport{DisableKeepAlives: true}
	proxy := &httputil.ReverseProxy{Transport: transport, ErrorHandler: func(http.ResponseWriter, *http.Request, error) {}}
	proxy.Rewrite = func(r *httputil.ProxyRequest) {
		r.SetURL(node)
		r.Out.Host, r.Out.URL.Path = r.In.Host, strings.Replace(r.Out.URL.Path, nextVersion, g.version, 1)
		r.Out.Header.Del("Accept-Encoding")
		r.Out.Header.Del("If-None-Match")
	}
	proxy.ModifyResponse = func(r *http.Response) error {
		if !g.upgraded.Load() || strings.HasPrefix(r.Request.URL.Path, "/v1/") {
			return nil
		}
		body, err := io.ReadAll(r.Body)
		_ = r.Body.Close()
		r.Body = io.NopCloser(bytes.NewReader(bytes.ReplaceAll(body, []byte(g.version), []byte(nextVersion))))
		return err
	}
	g.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if g.down.Load() {
			panic(http.ErrAbortHandler)
		}
		if _, name, ok := strings.Cut(r.URL.Path, "/locales/"); ok {
			g.catalogs.Store(name, true)
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(g.Close)
	return g
}

// What the test waits for in the page, as further functions of the object person.
//
//go:embed testdata/app.js
var appJS string

// keeps waits until the device has the whole page of a version and no other, and ann's conversation with bob.
func (p *person) keeps(version string) {
	p.t.Helper()
	run[any](p, appJS)
	call[bool](p, "keeps", version, []string{"user/ann/cache/inbox", "user/ann/cache/page/d~ann~bob"})
}

// TestApp: the page can be installed, shows what is unread on its icon, opens without a network, and follows an upgrade.
func TestApp(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	g := newGateway(t, c)
	ann := open(fullChromium(t), t, g.URL, laptop())
	run[any](ann, `navigator.setAppBadge = async (n) => (document.body.dataset.badge = n); 0`)
	call[bool](ann, "register", "ann")

	post(t, c, c.Nodes[0], "bob", "/v1/conversations/d~ann~bob/messages", id(1), map[string]any{"to": "ann", "text": "Tea at four?"})
	call[string](ann, "says", `body[data-badge="1"]`, "")
	call[bool](ann, "contains", `[rel=icon][href$="unread.svg"]`, "")
	call[bool](ann, "open", "bob")
	call[bool](ann, "write", "Yes, please") // which marks all as read
	call[string](ann, "says", `body[data-badge="0"]`, "")

	clustertest.Until(t, "Chromium would install the page", func() error {
		for _, fault := range ask(ann, page.GetInstallabilityErrors, struct{}{}).InstallabilityErrors {
			if fault.ErrorID != "in-incognito" { // each person has such a profile
				return errors.New(fault.ErrorID)
			}
		}
		return nil
	})

	post(t, c, c.Nodes[0], "ann", "/v1/conversations", id(2), map[string]any{"conv": "team", "kind": "group", "title": "Team"})
	ann.keeps(g.version)
	call[bool](ann, "keeps", g.version, []string{"user/ann/cache/page/team"})
	g.down.Store(true)
	ann.follow(g.URL + "/c/team")
	call[bool](ann, "write", "@all the office is closed") // the stored features and role decide whether it mentions everyone
	call[string](ann, "says", ".msg .at", "@all")
	ann.follow(g.URL + "/c/d~ann~bob/info") // with a part that was never loaded
	call[string](ann, "says", ".msg", "Tea at four?")
	call[string](ann, "says", ".side", "Details")
	call[bool](ann, "write", "Written without a network")
	call[string](ann, "says", ".msg", "Written without a network")
	ann.shot("without a network")

	g.upgraded.Store(true)
	g.down.Store(false)
	call[[]string](ann, "sees", 1, "Written without a network")
	run[any](ann, `localStorage["chatnode install"] = "an earlier day"`)
	ann.follow(g.URL)
	ann.keeps(nextVersion)
	g.down.Store(true)
	ann.follow(g.URL)
	call[bool](ann, "contains", `script[src*="`+nextVersion+`"]`, "")
	call[string](ann, "says", ".conv .line2", "a") // in all three messages, whichever the device had kept as the last

	// A profile for one visit gets no offer from the browser.
	run[any](ann, `dispatchEvent(Object.assign(new Event("beforeinstallprompt"), { prompt: () => (document.body.dataset.asked = "") }))`)
	call[string](ann, "says", ".install", "Install chatnode")
	accessible(ann)
	ann.shot("install")
	call[bool](ann, "press", ".install .btn", "Install")
	call[string](ann, "says", "body[data-asked]", "")
	call[bool](ann, "gone", ".install")
}
