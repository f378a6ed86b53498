package push

import (
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/obs"
)

const (
	failuresMax = 5 // in a row, before a host rests
	restLeast   = time.Second
	probeTime   = 30 * time.Second // for the one request that is to show whether a host is back
	hostsMax    = 10_000
	promptTime  = time.Second // within which a host answers that may have many requests at once
	fullWait    = time.Second // for a place
)

// The parts of all requests at once that hosts may have: one that has answered promptly, one that has
// not or is new, and all of these together.
const (
	promptPart = 4
	slowPart   = 32
	slowsPart  = 2
)

// Breaker keeps hosts that fail, or answer late or never, from holding up others. Each may have a few
// requests at once. After several targets have failed in a row nothing goes there for a while, and then one request,
// which decides.
type Breaker struct {
	most     int           // requests at once
	restMost time.Duration // of a host that fails
	log      *slog.Logger
	told     obs.Rarely

	mu    sync.Mutex // guards what follows
	hosts map[string]*host
	open  int // requests
	slow  int // those of them to hosts that have not answered promptly
}

type host struct {
	open     int
	prompt   bool // the last answer was
	denied   bool // so was this node, and nothing was taken since
	failures int
	rest     time.Duration
	until    time.Time // nothing goes there before
}

// NewBreaker makes one that allows a number of requests at once, and tries a host again within restMost.
func NewBreaker(most int, restMost time.Duration, log *slog.Logger) *Breaker {
	return &Breaker{most: most, restMost: restMost, log: log, hosts: make(map[string]*host)}
}

var (
	errResting = errors.New("deliveries to this host are paused after repeated failures")
	errFull    = errors.New("too many deliveries to this host are in progress")
)

// Rests says how long nothing goes to a host.
func (b *Breaker) Rests(name string) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	wait, _ := b.wait(b.hosts[name])
	return wait
}

// Do makes a request to a host, or says when to come again. What send gives decides how the host is
// treated from then on.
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
	if r.probe || h.failures == failuresMax { // the others were on their way before
		h.rest = min(max(2*h.rest, restLeast), b.restMost)
		h.until = time.Now().Add(min(max(h.rest, o.After), b.restMost)) // a longer wait may be meant for one target
	}
	o.After = max(o.After, time.Until(h.until))
	return o
}

// request is one that is under way.
type request struct {
	host  *host
	slow  bool // the host had not answered promptly
	probe bool
}

// enter takes a place for a request, or says why there is none.
func (b *Breaker) enter(name string) (r request, refused Outcome) {
	b.mu.Lock()
	defer b.mu.Unlock()
	h := b.hosts[name]
	if wait, why := b.wait(h); wait > 0 {
		return r, Outcome{Result: Later, After: wait, Err: why}
	}
	if h == nil {
		if len(b.hosts) >= hostsMax { // somebody names many: none of them is worth remembering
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

// wait says how long a request has to wait, and why. The lock is held.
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
