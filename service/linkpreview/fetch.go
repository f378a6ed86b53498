package linkpreview

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/safedial"
)

const (
	fetchTime      = 5 * time.Second // timeout for a page, including all redirects
	pageBytesMax   = 1 << 20         // video sites have more than 600 KB of scripts before their title
	headerBytesMax = 64 << 10
	redirectsMax   = 5

	// Many sites serve their metadata only to clients whose user agent contains "bot".
	userAgent = "chatnode-bot (previews of links)"
)

var errPort = errors.New("link previews are fetched only from ports 80, 443, 8080 and 8443")

// mayDial reports whether the port is allowed. Restricting ports keeps users from probing other services on public hosts,
// including this cluster's own. Any port is allowed in the networks that the operator has listed.
func mayDial(allowed []netip.Prefix, to netip.AddrPort) bool {
	return slices.Contains([]uint16{80, 443, 8080, 8443}, to.Port()) ||
		slices.ContainsFunc(allowed, func(p netip.Prefix) bool { return p.Contains(to.Addr()) })
}

// newTransport returns a transport that connects only to addresses that the dialer allows.
func newTransport(dialer safedial.Dialer) *http.Transport {
	dial := dialer.Dial
	dialer.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if to, err := netip.ParseAddrPort(address); err != nil || !mayDial(dialer.Allow, to) {
			return nil, errPort
		}
		return dial(ctx, network, address)
	}
	return &http.Transport{
		DialContext: dialer.DialContext, DisableKeepAlives: true, ForceAttemptHTTP2: true,
		TLSHandshakeTimeout: fetchTime, MaxResponseHeaderBytes: headerBytesMax,
	}
}

func checkRedirect(next *http.Request, before []*http.Request) error {
	next.Header.Del("Referer") // the URL may contain a secret
	if len(before) > redirectsMax || next.URL.User != nil {
		return http.ErrUseLastResponse
	}
	return nil
}

// fetch returns the preview of a link, or the zero value if there is none.
func fetch(ctx context.Context, transport http.RoundTripper, link string) chat.LinkPreview {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, link, nil)
	if err != nil {
		return chat.LinkPreview{}
	}
	req.Header.Set("User-Agent", userAgent)
	req.Header.Set("Accept", "text/html,application/xhtml+xml;q=0.9,*/*;q=0.1")
	jar, _ := cookiejar.New(nil) // never fails; some sites keep redirecting until they get their cookie back
	res, err := (&http.Client{Transport: transport, CheckRedirect: checkRedirect, Jar: jar}).Do(req)
	if err != nil {
		return chat.LinkPreview{}
	}
	defer func() { _ = res.Body.Close() }() // the rest of the body is not needed
	if res.StatusCode != http.StatusOK {    // the title of an error page does not describe the link
		return chat.LinkPreview{}
	}
	p := readPage(io.LimitReader(res.Body, pageBytesMax), res.Header.Get("Content-Type"))
	p.URL = link
	if !p.Valid() {
		return chat.LinkPreview{}
	}
	return p
}
