package node

import (
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// lateShownFor is how long the status mentions late requests after the last one.
const lateShownFor = 15 * time.Minute

// lateRequests counts the attempts that the Raft groups of this leader did not apply. The leader counts them because the node that sent
// one has often stopped waiting for it.
type lateRequests struct {
	metric func(outcome string)

	mu     sync.Mutex // guards the fields below
	recent shard.LateRequests
	last   time.Time
}

// watch returns the callback `done`, extended to count the result if cmd is an [fsm.Attempt].
func (l *lateRequests) watch(cmd []byte, done func(fsm.Result, error)) func(fsm.Result, error) {
	if tag, _, _ := fsm.Split(cmd); tag != fsm.TagAttempt {
		return done
	}
	return func(res fsm.Result, err error) {
		if err == nil && !res.Refused() {
			outcome, _ := fsm.Read[fsm.Outcome](res.Data) // the router reports a malformed one
			l.count(outcome.Verdict)
		}
		done(res, err)
	}
}

func (l *lateRequests) count(v fsm.Verdict) {
	if v == fsm.Applied || v == fsm.Early {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.recent, l.last = l.recentLocked(), time.Now()
	if v == fsm.Duplicate || v == fsm.ResultLost {
		l.recent.Duplicates++
		l.metric("duplicate")
	} else {
		l.recent.Rejected++
		l.metric("rejected")
	}
}

func (l *lateRequests) status() shard.LateRequests {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.recentLocked()
}

func (l *lateRequests) recentLocked() shard.LateRequests {
	if time.Since(l.last) > lateShownFor {
		return shard.LateRequests{}
	}
	return l.recent
}
