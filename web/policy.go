package web

import (
	"net/http"
	"regexp"
	"strings"
)

// peerBytesMax keeps the headers of a page within the 4 KiB that nginx buffers by default.
const peerBytesMax = 3000

// mediaPolicy lets the web client play local media that the user has selected for sending.
const mediaPolicy = "; media-src 'self' blob:"

// hostSource matches the origins that a Content Security Policy can list. Its syntax does not support IPv6 addresses.
var hostSource = regexp.MustCompile(`^https?://[a-z0-9.-]+(:\d+)?$`)

// policyFor returns the Content Security Policy for a request. The page may connect to the other nodes and play media from them,
// but may not load code from them.
func (s Site) policyFor(r *http.Request) string {
	if s.Peers == nil || strings.HasPrefix(r.URL.Path, assets) {
		return policy + mediaPolicy
	}
	var sources, media strings.Builder
	for _, peer := range s.Peers(r) {
		if hostSource.MatchString(peer) && sources.Len()+media.Len()+3*len(peer) <= peerBytesMax {
			sources.WriteString(" " + peer + " ws" + strings.TrimPrefix(peer, "http"))
			media.WriteString(" " + peer)
		}
	}
	if sources.Len() == 0 {
		return policy + mediaPolicy
	}
	return policy + mediaPolicy + media.String() + "; connect-src 'self'" + sources.String()
}
