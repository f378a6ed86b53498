package router

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/internal/contain"
)

// Rewrite returns another encoding of a command with the same meaning, or nil if it finds none. It may read from r.
type Rewrite func(ctx context.Context, r Reader) []byte

// retryEquivalent handles a command that was rejected because its client ID or conversation ID is in use. It proposes an
// equivalent command once, if Deps.Equivalent finds one. Otherwise it completes the proposal with the rejection.
func (r *Router) retryEquivalent(o order, deadline time.Time, rejection fsm.Result) {
	var rewrite Rewrite
	if r.deps.Equivalent != nil {
		rewrite = r.deps.Equivalent(o.cmd)
	}
	started := rewrite != nil && r.background(func() {
		ctx, cancel := context.WithDeadline(r.life, deadline)
		defer cancel()
		var cmd []byte
		_ = contain.Do(nil, contain.Request, func() { cmd = rewrite(ctx, r) }) // the rejection then stands
		if cmd != nil {
			o.cmd, o.rewritten = cmd, true
			r.submit(o, late.Key{})
			return
		}
		o.done(rejection, nil)
	})
	if !started {
		o.done(rejection, nil)
	}
}

// background runs f in a new goroutine. The router waits for that goroutine when it closes. It returns false without
// running f if the router is already closing.
func (r *Router) background(f func()) bool {
	r.workMu.Lock()
	defer r.workMu.Unlock()
	if r.closing.Load() {
		return false
	}
	r.work.Go(f)
	return true
}
