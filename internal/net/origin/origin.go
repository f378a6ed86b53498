package origin

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/idna"
)

// Origin is where a page comes from, in the one form that all its spellings have.
type Origin struct {
	scheme string
	host   string // of an app: all behind the scheme
	port   uint16 // 0 for the scheme's own
}

// opaque is the origin of what has none: a sandboxed frame, a file, a data URL.
var opaque = Origin{scheme: "null"}

// defaultPorts are those of the schemes that pages are served by.
var defaultPorts = map[string]uint16{"http": 80, "https": 443}

// Parse reads an origin as a browser serializes it, or as people write it.
func Parse(s string) (Origin, error) {
	if s == "null" {
		return opaque, nil
	}
	scheme, _, ok := strings.Cut(s, "://")
	if !ok {
		return Origin{}, errors.New("an origin must begin with a scheme, such as https://")
	}
	u, err := url.Parse(s)
	if err != nil || !utf8.ValidString(s) {
		return Origin{}, fmt.Errorf("the text after %s:// is not a valid host and port", scheme)
	}
	if u.User != nil || u.Path != "" && u.Path != "/" || u.RawQuery != "" || u.ForceQuery || u.Fragment != "" {
		return Origin{}, errors.New("an origin must not have a user name, path, query or fragment")
	}
	own, web := defaultPorts[u.Scheme]
	if !web { // the names behind it are the app's, and need not be of hosts
		return Origin{scheme: u.Scheme, host: strings.ToLower(u.Host)}, nil
	}
	o := Origin{scheme: u.Scheme}
	if text := u.Port(); text != "" {
		port, err := strconv.ParseUint(text, 10, 16)
		if err != nil {
			return Origin{}, fmt.Errorf("invalid port %s", text)
		}
		o.port = uint16(port)
	}
	if o.port == own {
		o.port = 0
	}
	o.host, err = hostName(u.Hostname())
	return o, err
}

// names turns host names into what browsers look up: without case, and in ASCII.
// They allow what the rules of registries do not, such as an underscore.
var names = idna.New(idna.MapForLookup(), idna.Transitional(false), idna.StrictDomainName(false), idna.CheckHyphens(false))

// hostName gives the one form of a name or an address.
func hostName(host string) (string, error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		if ip.Is6() {
			return "[" + ip.String() + "]", nil
		}
		return ip.String(), nil
	}
	host, err := names.ToASCII(host)
	if again, bad := names.ToASCII(host); err == nil && (bad != nil || again != host) { // of bytes that are no text
		err = errors.New("invalid host name")
	}
	host = strings.TrimSuffix(host, ".") // it says that the name is whole
	if err != nil || host == "" {
		return "", errors.New("the host is missing or invalid in this origin")
	}
	if last := host[strings.LastIndexByte(host, '.')+1:]; strings.Trim(last, "0123456789") == "" {
		return "", fmt.Errorf("%s is not a valid host name or IP address", host)
	}
	return host, nil
}

// String gives the form that a browser sends.
func (o Origin) String() string {
	if o == opaque {
		return "null"
	}
	s := o.scheme + "://" + o.host
	if o.port != 0 {
		s += ":" + strconv.Itoa(int(o.port))
	}
	return s
}

// isLoopback reports whether the page was served by the machine that shows it.
func (o Origin) isLoopback() bool {
	if o.host == "localhost" || strings.HasSuffix(o.host, ".localhost") {
		return true // RFC 6761, section 6.3
	}
	ip, err := netip.ParseAddr(strings.Trim(o.host, "[]"))
	return err == nil && ip.Unmap().IsLoopback()
}
