package web

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
)

// Relay serves this binary's web client on a local address, and proxies only API requests to a remote server. The
// server's operator therefore cannot modify the code that holds the end-to-end encryption keys. The argument `host` is
// the relay's own HOST:PORT.
func Relay(pages *Pages, host string, service *url.URL) http.Handler {
	api := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(service)
			r.Out.Header.Del("Origin")
			r.Out.Header.Del("Referer")
			r.Out.Header.Del("Cookie") // browsers send the cookies of all local applications, regardless of port
		},
		ModifyResponse: func(r *http.Response) error { disarm(r); return nil },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			http.Error(w, "the chatnode server is not responding", http.StatusBadGateway)
		},
		FlushInterval: -1,
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch from := r.Header.Get("Origin"); {
		case r.Host != host || from != "" && from != "http://"+host: // any web page can reach this port, including through DNS rebinding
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

// passedHeaders lists the name prefixes of the response headers that the web client needs. Other headers could clear its storage
// or redirect the browser.
var passedHeaders = []string{
	"Accept-Ranges", "Cache-Control", "Chatnode-", "Connection", "Content-Disposition", "Content-Encoding", "Content-Length", "Content-Range",
	"Content-Type", "Date", "Etag", "Repr-Digest", "Retry-After", "Sec-Websocket-", "Tus-", "Upgrade", "Upload-", "Vary", "X-Request-Id",
}

// disarm sanitizes the headers of a response from the remote server, so that the response cannot run in the browser as a web page with the
// local relay's origin.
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
