package client

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/url"
)

// route describes how one connection reaches a node: directly or through a proxy.
type route struct {
	open  func(ctx context.Context, network, address string) (net.Conn, error)
	find  func(*http.Request) (*url.URL, error) // selects the proxy for a request; nil disables proxies
	tls   *tls.Config                           // used for nodes and, as in net/http, for HTTPS proxies
	inTLS string                                // the proxy's host name, if the proxy uses TLS
}

// proxy returns the proxy URL in a form that the WebSocket library supports. The library knows fewer proxy
// schemes than net/http.
func (w *route) proxy(r *http.Request) (*url.URL, error) {
	if w.find == nil {
		return nil, nil
	}
	found, err := w.find(r)
	if err != nil || found == nil {
		return nil, err
	}
	u := *found
	switch u.Scheme {
	case "socks5h":
		u.Scheme = "socks5" // the library's socks5 also resolves names on the proxy
	case "https":
		w.inTLS = u.Hostname()
		u.Scheme = "http"
		if u.Port() == "" {
			u.Host = net.JoinHostPort(w.inTLS, "443")
		}
	}
	return &u, nil
}

// dial opens the connection to the node, or to the proxy.
func (w *route) dial(ctx context.Context, network, address string) (net.Conn, error) {
	raw, err := w.open(ctx, network, address)
	if err != nil || w.inTLS == "" {
		return raw, err
	}
	conf := new(tls.Config)
	if w.tls != nil {
		conf = w.tls.Clone()
	}
	if conf.ServerName == "" {
		conf.ServerName = w.inTLS
	}
	conf.NextProtos = nil // the CONNECT request uses HTTP/1.1
	secure := tls.Client(raw, conf)
	if err := secure.HandshakeContext(ctx); err != nil {
		_ = raw.Close()
		return nil, err
	}
	return secure, nil
}
