package web

import (
	"net/url"
	"strings"
	"testing"
)

func TestLoaderIsSmall(t *testing.T) {
	if size := len(text(t, get(pages(t), loaderPath, "Accept-Encoding", "gzip"))); size < 1000 || size > 5000 {
		t.Errorf("the script tag needs %d bytes compressed, want at most 5,000", size)
	}
}

func TestOnlyAllowedSitesFrameTheChat(t *testing.T) {
	const shop = "https://shop.example"
	p, err := New(Site{Embeds: func(origin, _ string) bool { return strings.HasPrefix(origin, shop) }})
	if err != nil {
		t.Fatal(err)
	}
	frame := func(site string) (policy, page string) {
		r := get(p, framePath+"?origin="+url.QueryEscape(site))
		return r.Header.Get("Content-Security-Policy"), text(t, r)
	}
	if policy, page := frame(shop); !strings.Contains(policy, "frame-ancestors "+shop+";") || strings.Contains(page, "refusal") {
		t.Errorf("an allowed site gets the policy %q and the page\n%s", policy, page)
	}
	for site, want := range map[string]string{
		"https://other.example":     "The site https://other.example may not show this chat. An operator can add it to the origins setting",
		"":                          "needs a page whose address",
		"null":                      "needs a page whose address",
		shop + " https://x.example": "needs a page whose address",
		shop + "; script-src *":     "needs a page whose address",
		shop + `"><script>`:         "needs a page whose address",
	} {
		if policy, page := frame(site); !strings.Contains(page, want) || strings.Contains(page, "<script>") || strings.Contains(policy, "example") {
			t.Errorf("the site %q gets the policy %q and the page\n%s", site, policy, page)
		}
	}
	for _, path := range []string{"/", "/c/tea", consolePath, "/?origin=" + shop, framePath + "/", assets + "index.html"} {
		if policy := get(p, path).Header.Get("Content-Security-Policy"); !strings.Contains(policy, "frame-ancestors 'none'") {
			t.Errorf("%s can be framed: %q", path, policy)
		}
	}
}
