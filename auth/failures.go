package auth

import (
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// allowance is how many failures cost nothing, and up to what the wait doubles with each further one.
type allowance struct {
	free    int
	waitMax time.Duration
}

// Limits of guessing. Whoever guesses from one address waits longer than the name does, and so cannot keep its user out.
// Behind a proxy that no setting names everybody has one address, so its wait is short, and a success of anybody ends it.
var (
	ofNameAtAddress = allowance{5, 5 * time.Minute}
	ofName          = allowance{20, time.Minute} // from all addresses that are new to it
	ofAddress       = allowance{20, 30 * time.Second}
)

const (
	failuresForgotten  = time.Hour
	addressKnownFor    = 90 * 24 * time.Hour
	failuresEntriesMax = 64 << 10
)

// Failures makes who guesses wait: longer with each failure for a name, and for an address. The zero value is ready.
type Failures struct {
	mu     sync.Mutex // guards what follows
	counts generations[failures]
	known  generations[time.Time] // when a name last had the right password from an address; guesses cannot push it out
}

type failures struct {
	count        int
	last, before time.Time // of the newest failure, and of the one before it
}

// Outcome is how an attempt went.
type Outcome uint8

// The outcomes of an attempt.
const (
	Undecided Outcome = iota // nobody has looked at the secret
	Wrong
	Right
)

// Begin counts an attempt for a name from an address, or refuses it while one of them has to wait. done says how it went.
func (f *Failures) Begin(now time.Time, name, address string) (done func(Outcome), err error) {
	wait := f.AddressWait(now, address)
	if wait == 0 {
		wait = f.BeginName(now, name, address)
	}
	if wait > 0 {
		return nil, Slowed(wait)
	}
	return func(o Outcome) {
		f.EndName(now, name, address, o)
		f.EndAddress(now, address, o)
	}, nil
}

// Slowed refuses an attempt that has to wait.
func Slowed(wait time.Duration) error {
	e := chat.E("sign in", chat.RateLimited, fmt.Sprintf(
		"too many failed sign-in attempts (the limit is %d per user name or %d per IP address); try again in %v",
		ofNameAtAddress.free, ofAddress.free, (wait+time.Second-1).Truncate(time.Second)), nil)
	e.RetryAfter = wait
	return e
}

// AddressWait is how long nobody is heard from an address.
func (f *Failures) AddressWait(now time.Time, address string) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.wait(addressSubject(address), now, ofAddress)
}

// EndAddress says how an attempt from an address went.
func (f *Failures) EndAddress(now time.Time, address string, o Outcome) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch o {
	case Wrong:
		f.add(addressSubject(address), now)
	case Right:
		f.counts.remove(addressSubject(address))
	}
}

// BeginName returns how long an attempt for a name has to wait, or 0 when it may go on. Then it counts as a failure until
// [Failures.EndName] says otherwise, or many guesses at once would be one.
func (f *Failures) BeginName(now time.Time, name, address string) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	pair, all := pairSubject(name, address), nameSubject(name)
	wait, stranger := f.wait(pair, now, ofNameAtAddress), f.isStranger(pair, now)
	if stranger {
		wait = max(wait, f.wait(all, now, ofName))
	}
	if wait == 0 {
		f.add(pair, now)
		if stranger {
			f.add(all, now)
		}
	}
	return wait
}

// EndName says how an attempt went that [Failures.BeginName] has let go on.
func (f *Failures) EndName(now time.Time, name, address string, o Outcome) {
	if o == Wrong {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	pair := pairSubject(name, address)
	if f.isStranger(pair, now) {
		f.undo(nameSubject(name), now)
	}
	f.undo(pair, now)
	if o == Right {
		f.counts.remove(pair)
		f.known.put(pair, now)
	}
}

func (f *Failures) isStranger(pair subject, now time.Time) bool {
	return now.Sub(f.known.get(pair)) > addressKnownFor
}

func (f *Failures) get(of subject, now time.Time) failures {
	if e := f.counts.get(of); now.Sub(e.last) <= failuresForgotten {
		return e
	}
	return failures{}
}

func (f *Failures) wait(of subject, now time.Time, a allowance) time.Duration {
	e := f.get(of, now)
	if e.count < a.free {
		return 0
	}
	return max(e.last.Add(min(time.Second<<min(e.count-a.free, 16), a.waitMax)).Sub(now), 0)
}

func (f *Failures) add(of subject, now time.Time) {
	e := f.get(of, now)
	f.counts.put(of, failures{count: e.count + 1, last: now, before: e.last})
}

func (f *Failures) undo(of subject, now time.Time) {
	if e := f.get(of, now); e.count > 1 {
		f.counts.put(of, failures{count: e.count - 1, last: e.before, before: e.before})
	} else {
		f.counts.remove(of)
	}
}

// subject is what failures are counted for, as a hash: names are as long as strangers make them.
type subject [16]byte

func nameSubject(name string) subject          { return subjectOf("name", name, "") }
func addressSubject(address string) subject    { return subjectOf("address", "", address) }
func pairSubject(name, address string) subject { return subjectOf("pair", name, address) }

func subjectOf(kind, name, address string) subject {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %q %q", kind, name, address))
	return subject(sum[:])
}

// generations is a map of bounded size: when its younger half is full, the older one goes.
type generations[V any] struct{ young, old map[subject]V }

func (g *generations[V]) get(key subject) V {
	if v, ok := g.young[key]; ok {
		return v
	}
	return g.old[key]
}

func (g *generations[V]) put(key subject, v V) {
	if g.young == nil || len(g.young) >= failuresEntriesMax/2 {
		g.old, g.young = g.young, make(map[subject]V)
	}
	g.young[key] = v
}

func (g *generations[V]) remove(key subject) {
	delete(g.young, key)
	delete(g.old, key)
}
