package account

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	watchEvery = 2 * time.Second

	// externalEvery is the interval between two checks of a connection with an external token while its Raft group reports no revocation.
	// It is the fallback for leaders of release 0.3.0 or earlier, which cannot report revocations.
	externalEvery = 30 * time.Second
)

// [Access.Watch] pauses between batches of connections. Processing 10,000 connections without a pause would delay messages by several
// milliseconds.
const (
	watchAtOnce = 256
	watchPause  = 5 * time.Millisecond
	watchSpread = watchEvery / 8 // the maximum total of the pauses in one round
)

// Sockets gives access to the open connections of a node.
type Sockets interface {
	// SignedIn appends the session of each connection to dst. For a connection with an external token, only the user is set.
	SignedIn(dst []user.SessionID) []user.SessionID
	// SignOut closes the connections of a session.
	SignOut(id user.SessionID, now time.Time)
}

// revocation is a Raft group's latest response to [user.RevocationsQuery].
type revocation struct {
	index   uint64
	noticed time.Time // when this process first received that response; earlier verdicts may be outdated
}

// Watch closes the connections of revoked sessions and of disabled or deleted users, until ctx is canceled.
//
// Every round checks all sessions, with one read per Raft group. Connections with external tokens can be far more numerous, so a round
// first asks each Raft group whether it has revoked anything, and checks those connections only if it has.
func (s *Access) Watch(ctx context.Context, sockets Sockets) {
	// The slices are reused. On a node with many idle connections, the garbage from each round would trigger collections that delay
	// the active connections.
	var all []user.SessionID
	groups := make(map[shard.GroupID][]user.SessionID)
	revocations := make(map[shard.GroupID]revocation)
	for range mono.Ticks(ctx, watchEvery) {
		all = sockets.SignedIn(all[:0])
		if slices.ContainsFunc(all, func(id user.SessionID) bool { return id.Epoch == 0 }) {
			s.readRevocations(ctx, revocations)
		}
		for i, id := range all {
			if i > 0 && i%watchAtOnce == 0 {
				mono.Sleep(ctx, min(watchPause, watchSpread*watchAtOnce/time.Duration(len(all))))
			}
			g, err := s.deps.Store.GroupOf(string(id.User))
			if err == nil && (id.Epoch != 0 || s.externalDue(sockets, id, revocations[g].noticed)) {
				groups[g] = append(groups[g], id)
			}
		}
		var wg sync.WaitGroup
		for g, ids := range groups {
			wg.Go(func() { s.closeRevoked(ctx, sockets, ids) })
			groups[g] = ids[:0]
		}
		wg.Wait()
	}
}

// readRevocations updates `latest` with one request per node. A leader that does not respond in time may have revoked something.
func (s *Access) readRevocations(ctx context.Context, latest map[shard.GroupID]revocation) {
	ctx, cancel := context.WithTimeout(ctx, liveWait/2)
	defer cancel()
	m := s.deps.Store.Map()
	req, err := user.RevocationsQuery{}.Request()
	if err != nil || m == nil {
		return
	}
	reads := router.ToEach(m.Holders(), req)
	_ = s.deps.Store.ReadEach(ctx, reads, liveWait/2) // each read has its own outcome
	for _, r := range reads {
		index, err := user.RevocationsQuery{}.Decode(r.Answer)
		switch {
		case !r.Answered && s.deps.Store.Level() >= fsm.Level4: // older releases never respond
			latest[r.Group] = revocation{latest[r.Group].index, s.deps.Now()}
		case r.Answered && err == nil && index != latest[r.Group].index:
			latest[r.Group] = revocation{index, s.deps.Now()}
		}
	}
}

// externalDue reports whether a connection with an external token must be checked in this round. Its Raft group last reported a revocation
// at the time `revoked`. Below feature level 3, such connections cannot be checked in batches, so externalDue queues a separate read.
func (s *Access) externalDue(sockets Sockets, id user.SessionID, revoked time.Time) bool {
	now := s.deps.Now()
	switch last, known := s.cached(id); {
	case known && !last.live:
		sockets.SignOut(id, now)
	case last.confirmed && last.at.After(revoked) && now.Sub(last.at) < externalEvery:
	case s.deps.Store.Level() >= fsm.Level3:
		return true
	case s.deps.Store.Level() >= fsm.Level2:
		s.lookLater(id.User) // the next round acts on the result
	}
	return false
}

// closeRevoked closes the connections of those credentials that have been revoked. All of the credentials must belong to one Raft group.
func (s *Access) closeRevoked(ctx context.Context, sockets Sockets, ids []user.SessionID) {
	ctx, cancel := context.WithTimeout(ctx, liveWait)
	defer cancel()
	var replicas sync.WaitGroup
	defer replicas.Wait()
	replicas.Go(func() {
		if mono.Sleep(ctx, liveWait-replicaWait) {
			s.closeRevokedWithoutLeader(ctx, sockets, ids)
		}
	})
	for some := range slices.Chunk(ids, user.ListMax) {
		at := s.deps.Now()
		live, err := ask(ctx, s.backend, user.LiveQuery{Sessions: some})
		if err != nil {
			return // the next round tries again
		}
		for i, id := range some {
			s.remember(id, verdict{at: at, live: live[i], confirmed: true})
			if !live[i] {
				sockets.SignOut(id, s.deps.Now())
			}
		}
	}
	cancel() // the leader has decided
}

// closeRevokedWithoutLeader is like closeRevoked, but relies on the other replicas.
func (s *Access) closeRevokedWithoutLeader(ctx context.Context, sockets Sockets, ids []user.SessionID) {
	for some := range slices.Chunk(ids, user.ListMax) {
		at := s.deps.Now()
		brief, cancel := context.WithTimeout(ctx, replicaWait/2) // without a majority, this read lasts until its deadline
		replicas := askReplicas(brief, s.backend, user.LiveQuery{Sessions: some})
		cancel()
		for i, id := range some {
			missing := slices.ContainsFunc(replicas, func(live []bool) bool { return !live[i] })
			if missing && ctx.Err() == nil && !s.liveWithoutLeader(ctx, id) { // which tells a revoked session from a new one
				s.remember(id, verdict{at: at})
				sockets.SignOut(id, s.deps.Now())
			}
		}
	}
}
