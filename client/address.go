package client

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/idna"
)

// socketPath is the path of the WebSocket endpoint, relative to a node's base URL.
const socketPath = "/v1/ws"

// loopbackAddress matches an address whose traffic cannot leave this machine. Every SDK has this rule, and testdata/addresses.json tests
// them all. Only this one accepts a port without a host.
var loopbackAddress = regexp.MustCompile(`(?i)^(localhost|127(\.\d{1,3}){3}|\[::1\])?(:\d+)?([/?#]|$)`)

// BaseURL converts the address of a node or reverse proxy to the http or https URL to which API paths are
// appended. The address is HOST:PORT or a URL, optionally with a path prefix. A trailing /v1 or /v1/ws is
// removed. An address without a scheme uses https, or http if its host is localhost, 127.x.x.x or [::1].
func BaseURL(address string) (string, error) {
	u, err := parseAddress(address)
	if err != nil {
		return "", err
	}
	if u.RawQuery != "" {
		return "", errors.New("the address must not have a query string: remove the ? and what follows it")
	}
	return strings.Replace(u.Scheme, "ws", "http", 1) + "://" + u.Host + basePath(u), nil
}

// endpoint returns the WebSocket URL for an address. A ws or wss URL that has a path is used as it is.
func endpoint(address string) (string, error) {
	u, err := parseAddress(address)
	if err != nil {
		return "", err
	}
	path := basePath(u) + socketPath
	if own := u.EscapedPath(); strings.HasPrefix(u.Scheme, "ws") && strings.Trim(own, "/") != "" {
		path = own
	}
	socket := strings.Replace(u.Scheme, "http", "ws", 1) + "://" + u.Host + path
	if u.RawQuery != "" { // a gateway may require query parameters
		socket += "?" + u.RawQuery
	}
	return socket, nil
}

// basePath returns the URL's path without a trailing /v1 or /v1/ws.
func basePath(u *url.URL) string {
	path := strings.TrimRight(u.EscapedPath(), "/")
	for _, own := range []string{socketPath, "/v1"} {
		if base, ok := strings.CutSuffix(path, own); ok {
			return strings.TrimRight(base, "/")
		}
	}
	return path
}

// parseAddress parses an address as an HTTP or WebSocket URL, and validates its host and port.
func parseAddress(address string) (*url.URL, error) {
	address = strings.TrimSpace(address)
	if !strings.Contains(address, "://") {
		scheme := "https://"
		if loopbackAddress.MatchString(address) {
			scheme = "http://"
		}
		address = scheme + address
	}
	_, authority, _ := strings.Cut(address, "://")
	if end := strings.IndexAny(authority, "/?#"); end >= 0 {
		authority = authority[:end]
	}
	switch {
	case strings.Contains(authority, "@"):
		return nil, errors.New("the address must not contain a user name or password: authenticate with a token instead")
	case strings.Count(authority, ":") > 1 && !strings.HasPrefix(authority, "["):
		return nil, errors.New("an IPv6 address must be in brackets, as in http://[::1]:7400")
	}
	u, err := url.Parse(address)
	if err != nil {
		if wrong, ok := errors.AsType[*url.Error](err); ok {
			err = wrong.Err // drop the address, which the caller adds to the message
		}
		return nil, err
	}
	if !slices.Contains([]string{"http", "https", "ws", "wss"}, u.Scheme) {
		return nil, fmt.Errorf("unsupported URL scheme %q: use http, https, ws or wss", u.Scheme)
	}
	if u.Host == "" || strings.HasSuffix(u.Host, ":") {
		return nil, errors.New("the host or port is missing: use HOST:PORT, or a URL such as https://example.org/chat")
	}
	if u.Hostname() == "" {
		u.Host = "localhost" + u.Host // net.Dial also treats an empty host as localhost
	}
	if port := u.Port(); port != "" {
		if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
			return nil, fmt.Errorf("invalid port %s: use a number from 1 to 65535", port)
		}
	}
	if name := u.Hostname(); !ascii(name) {
		plain, err := idna.Lookup.ToASCII(name)
		if err != nil {
			return nil, fmt.Errorf("invalid host name: %w", err)
		}
		u.Host = plain + strings.TrimPrefix(u.Host, name)
	}
	return u, nil
}

func ascii(s string) bool {
	return strings.IndexFunc(s, func(r rune) bool { return r > '~' }) < 0
}
