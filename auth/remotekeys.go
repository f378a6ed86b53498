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
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/internal/ops/redact"
	"github.com/chatnode/chatnode/internal/wake"
)

// Limits on fetching an issuer's keys.
const (
	documentBytesMax = 256 << 10
	redirectsMax     = 3
	fetchTimeout     = 5 * time.Second  // the timeout for the discovery document and the key set together
	refreshInterval  = 5 * time.Minute  // bounds how long a withdrawn key is still accepted
	refetchInterval  = 10 * time.Second // the minimum time until the next fetch, after a fetch that failed or was triggered by an unknown key
	waitersMax       = 64               // the number of requests that may wait for a fetch
)

// RemoteKeySet implements [Keys] with the JSON Web Key Set (JWKS) that an issuer publishes. [RemoteKeySet.Run] refreshes the keys.
// While the issuer is unreachable, the cached keys remain in use.
type RemoteKeySet struct {
	issuer string // used for OIDC discovery if url is ""
	url    string // the URL of the key set
	plain  bool
	http   *http.Client
	log    *slog.Logger
	forget func()

	wake wake.Signal // signals that a token referenced an unknown key

	mu      sync.Mutex // guards the following fields
	keys    KeySet
	sum     [sha256.Size]byte // the hash of the key set document
	failure error             // the error of the last fetch
	next    time.Time         // an unknown key does not trigger a fetch before this time
	round   chan struct{}     // closed when the current or next fetch has finished
	waiters int
}

// NewRemoteKeySet returns a key source for the JWKS at url. If url is "", it finds the JWKS through the issuer's OpenID Connect
// discovery document. If `plain` is true, HTTP without TLS is allowed for hosts other than loopback.
//
// The function `forget` is called whenever the keys change, and must not call methods of the RemoteKeySet. The caller must start
// [RemoteKeySet.Run].
func NewRemoteKeySet(issuer, url string, plain bool, forget func(), log *slog.Logger) *RemoteKeySet {
	p := &RemoteKeySet{
		issuer: issuer, url: url, plain: plain, forget: forget, log: log,
		wake: wake.New(), round: make(chan struct{}),
	}
	p.http = &http.Client{
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, MaxResponseHeaderBytes: headerBytesMax,
			TLSHandshakeTimeout: fetchTimeout, // a handshake outlives a canceled request
		},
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

// CheckURL returns an error unless s is a URL from which keys can be fetched safely. The URL must use https, unless its host is
// loopback or the parameter `plain` is true.
func CheckURL(s string, plain bool) error {
	u, err := url.Parse(s)
	if err != nil || u.Host == "" || u.User != nil {
		return fmt.Errorf("%q is not a valid URL; expected a URL without a password, such as https://example.org/keys", redact.URL(s))
	}
	ip := net.ParseIP(u.Hostname())
	here := u.Hostname() == "localhost" || ip != nil && ip.IsLoopback()
	if u.Scheme != "https" && (u.Scheme != "http" || !plain && !here) {
		return fmt.Errorf("%q must use https, because an attacker could replace keys that are fetched over plain HTTP", redact.URL(s))
	}
	return nil
}

// Find implements [Keys]. If the key is unknown, Find fetches the key set again, unless the set was fetched recently. The
// error has the code [chat.Unavailable] if the key is unknown and the key set could not be fetched.
func (p *RemoteKeySet) Find(algorithm, id string) ([]jwt.VerificationKey, error) {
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

// Invalidate lifts the rate limit on fetches once: the next time that [RemoteKeySet.Find] does not know a key, it fetches the
// key set even if the set was fetched recently.
func (p *RemoteKeySet) Invalidate() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next = time.Time{}
}

// await triggers a fetch of the issuer's signing keys and waits for the fetch to finish. It releases the mutex while it
// waits.
func (p *RemoteKeySet) await() {
	p.wake.Notify()
	round := p.round
	p.waiters++
	p.mu.Unlock()
	select {
	case <-round:
	case <-time.After(fetchTimeout):
	}
	p.mu.Lock()
	p.waiters--
}

// Run fetches the keys periodically, and whenever a token references an unknown key. It returns when ctx is canceled.
func (p *RemoteKeySet) Run(ctx context.Context) {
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

// refresh fetches the keys once, and returns the delay until the next fetch.
func (p *RemoteKeySet) refresh(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	keys, sum, err := p.fetch(ctx)
	p.mu.Lock()
	select { // discard a request that arrived during this fetch
	case <-p.wake:
	default:
	}
	was := p.failure
	changed := err == nil && sum != p.sum
	if changed {
		p.keys, p.sum = keys, sum
		p.forget() // called under the lock, so that tokens signed with a withdrawn key are rejected as soon as the new keys are visible
	} else { // keeps unauthenticated callers from triggering unlimited fetches
		p.next = time.Now().Add(refetchInterval)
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
		return refetchInterval
	}
	return refreshInterval
}

func (p *RemoteKeySet) fetch(ctx context.Context) (set KeySet, sum [sha256.Size]byte, err error) {
	where := p.url
	if where == "" {
		d, err := Discover(p.issuer, func(url string, into any) error {
			b, err := p.get(ctx, url)
			if err == nil && json.Unmarshal(b, into) != nil {
				err = fmt.Errorf("the response from %s is not an OpenID Connect discovery document", url)
			}
			return err
		})
		if err != nil {
			return nil, sum, err
		}
		where = d.Keys
	}
	b, err := p.get(ctx, where)
	if err != nil {
		return nil, sum, err
	}
	if set, err = parseKeySet(b); err != nil {
		err = fmt.Errorf("%s: %w", redact.URL(where), err)
	}
	return set, sha256.Sum256(b), err
}

func (p *RemoteKeySet) get(ctx context.Context, where string) ([]byte, error) {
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
		return nil, fmt.Errorf("%s: %w", redact.URL(where), endpoint.WithoutURL(err))
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s responded with %s", redact.URL(where), resp.Status)
	}
	b, err := io.ReadAll(io.LimitReader(resp.Body, documentBytesMax+1))
	if err == nil && len(b) > documentBytesMax {
		err = fmt.Errorf("the response from %s is larger than %d bytes", redact.URL(where), documentBytesMax)
	}
	return b, err
}
