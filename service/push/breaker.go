package push

import (
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/ops/obs"
)

const (
	failuresMax = 5 // consecutive failures before deliveries to a host are paused
	restLeast   = time.Second
	probeTime   = 30 * time.Second // time allowed for the probe request that tests whether a host has recovered
	hostsMax    = 10_000
	promptTime  = time.Second // a host that responds within this time may have more concurrent requests
	fullWait    = time.Second // retry delay when the concurrency limit is reached
)

// The total limit on concurrent requests is divided by these constants to get three smaller limits: one for each fast host, one for each
// slow or new host, and one for all slow hosts together.
const (
	promptPart = 4
	slowPart   = 32
	slowsPart  = 2
)

// Breaker is a per-host circuit breaker and concurrency limit. It keeps failing or slow hosts from delaying deliveries to other hosts.
// After several subscriptions of a host have failed in a row, deliveries to the host are paused. A single probe request then decides
// whether deliveries resume.
type Breaker struct {
	most     int           // maximum number of concurrent requests
	restMost time.Duration // maximum pause for a failing host
	log      *slog.Logger
	told     obs.Rarely

	mu    sync.Mutex // guards the fields below
	hosts map[string]*host
	open  int // requests in flight
	slow  int // requests in flight to slow or new hosts
}

type host struct {
	open     int
	prompt   bool // the last response arrived within promptTime
	denied   bool // the host rejected this node's credentials and has accepted nothing since
	failures int
	rest     time.Duration
	until    time.Time // end of the pause
}

// NewBreaker returns a Breaker with the given limit on concurrent requests. It pauses a failing host for at most restMost.
func NewBreaker(most int, restMost time.Duration, log *slog.Logger) *Breaker {
	return &Breaker{most: most, restMost: restMost, log: log, hosts: make(map[string]*host)}
}

var (
	errResting = errors.New("deliveries to this push service or webhook host are paused after repeated failures")
	errFull    = errors.New("too many deliveries to this push service or webhook host are in progress")
)

// Rests returns how long a request to the host must wait.
func (b *Breaker) Rests(name string) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	wait, _ := b.wait(b.hosts[name])
	return wait
}

// Do calls the function `send` to make a request to a host, and updates the host's state from the outcome. If the host is paused or at its
// concurrency limit, Do returns [Later] with the time to wait instead.
func (b *Breaker) Do(name string, send func() Outcome) Outcome {
	r, refused := b.enter(name)
	if r.host == nil {
		return refused
	}
	began, h := time.Now(), r.host
	o := send()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.open--
	h.open--
	if r.slow {
		b.slow--
	}
	up := o.Result != Later || o.OfTarget
	h.prompt = up && time.Since(began) < promptTime
	if o.Result == Denied && !h.denied {
		if held, ok := b.told.Now(time.Now()); ok {
			b.log.Warn("a push service rejected this node's requests; notifications are delayed until the push settings are corrected",
				"host", name, "err", o.Err, "not_logged", held)
		}
	}
	h.denied = o.Result == Denied || h.denied && o.Result != Accepted
	if up {
		if h.failures >= failuresMax {
			b.log.Info("a push service or webhook endpoint is responding again", "host", name)
		}
		h.failures, h.rest, h.until = 0, 0, time.Time{}
		return o
	}
	if o.repeated && !r.probe {
		return o
	}
	if h.failures++; h.failures == failuresMax {
		if held, ok := b.told.Now(time.Now()); ok {
			b.log.Warn("a push service or webhook endpoint is not responding; deliveries to it will be retried", "host", name, "err", o.Err, "not_logged", held)
		}
	}
	if r.probe || h.failures == failuresMax { // other failures are from requests that started before the pause
		h.rest = min(max(2*h.rest, restLeast), b.restMost)
		h.until = time.Now().Add(min(max(h.rest, o.After), b.restMost)) // a longer Retry-After may apply to only one subscription, not to the whole host
	}
	o.After = max(o.After, time.Until(h.until))
	return o
}

// request is a request in flight.
type request struct {
	host  *host
	slow  bool // the host was slow or new when the request started
	probe bool
}

// enter admits a request to a host. If the request is not admitted, r.host is nil and the result `refused` gives the reason.
func (b *Breaker) enter(name string) (r request, refused Outcome) {
	b.mu.Lock()
	defer b.mu.Unlock()
	h := b.hosts[name]
	if wait, why := b.wait(h); wait > 0 {
		return r, Outcome{Result: Later, After: wait, Err: why}
	}
	if h == nil {
		if len(b.hosts) >= hostsMax { // so many hosts suggest abuse; forget the idle ones
			maps.DeleteFunc(b.hosts, func(_ string, h *host) bool { return h.open == 0 })
		}
		h = new(host)
		b.hosts[name] = h
	}
	r = request{host: h, slow: !h.prompt, probe: h.failures >= failuresMax}
	if r.probe {
		h.until = time.Now().Add(probeTime)
	}
	b.open++
	h.open++
	if r.slow {
		b.slow++
	}
	return r, Outcome{}
}

// wait returns how long a request must wait, and why. The caller must hold b.mu.
func (b *Breaker) wait(h *host) (time.Duration, error) {
	if h == nil {
		h = new(host)
	}
	if rest := time.Until(h.until); h.failures >= failuresMax && rest > 0 {
		return rest, errResting
	}
	part := promptPart
	if !h.prompt {
		part = slowPart
	}
	if b.open >= b.most || h.open >= max(b.most/part, 1) || !h.prompt && b.slow >= max(b.most/slowsPart, 1) {
		return fullWait, errFull
	}
	return 0, nil
}
