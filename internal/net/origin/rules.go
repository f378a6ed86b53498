package origin

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// Rules are the origins that an operator allows.
type Rules struct {
	all   bool
	exact map[Origin]struct{}
	below []Origin // of all hosts below the one named; of all hosts when it is ""
	idle  []error
}

// Idle names entries that no page can meet, and why. They do no harm, and a node that has
// always had them has to start.
func (r *Rules) Idle() []error { return r.idle }

// ParseRules reads a list of origins. An entry may be * for every page, or have *
// in place of the host, or of the first part of its name.
func ParseRules(list []string) (Rules, error) {
	r := Rules{exact: make(map[Origin]struct{}, len(list))}
	var errs []error
	for _, text := range list {
		err := r.add(strings.TrimSpace(text))
		if err == nil {
			continue
		}
		err = fmt.Errorf("%.100q is not a valid origin: %w", text, err)
		if isWeb(text) {
			r.idle = append(r.idle, err)
		} else {
			errs = append(errs, err)
		}
	}
	return r, errors.Join(errs...)
}

// isWeb reports whether a text has the form of a web page's origin, whatever its host is.
func isWeb(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && strings.EqualFold(text, u.Scheme+"://"+u.Host)
}

func (r *Rules) add(text string) error {
	if text == "" {
		return errors.New(`the entry is empty; to allow pages that have no origin, use "null" (with the quotes in a YAML file)`)
	}
	if text == "*" {
		r.all = true
		return nil
	}
	scheme, rest, _ := strings.Cut(text, "://")
	if rest == "*" || rest == "*/" {
		r.below = append(r.below, Origin{scheme: strings.ToLower(scheme)})
		return nil
	}
	if host, ok := strings.CutPrefix(rest, "*."); ok {
		o, err := Parse(scheme + "://" + host)
		if err == nil {
			r.below = append(r.below, o)
		}
		return err
	}
	o, err := Parse(text)
	switch {
	case err != nil:
		return advise(text, err)
	case o.scheme == "ws" || o.scheme == "wss":
		return advise("http"+strings.TrimPrefix(o.String(), "ws"),
			errors.New("an origin must use the scheme of the web page (http or https), not the WebSocket scheme (ws or wss)"))
	case strings.Contains(o.host, "*"):
		return errors.New("the wildcard * can replace only the whole host or its first label, as in https://*.example.com")
	}
	r.exact[o] = struct{}{}
	return nil
}

// advise adds the origin that was probably meant.
func advise(text string, err error) error {
	if strings.Count(text, "://") > 1 {
		return errors.New("the entry contains several origins; separate them with commas")
	}
	if !strings.Contains(text, "://") {
		if o, wrong := Parse("http://" + text); wrong == nil && o.isLoopback() {
			return fmt.Errorf("%w; did you mean %s?", err, o) // hardly anybody has a certificate for it
		}
		text = "https://" + text
	}
	scheme, rest, _ := strings.Cut(text, "://")
	if end := strings.IndexAny(rest, "/?#"); end >= 0 {
		rest = rest[:end]
	}
	rest = rest[strings.LastIndexByte(rest, '@')+1:]
	if o, wrong := Parse(scheme + "://" + rest); wrong == nil {
		return fmt.Errorf("%w; did you mean %s?", err, o)
	}
	return err
}

func (r *Rules) allow(o Origin) bool {
	if _, ok := r.exact[o]; ok || r.all {
		return true
	}
	for _, b := range r.below {
		if o.scheme != b.scheme {
			continue
		}
		if b.host == "" || o.port == b.port && strings.HasSuffix(o.host, "."+b.host) {
			return true
		}
	}
	return false
}
