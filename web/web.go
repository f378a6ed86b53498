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
)

//go:embed dist
var dist embed.FS

// The policy of all pages. Styles are set as properties by the scripts, and no script makes
// markup from text.
const policy = "default-src 'self'; img-src 'self' blob:; object-src 'none'; base-uri 'none'; form-action 'self'; " +
	"frame-ancestors 'none'; require-trusted-types-for 'script'"

const (
	chatPage    = "index.html"
	consolePage = "console.html"
	consolePath = "/console"
	worker      = "sw.js"
	assets      = "/assets/"
	versionLen  = 12

	privateWorker = "sw-private.js" // it can open the notices of private conversations
	privatePath   = "/c/d~~"
)

// privateParts are what a private conversation needs before it can show anything.
const privateParts = `<link rel="modulepreload" href="/assets/js/lazy/private/index.js">
<link rel="modulepreload" href="/assets/js/lazy/icons.js">
<link rel="preload" as="style" href="/assets/css/lazy.css">
`

// Site is what the pages say of the cluster to everybody.
type Site struct {
	Cluster      string // its id, of which the pages get a hash
	Registration string // who may make an account
	SignIn       any    // the ways to sign in, which the pages get as JSON

	// Peers gives the origins of the other nodes that the requested page may connect to. It may be nil.
	Peers func(*http.Request) []string
}

// Paths are the routes that the handler serves.
func Paths() []string {
	return slices.AppendSeq([]string{"/", "/" + worker, "/c/*", consolePath, consolePath + "/*", assets + "*"}, maps.Keys(appFiles))
}

// Pages serves the client and the operators' console. It has no state.
type Pages struct {
	site          Site
	version       string
	chat, console *file
	private       *file // chat, for the address of a private conversation
	files         map[string]*file
}

// New reads the embedded files.
func New(site Site) (*Pages, error) {
	p := &Pages{site: site, files: make(map[string]*file)}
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
	p.chat, p.console = p.page(chatPage, site), p.page(consolePage, site)
	parts := strings.ReplaceAll(privateParts, assets, assets+p.version+"/")
	p.private = newFile(chatPage, []byte(strings.Replace(string(p.chat.plain), "</head>", parts+"</head>", 1)))
	p.fillWorkers()
	return p, nil
}

// page takes a template out of the assets, and fills in this version's addresses and the facts of the site.
func (p *Pages) page(name string, site Site) *file {
	mark := sha256.Sum256([]byte("tiles of the sign-in page " + site.Cluster))
	var ways []byte
	if site.SignIn != nil {
		ways, _ = json.Marshal(site.SignIn) // without them the pages offer passwords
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
	h.Set("Referrer-Policy", "same-origin") // links of invitations are nobody else's
	name, ok := strings.CutPrefix(r.URL.Path, assets)
	if !ok {
		h.Set("Cache-Control", "no-cache")
		switch path := r.URL.Path; {
		case path == "/"+worker && r.URL.RawQuery == "private":
			p.files[privateWorker].serve(w, r)
		case path == "/"+worker: // its place decides which pages it is for
			p.files[worker].serve(w, r)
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
