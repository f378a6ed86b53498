package web

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
)

// The script tag for other sites, and the page that it shows in a frame.
const (
	loaderPath = "/embed.js"
	loaderFile = "js/embed/loader.js"
	framePath  = "/embed"
)

// installLinks matches the links that make a page installable, which a frame is not.
var installLinks = regexp.MustCompile(`<link rel="(manifest|apple-touch-icon|icon)".*\n`)

func framePage(chat *file) *file { return newFile(chatPage, installLinks.ReplaceAll(chat.plain, nil)) }

func (p *Pages) serveLoader(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cross-Origin-Resource-Policy", "cross-origin")
	w.Header().Set("Access-Control-Allow-Origin", "*") // for a script tag with the attribute crossorigin
	// A browser that has the script runs it without waiting for the node, so window.chatnode exists during an outage too.
	w.Header().Set("Cache-Control", "max-age=600, stale-while-revalidate=604800")
	p.files[loaderFile].serve(w, r)
}

// serveFrame serves the only page that may be framed, and only by the site that its address names. The browser enforces that the site is
// the real one. A site that is not allowed gets a page that explains this, and does not connect.
func (p *Pages) serveFrame(w http.ResponseWriter, r *http.Request) {
	site, h := r.URL.Query().Get("origin"), w.Header()
	page, ancestors := p.frame, site
	refusal := ""
	switch {
	case !hostSource.MatchString(site):
		refusal = "The chat needs a page whose address has http or https and a host name or an IPv4 address. Serve the page from a web server."
	case p.site.Embeds == nil || !p.site.Embeds(site, r.Host):
		refusal = fmt.Sprintf("The site %.200s may not show this chat. An operator can add it to the origins setting of the chatnode server.", site)
	}
	if refusal != "" {
		meta := `<meta name="refusal" content="` + html.EscapeString(refusal) + `">` + "\n</head>"
		page, ancestors = newFile(chatPage, []byte(strings.Replace(string(page.plain), "</head>", meta, 1))), ""
	}
	h.Set("Content-Security-Policy", withAncestors(h.Get("Content-Security-Policy"), ancestors))
	// A site with Cross-Origin-Embedder-Policy can frame only pages that have both headers.
	h.Set("Cross-Origin-Resource-Policy", "cross-origin")
	h.Set("Cross-Origin-Embedder-Policy", "require-corp")
	page.serve(w, r)
}

// withAncestors returns a policy that lets one origin frame a page, or for "" any page, even a file.
func withAncestors(policy, origin string) string {
	if origin == "" {
		return strings.Replace(policy, "frame-ancestors 'none'; ", "", 1)
	}
	return strings.Replace(policy, "frame-ancestors 'none'", "frame-ancestors "+origin, 1)
}
