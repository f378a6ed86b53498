package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Presence connects many users, some of whom watch the presence of others, and makes users disconnect and reconnect. It
// measures the delay and CPU cost of presence updates.
type Presence struct {
	Users    int
	Watchers float64       // share of the users who look at others
	Watched  int           // users on a screen
	Direct   bool          // they are those of direct conversations, not of one group
	Session  time.Duration // for which a user is connected on average
	Look     time.Duration // after which a watcher looks at others
	Calm     time.Duration // before anybody looks or goes: what it costs then is not presence's
	Duration time.Duration
}

// DefaultPresence has 10,000 users with sessions of ten minutes.
func DefaultPresence() Presence {
	return Presence{Users: 10_000, Watchers: 0.1, Watched: 20, Session: 10 * time.Minute, Look: time.Minute, Calm: 10 * time.Second, Duration: 30 * time.Second}
}

// Nodes delay a presence change, in case the user reconnects or disconnects again.
const (
	offlineAfter = 10 * time.Second
	onlineAfter  = 3 * time.Second
	awayFor      = offlineAfter + 2*time.Second // of who goes
)

// circle is how many users share a group.
const circle = 100

// Validate reports every fault at once.
func (w Presence) Validate() error {
	var errs valid.Errors
	if w.Users < 2 || w.Users > connectionsMax {
		errs.Addf("users: %d must be between 2 and %d", w.Users, connectionsMax)
	} else if most := min(circle, w.Users) - 1; w.Watched < 1 || w.Watched > most {
		errs.Addf("watched: %d must be between 1 and %d", w.Watched, most)
	}
	if !(w.Watchers < 1 && w.Watchers*float64(w.Users) >= 1) {
		errs.Addf("watchers: %g must select at least one user, but not all users", w.Watchers)
	}
	if w.Session <= 0 || w.Look <= 0 || w.Calm <= 0 || w.Duration <= 0 {
		errs.Addf("session, look, calm and duration must be positive")
	} else if gone := (w.Duration + awayFor).Seconds() / w.Session.Seconds(); gone > 1-w.Watchers {
		errs.Addf("session: %v is too short, because users would disconnect more than once in a duration of %v", w.Session, w.Duration)
	}
	return errs.Err()
}

// Run measures one point.
func (w Presence) Run(ctx context.Context, r *Run) error {
	if !r.Target.SignsTokens() {
		return errors.New("presence: this workload signs in many users, so it requires the auth secret instead of --token")
	}
	p := newPeople(w, r)
	defer p.close()
	r.say("connecting %d users", w.Users)
	if err := p.connect(ctx); err != nil {
		return err
	}
	if err := p.introduce(ctx); err != nil {
		return err
	}
	before := busyOf(r.Target)
	if !mono.Sleep(ctx, w.Calm) {
		return ctx.Err()
	}
	calm := busyOf(r.Target).cores(before, w.Calm)
	r.say("%d users are watching %d other users each", len(p.watchers), w.Watched)
	stop := p.watchAll(ctx)
	defer stop()
	gone := p.comeAndGo(ctx)
	defer gone.Wait()
	if !mono.Sleep(ctx, awayFor) { // from now on as many come as go
		return ctx.Err()
	}
	begin, start := time.Now(), r.Target.Usage()
	before = busyOf(r.Target)
	if !mono.Sleep(ctx, w.Duration) {
		return ctx.Err()
	}
	took, used := time.Since(begin), r.Target.Usage().Sub(start)
	now := busyOf(r.Target).cores(before, took)
	gone.Wait()
	wrong := p.wrong(ctx)
	stop() // nothing is counted any more
	res := r.result(ctx, "presence", fmt.Sprintf("%d users", w.Users), map[string]any{
		"users": w.Users, "watchers": len(p.watchers), "watched": w.Watched, "direct": w.Direct, "session_s": w.Session.Seconds(), "look_s": w.Look.Seconds(),
	})
	res.Latency["offline"], res.Latency["online"], res.Latency["answer"] = p.offline.h.Latency(), p.online.h.Latency(), p.answers.h.Latency()
	res.count(p.offline.h.Count()+p.online.h.Count(), took)
	if err := r.use(&res, used); err != nil {
		return err
	}
	res.Errors = p.errors.counts()
	res.Values["wrong"] = float64(wrong)
	res.Values["store_cores_calm"], res.Values["store_cores"] = calm.stores, now.stores
	res.Values["store_us_per_user_s"] = (now.stores - calm.stores) * 1e6 / float64(w.Users)
	if len(r.Target.Frontends) > 0 {
		res.Values["frontend_cores_calm"], res.Values["frontend_cores"] = calm.frontends, now.frontends
		res.Values["frontend_us_per_user_s"] = (now.frontends - calm.frontends) * 1e6 / float64(w.Users)
	}
	return r.Sink.Add(res)
}

// busy is the CPU time of nodes and front-ends, in seconds or as a fraction of elapsed time.
type busy struct{ stores, frontends float64 }

func busyOf(t *target.Target) (b busy) {
	for _, n := range t.Nodes {
		b.stores += launch.Used([]int{n.PID()}, t.Dir).CPU.Seconds()
	}
	for _, n := range t.Frontends {
		b.frontends += launch.Used([]int{n.PID()}, t.Dir).CPU.Seconds()
	}
	return b
}

func (b busy) cores(before busy, over time.Duration) busy {
	return busy{(b.stores - before.stores) / over.Seconds(), (b.frontends - before.frontends) / over.Seconds()}
}
