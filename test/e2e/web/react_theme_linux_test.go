//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

// TestReactThemeInFirefoxAndWebKit checks that a wrapper with a theme replaces the kit's default colors, but keeps the application's own.
// That takes container style queries, which these engines got later than Chromium. reactHostPage covers Chromium.
func TestReactThemeInFirefoxAndWebKit(t *testing.T) {
	t.Parallel()
	const (
		brand, lightAccent, darkAccent = "rgb(124, 45, 18)", "rgb(11, 87, 184)", "rgb(148, 195, 255)"
		light, dark                    = "rgb(255, 255, 255)", "rgb(21, 24, 28)"
		branded                        = "--chatnode-accent: " + brand

		page = `<!doctype html><html class=%q style=%q><title>Shop</title><style>%s</style>
			<div data-chatnode-theme=%q><div class="chatnode"><button class="chatnode-link">Reply</button></div></div>`
		colors = `const styleOf = (selector) => getComputedStyle(document.querySelector(selector));
			return [styleOf("button").color, styleOf(".chatnode").backgroundColor]`
	)
	styles := readText(t, repository+"/client/ts/react.css")
	mux := http.NewServeMux()
	site := httptest.NewServer(mux)
	t.Cleanup(site.Close)
	cases := []struct{ rootClass, rootStyle, theme, accent, background string }{
		{"light", branded, "light", brand, light},
		{"dark", branded, "light", brand, light},
		{"light", branded, "dark", brand, dark},
		{"dark", branded, "page", brand, dark},
		{"dark", "", "light", lightAccent, light},
		{"light", "", "dark", darkAccent, dark},
	}
	for i, c := range cases {
		mux.HandleFunc(fmt.Sprintf("/%d", i), func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(w, page, c.rootClass, c.rootStyle, styles, c.theme)
		})
	}
	for name, start := range map[string]func(*testing.T) webDriver{"Firefox": firefox, "WebKit": webKit} {
		t.Run(name, func(t *testing.T) {
			v := visitor{t, start(t)}
			for i, c := range cases {
				v.visit(fmt.Sprintf("%s/%d", site.URL, i))
				if got := evaluate[[2]string](v, colors); got != [2]string{c.accent, c.background} {
					t.Errorf("%+v: the accent and the background are %s", c, got)
				}
			}
		})
	}
}
