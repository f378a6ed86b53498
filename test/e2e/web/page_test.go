//go:build e2e

package web

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const evil = `<img src=x onerror="ran=1"><b>bold</b><script>ran=1</script>`

// TestPage looks at the page of one node: what people write into it, who uses it without a
// mouse or with little sight, and long conversations.
func TestPage(t *testing.T) {
	t.Parallel()
	browser := chromium(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	n := c.Nodes[0]
	ann := open(browser, t, n.URL()+"/", laptop())
	t.Run("sign in is accessible", func(t *testing.T) {
		ann := within(t, ann)
		call[string](ann, "says", "h1", "Sign in")
		accessible(ann)
		call[bool](ann, "press", "form a", "Create account")
		call[string](ann, "says", "h1", "Create account")
		accessible(ann)
		call[bool](ann, "press", "form a", "Sign in")
	})
	call[bool](ann, "register", "ann")

	members := []map[string]string{{"user": "ann", "role": "owner"}}
	post(t, c, n, "eve", "/v1/conversations", id(1), map[string]any{"conv": "evil", "kind": "group", "title": evil, "members": members})
	for i, text := range []string{
		evil, "[x](javascript:ran=1) javascript:ran=1 data:text/html,x",
		"**" + evil + "** `" + evil + "`\n```" + evil + "\n" + evil + "```\n- " + evil, "https://example.org/\"onmouseover=\"ran=1",
	} {
		kind := "text/markdown"
		if i == 0 {
			kind = "text/plain"
		}
		post(t, c, n, "eve", "/v1/conversations/evil/messages", id(10+i), map[string]any{"text": text, "content_type": kind})
	}
	t.Run("hostile text stays text", func(t *testing.T) {
		ann := within(t, ann)
		call[bool](ann, "open", "<img")
		call[[]string](ann, "sees", 1, "example.org/")
		got := call[struct {
			Ran    bool
			Images int
			Links  []string
		}](ann, "foreign")
		if got.Ran || got.Images > 0 || len(got.Links) > 0 {
			t.Errorf("what eve wrote became more than text: %+v", got)
		}
	})
	t.Run("the states are accessible", func(t *testing.T) {
		ann := within(t, ann)
		for _, path := range []string{"/", "/c/evil/history", "/#settings/profile"} {
			ann.visit("about:blank") // else only the part behind the # changes
			ann.visit(n.URL() + path)
			call[string](ann, "says", ".list", "")
			if path != "/" {
				call[string](ann, "says", ".page h2, .side h2", "")
			}
			accessible(ann)
			accessibleIn(ann, dark(phone())) // so that CI sees the dark theme and the narrow layout of the main screens
		}
		for _, page := range []string{"Notifications", "Devices", "Password", "Appearance"} {
			call[bool](ann, "press", ".rowb", page)
			call[string](ann, "says", ".page h2", page)
			accessible(ann)
		}
	})
	t.Run("large letters and forced colours", func(t *testing.T) {
		ann := within(t, ann)
		ann.visit(n.URL() + "/c/evil")
		call[[]string](ann, "sees", 1, "example.org/")
		zoomed(ann)
	})
	t.Run("messages disappear when their time is over", func(t *testing.T) {
		ann, eve := within(t, ann), program(t, c, "eve")
		defer func() { _ = eve.Close() }()
		kept := time.Second.Milliseconds()
		if _, err := eve.Alter(t.Context(), "evil", client.Changes{RetentionMS: &kept}); err != nil {
			t.Fatal(err)
		}
		call[bool](ann, "gone", ".log .msg")
	})
}

// accessible looks for what axe calls a violation in a wide window that is light. make check-extended adds a narrow one that is dark,
// and CHATNODE_SLOW the two other combinations.
func accessible(p *person) {
	p.t.Helper()
	windows := []window{laptop()}
	if require.IsExtended() {
		windows = append(windows, dark(phone()))
	}
	if os.Getenv("CHATNODE_SLOW") != "" {
		windows = append(windows, dark(laptop()), phone())
	}
	accessibleIn(p, windows...)
}

func dark(w window) window {
	w.dark = true
	return w
}

func accessibleIn(p *person, windows ...window) {
	p.t.Helper()
	if !run[bool](p, "!!globalThis.axe") {
		run[any](p, axe(p.t)+";0")
	}
	for _, w := range windows {
		p.resize(w)
		if found := call[[]string](p, "violations"); len(found) > 0 {
			at, _ := chromedp.Run(p.ctx, chromedp.Evaluate[string]("location.href"))
			p.t.Errorf("%s, %+v:\n%s", at, w, strings.Join(found, "\n"))
		}
	}
	p.resize(p.window)
}

// axe gives the script of axe-core, which npm brings.
func axe(t *testing.T) string {
	t.Helper()
	script, err := os.ReadFile(browsertest.NPMFile(t, "axe-core/axe.min.js"))
	if err != nil {
		t.Fatal(err)
	}
	return string(script)
}
