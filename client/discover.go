package client

import (
	"context"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"time"
)

// The limits and the HTTP route with which a client discovers front-ends (gateways that accept client connections).
const (
	discoverTimeout  = 3 * time.Second
	discoverBytesMax = 64 << 10
	discoverPath     = "/v1/frontends"
)

// places holds the WebSocket URLs that the client can connect to.
type places struct {
	given []string
	next  int      // index of the next address to try in the field `given`
	named []string // discovered addresses that have not been tried yet; they are tried before the configured addresses
	heard []string // the last discovery result; these front-ends are queried if the configured addresses no longer respond
}

func newPlaces(given []string, inOrder bool) *places {
	p := &places{given: given}
	if !inOrder {
		p.next = rand.IntN(len(given))
	}
	return p
}

// take returns the next server address to which the client should try to connect.
func (p *places) take() string {
	if len(p.named) > 0 {
		first := p.named[0]
		p.named = p.named[1:]
		return first
	}
	at := p.given[p.next]
	p.next = (p.next + 1) % len(p.given)
	return at
}

// discover requests the list of available front-ends (gateways that accept client connections). It does so only after
// all previously discovered front-ends have been tried.
func (c *Client) discover(ctx context.Context, p *places) {
	if !c.cfg.Discover || len(p.named) > 0 {
		return
	}
	way := c.route()
	transport := &http.Transport{DialContext: way.open, Proxy: way.find, TLSClientConfig: c.cfg.TLS, DisableKeepAlives: true}
	defer transport.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(ctx, discoverTimeout)
	defer cancel()
	for _, address := range append(append([]string(nil), p.given...), p.heard...) {
		base, err := BaseURL(address)
		if err != nil {
			continue // a gateway address with a query has no base URL
		}
		if named := askFrontends(ctx, transport, base+discoverPath); len(named) > 0 {
			p.named, p.heard = named, named
			return
		}
	}
}

// askFrontends fetches the WebSocket URLs of the front-ends from the given discovery URL. It returns nil on any
// error.
func askFrontends(ctx context.Context, way http.RoundTripper, at string) (named []string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, at, nil)
	if err != nil {
		return nil
	}
	resp, err := way.RoundTrip(req)
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	var answer struct {
		Frontends []struct {
			URL string `json:"url"`
		} `json:"frontends"`
	}
	if resp.StatusCode != http.StatusOK || json.NewDecoder(io.LimitReader(resp.Body, discoverBytesMax)).Decode(&answer) != nil {
		return nil
	}
	for _, f := range answer.Frontends {
		socket, err := endpoint(f.URL)
		// Never downgrade from TLS, which would expose the token.
		if err == nil && (strings.HasPrefix(at, "http:") || strings.HasPrefix(socket, "wss:")) {
			named = append(named, socket)
		}
	}
	return named
}

// route returns the dialer, proxy and TLS settings for connecting to nodes.
func (c *Client) route() route {
	way := route{open: c.cfg.NetDial, tls: c.cfg.TLS}
	if way.open == nil {
		way.open, way.find = new(net.Dialer).DialContext, http.ProxyFromEnvironment
	}
	return way
}
