package web

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
)

// Relay serves the pages of this binary at an address of this machine, and passes only the API on to a service. So whoever
// runs the service cannot change the code that holds the keys of private conversations. host is the relay's own HOST:PORT.
func Relay(pages *Pages, host string, service *url.URL) http.Handler {
	api := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(service)
			r.Out.Header.Del("Origin")
			r.Out.Header.Del("Referer")
			r.Out.Header.Del("Cookie") // browsers send those of all programs on this machine, whatever their port
		},
		ModifyResponse: func(r *http.Response) error { disarm(r); return nil },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			http.Error(w, "the chatnode server is not responding", http.StatusBadGateway)
		},
		FlushInterval: -1,
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch from := r.Header.Get("Origin"); {
		case r.Host != host || from != "" && from != "http://"+host: // any page can reach this port, also under a name of its own
			http.Error(w, "unexpected host or origin: open http://"+host, http.StatusForbidden)
		case !strings.HasPrefix(r.URL.Path, "/v1/"):
			pages.ServeHTTP(w, r)
		case slices.Contains([]string{"script", "worker", "sharedworker", "serviceworker", "style", "manifest"}, r.Header.Get("Sec-Fetch-Dest")):
			http.Error(w, "scripts, styles and manifests cannot be loaded from the remote server", http.StatusForbidden)
		default:
			api.ServeHTTP(w, r)
		}
	})
}

// passedHeaders begin the names of those that the page needs. Others could clear its storage, or send the browser elsewhere.
var passedHeaders = []string{
	"Accept-Ranges", "Cache-Control", "Chatnode-", "Connection", "Content-Disposition", "Content-Encoding", "Content-Length", "Content-Range",
	"Content-Type", "Date", "Etag", "Repr-Digest", "Retry-After", "Sec-Websocket-", "Tus-", "Upgrade", "Upload-", "Vary", "X-Request-Id",
}

// disarm keeps an answer of the service from acting as a page of the relay's origin.
func disarm(r *http.Response) {
	for name := range r.Header {
		created := name == "Location" && r.StatusCode == http.StatusCreated
		if !created && !slices.ContainsFunc(passedHeaders, func(p string) bool { return strings.HasPrefix(name, p) }) {
			delete(r.Header, name)
		}
	}
	r.Header.Set("Content-Security-Policy", "sandbox; default-src 'none'; img-src 'self'; media-src 'self'")
	r.Header.Set("X-Content-Type-Options", "nosniff")
}
