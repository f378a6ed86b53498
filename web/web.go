package web

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"html"
	"io/fs"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
)

//go:embed dist
var dist embed.FS

// policy is the Content Security Policy of all pages. Scripts set styles as DOM properties, and never build markup from strings.
const policy = "default-src 'self'; img-src 'self' blob:; object-src 'none'; base-uri 'none'; form-action 'self'; " +
	"frame-ancestors 'none'; require-trusted-types-for 'script'"

const (
	chatPage    = "index.html"
	consolePage = "console.html"
	consolePath = "/console"
	worker      = "sw.js"
	assets      = "/assets/"
	versionLen  = 12

	privateWorker = "sw-private.js" // the service worker that can decrypt push notifications of encrypted conversations
	privatePath   = "/c/d~~"
)

// privateParts preloads the files that an end-to-end encrypted conversation needs before it can be displayed.
const privateParts = `<link rel="modulepreload" href="/assets/js/lazy/private/index.js">
<link rel="modulepreload" href="/assets/js/lazy/icons.js">
<link rel="preload" as="style" href="/assets/css/lazy.css">
`

// Site is the public information about the cluster that is embedded in the pages.
type Site struct {
	Cluster      string // the cluster ID; the pages get only a hash of it
	Registration string // who may register an account
	SignIn       any    // the available sign-in methods, embedded as JSON

	// Peers returns the origins of the other nodes that the requested page may connect to. It may be nil.
	Peers func(*http.Request) []string

	// Workspace returns the workspace's current name, or "". It may be nil.
	Workspace func() string

	// Embeds reports whether a site may show the chat in a frame, given the host from which that is requested. It may be nil.
	Embeds func(origin, host string) bool
}

// Paths returns the routes that [Pages] serves.
func Paths() []string {
	paths := []string{"/", "/" + worker, manifestPath, "/c/*", consolePath, consolePath + "/*", loaderPath, framePath, assets + "*"}
	return slices.AppendSeq(paths, maps.Keys(appFiles))
}

// Pages is the HTTP handler for the web client and the admin console. It is immutable after [New].
type Pages struct {
	site          Site
	version       string
	chat, console *file
	private       *file // the chat page with preloads, served for URLs of encrypted conversations
	frame         *file // the chat page for the script tag
	files         map[string]*file
}

// New loads the embedded files and returns the handler.
func New(site Site) (*Pages, error) {
	shared, err := embedded()
	if err != nil {
		return nil, err
	}
	p := &Pages{site: site, version: shared.version, files: maps.Clone(shared.files)}
	p.chat, p.console = p.page(chatPage, site), p.page(consolePage, site)
	parts := strings.ReplaceAll(privateParts, assets, assets+p.version+"/")
	p.private = newFile(chatPage, []byte(strings.Replace(string(p.chat.plain), "</head>", parts+"</head>", 1)))
	p.frame = framePage(p.chat)
	p.fillWorkers()
	return p, nil
}

// page removes an HTML template from the assets and returns it with versioned URLs and the site information filled in.
func (p *Pages) page(name string, site Site) *file {
	mark := sha256.Sum256([]byte("tiles of the sign-in page " + site.Cluster))
	var ways []byte
	if site.SignIn != nil {
		ways, _ = json.Marshal(site.SignIn) // on failure, the pages offer password sign-in
	}
	text := strings.NewReplacer(
		"{{mark}}", hex.EncodeToString(mark[:]),
		"{{sign-in}}", html.EscapeString(string(ways)),
		"{{registration}}", html.EscapeString(site.Registration),
		assets, assets+p.version+"/",
	).Replace(string(p.files[name].plain))
	delete(p.files, name)
	return newFile(name, []byte(text))
}

// ServeHTTP implements http.Handler.
func (p *Pages) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", p.site.policyFor(r))
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "same-origin") // do not leak invitation links to other sites
	name, ok := strings.CutPrefix(r.URL.Path, assets)
	if !ok {
		h.Set("Cache-Control", "no-cache")
		switch path := r.URL.Path; {
		case path == "/"+worker && r.URL.RawQuery == "private":
			p.files[privateWorker].serve(w, r)
		case path == "/"+worker: // served at the root, because a service worker's path determines its scope
			p.files[worker].serve(w, r)
		case path == loaderPath:
			p.serveLoader(w, r)
		case path == framePath:
			p.serveFrame(w, r)
		case path == manifestPath:
			p.site.manifest().serve(w, r)
		case appFiles[path] != nil:
			appFiles[path]().serve(w, r)
		case path == consolePath, strings.HasPrefix(path, consolePath+"/"):
			p.console.serve(w, r)
		case strings.HasPrefix(path, privatePath):
			p.private.serve(w, r)
		default:
			p.chat.serve(w, r)
		}
		return
	}
	version, rest, _ := strings.Cut(name, "/")
	f := p.files[rest]
	if f == nil {
		http.Error(w, "file not found in this version of the web client", http.StatusNotFound)
		return
	}
	if version == p.version {
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	} else {
		h.Set("Cache-Control", "no-cache")
	}
	f.serve(w, r)
}

// embedded returns the version and the files before they are filled in. All nodes of a simulated cluster share them.
var embedded = sync.OnceValues(func() (*Pages, error) {
	p := &Pages{files: make(map[string]*file)}
	sum := sha256.New()
	err := fs.WalkDir(dist, "dist", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		body, err := dist.ReadFile(name)
		f := newFile(name, body)
		p.files[strings.TrimPrefix(name, "dist/")] = f
		fmt.Fprintln(sum, name, f.tag)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("web: %w", err)
	}
	p.version = hex.EncodeToString(sum.Sum(nil))[:versionLen]
	return p, nil
})
