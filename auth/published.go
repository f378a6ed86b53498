package auth

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/chat"
)

// Limits of fetching keys.
const (
	documentBytesMax = 256 << 10
	redirectsMax     = 3
	fetchWait        = 5 * time.Second  // for a discovery document and its keys
	refreshEvery     = 5 * time.Minute  // so soon a withdrawn key ends, and a new one is known
	askEvery         = 10 * time.Second // at least, between fetches for unknown keys, and after a failure
	waitersMax       = 64               // tokens that wait for the answer of an issuer
)

// Published are the keys that an issuer publishes. [Published.Run] keeps them fresh; while the
// issuer does not answer, those that were there go on.
type Published struct {
	issuer string // has a discovery document, when url is ""
	url    string // of the key set
	plain  bool
	http   *http.Client
	log    *slog.Logger
	forget func()

	wake chan struct{} // a token has named an unknown key

	mu      sync.Mutex // guards what follows
	keys    KeySet
	sum     [sha256.Size]byte // of their document
	failure error             // of the last fetch
	next    time.Time         // until then no fetch is made for an unknown key
	round   chan struct{}     // closed when the fetch under way, or the next one, has ended
	waiters int
}

// NewPublished gives the keys at a URL or, when it is "", those that the discovery document of
// the issuer names. plain allows HTTP without TLS beyond this machine. forget is called when
// keys have changed, and must not ask for them.
func NewPublished(issuer, url string, plain bool, forget func(), log *slog.Logger) *Published {
	p := &Published{
		issuer: issuer, url: url, plain: plain, forget: forget, log: log,
		wake: make(chan struct{}, 1), round: make(chan struct{}),
	}
	p.http = &http.Client{
		Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, MaxResponseHeaderBytes: headerBytesMax},
		CheckRedirect: func(r *http.Request, via []*http.Request) error {
			if len(via) > redirectsMax {
				return errors.New("too many redirects")
			}
			return CheckURL(r.URL.String(), plain)
		},
	}
	return p
}

const headerBytesMax = 32 << 10

// CheckURL refuses a place that keys cannot come from safely.
func CheckURL(s string, plain bool) error {
	u, err := url.Parse(s)
	if err != nil || u.Host == "" || u.User != nil {
		return fmt.Errorf("%q is not a valid URL; expected a URL such as https://example.org/keys", s)
	}
	ip := net.ParseIP(u.Hostname())
	here := u.Hostname() == "localhost" || ip != nil && ip.IsLoopback()
	if u.Scheme != "https" && (u.Scheme != "http" || !plain && !here) {
		return fmt.Errorf("%q must use https, because an attacker could replace keys that are fetched over plain HTTP", s)
	}
	return nil
}

// Find implements [Keys]. For an unknown key it asks the issuer, when that has not just been
// done; while nobody can tell, the answer is unavailable.
func (p *Published) Find(algorithm, id string) ([]jwt.VerificationKey, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	found, _ := p.keys.Find(algorithm, id)
	if len(found) > 0 {
		return found, nil
	}
	ask, crowded := !time.Now().Before(p.next), p.waiters >= waitersMax
	if ask && !crowded {
		p.await()
		found, _ = p.keys.Find(algorithm, id)
	}
	if len(found) == 0 && (ask && crowded || p.failure != nil || p.keys == nil) {
		return nil, chat.E("authenticate", chat.Unavailable, "the signing keys of the token's issuer are unavailable; try again later", p.failure)
	}
	return found, nil
}

// Doubt lets the next [Published.Find] ask the issuer, however lately that was done.
func (p *Published) Doubt() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next = time.Time{}
}

// await waits for the next fetch, without the mutex.
func (p *Published) await() {
	select {
	case p.wake <- struct{}{}:
	default: // somebody has asked already
	}
	round := p.round
	p.waiters++
	p.mu.Unlock()
	select {
	case <-round:
	case <-time.After(fetchWait):
	}
	p.mu.Lock()
	p.waiters--
}

// Run fetches the keys until ctx ends: now and then, and when a token has named an unknown one.
func (p *Published) Run(ctx context.Context) {
	for {
		wait := p.refresh(ctx)
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		case <-p.wake:
		}
	}
}

// refresh fetches the keys once, and says when to do so again.
func (p *Published) refresh(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, fetchWait)
	defer cancel()
	keys, sum, err := p.fetch(ctx)
	p.mu.Lock()
	select { // asked for while this was under way
	case <-p.wake:
	default:
	}
	was := p.failure
	changed := err == nil && sum != p.sum
	if changed {
		p.keys, p.sum = keys, sum
		p.forget() // before anybody sees the new keys: from then on no token of a withdrawn one holds
	} else { // strangers cannot have the issuer asked without end
		p.next = time.Now().Add(askEvery)
	}
	p.failure = err
	close(p.round)
	p.round = make(chan struct{})
	have := len(p.keys)
	p.mu.Unlock()
	switch {
	case err != nil && was == nil && !errors.Is(err, context.Canceled):
		p.log.Warn("failed to fetch the signing keys of a token issuer; cached keys remain in use", "issuer", p.issuer, "keys", have, "err", err)
	case changed:
		p.log.Info("loaded the signing keys of a token issuer", "issuer", p.issuer, "keys", have)
	}
	if err != nil {
		return askEvery
	}
	return refreshEvery
}

func (p *Published) fetch(ctx context.Context) (set KeySet, sum [sha256.Size]byte, err error) {
	where := p.url
	if where == "" {
		if where, err = p.discover(ctx); err != nil {
			return nil, sum, err
		}
	}
	b, err := p.get(ctx, where)
	if err != nil {
		return nil, sum, err
	}
	if set, err = parseKeySet(b); err != nil {
		err = fmt.Errorf("%s: %w", where, err)
	}
	return set, sha256.Sum256(b), err
}

// discover gives the URL of the keys by OpenID Connect Discovery.
func (p *Published) discover(ctx context.Context) (string, error) {
	where := strings.TrimSuffix(p.issuer, "/") + "/.well-known/openid-configuration"
	b, err := p.get(ctx, where)
	if err != nil {
		return "", err
	}
	var document struct {
		Issuer string `json:"issuer"`
		Keys   string `json:"jwks_uri"`
	}
	if err := json.Unmarshal(b, &document); err != nil {
		return "", fmt.Errorf("%s: %w", where, err)
	}
	if !Discovers(p.issuer, document.Issuer) {
		return "", fmt.Errorf("the discovery document %s specifies the issuer %.200q; if that is the intended issuer, use exactly that value in auth.issuers",
			where, document.Issuer)
	}
	return document.Keys, nil
}

func (p *Published) get(ctx context.Context, where string) ([]byte, error) {
	if err := CheckURL(where, p.plain); err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, where, nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Accept", "application/json")
	resp, err := p.http.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s responded with %s", where, resp.Status)
	}
	b, err := io.ReadAll(io.LimitReader(resp.Body, documentBytesMax+1))
	if err == nil && len(b) > documentBytesMax {
		err = fmt.Errorf("the response from %s is larger than %d bytes", where, documentBytesMax)
	}
	return b, err
}
