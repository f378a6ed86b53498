package account

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// How soon the end of a session is noticed; see N2.
const (
	recentFor  = 3 * time.Second
	watchEvery = 2 * time.Second
	liveWait   = 2 * time.Second
	recentMax  = 64 << 10

	strangerFor    = 30 * time.Second // a connection by a token of others stays without another look
	unseenMax      = 16 << 10
	unseenInFlight = 16
	unseenAgain    = time.Second // after a failure
)

// A round of [Service.Watch] pauses. Going through 10,000 connections at once would hold up messages for some milliseconds.
const (
	watchAtOnce = 256
	watchPause  = 5 * time.Millisecond
	watchSpread = watchEvery / 8 // of all pauses together
)

// recent remembers which sessions were there a moment ago. It has two generations, and the
// older one goes when the younger one is full.
type recent struct {
	mu         sync.Mutex // guards both maps
	young, old map[user.SessionID]seen
}

type seen struct {
	at   time.Time
	live bool
}

func (r *recent) get(id user.SessionID, now time.Time) (live, known bool) {
	s, ok := r.last(id)
	// One that has ended never comes back.
	return s.live, ok && (!s.live || now.Sub(s.at) < recentFor)
}

// last gives what was seen last, however long ago.
func (r *recent) last(id user.SessionID) (s seen, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s, known = r.young[id]; !known {
		s, known = r.old[id]
	}
	return s, known
}

func (r *recent) put(id user.SessionID, s seen) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.young == nil || len(r.young) >= recentMax/2 {
		r.old, r.young = r.young, make(map[user.SessionID]seen)
	}
	r.young[id] = s
}

// forget has the sessions of a user looked at again.
func (r *recent) forget(u chat.UserID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, m := range []map[user.SessionID]seen{r.young, r.old} {
		for id := range m {
			if id.User == u {
				delete(m, id)
			}
		}
	}
}

// Live refuses a token whose session has ended, or whose user was disabled or deleted. It is for
// [auth.Verifier].
func (s *Service) Live(p auth.Principal) error {
	if p.Epoch == 0 {
		return s.admitted(p)
	}
	id, now := user.SessionID{User: p.User, Device: p.Device, Epoch: p.Epoch}, s.deps.Now()
	live, known := s.recent.get(id, now)
	if !known {
		ctx, cancel := context.WithTimeout(context.Background(), liveWait)
		defer cancel()
		all, err := s.live(ctx, []user.SessionID{id})
		if err != nil {
			if p.Key {
				return chat.E("authenticate", chat.Unavailable, "the API key cannot be verified right now; try again", err)
			}
			s.recent.put(id, seen{at: now, live: true}) // so that the next request need not wait as long
			return nil                                  // it ends soon
		}
		live = all[0]
	}
	if !live && !sabotage.DeafSession() {
		return chat.E("authenticate", chat.Unauthenticated, "this session is no longer valid; sign in again", nil)
	}
	return nil
}

// live reads which sessions of one group are there.
func (s *Service) live(ctx context.Context, ids []user.SessionID) ([]bool, error) {
	at := s.deps.Now()
	live, err := ask(ctx, s, user.LiveQuery{Sessions: ids})
	for i := range live {
		s.recent.put(ids[i], seen{at: at, live: live[i]})
	}
	return live, err
}

// Sockets are the live connections of a node.
type Sockets interface {
	// SignedIn appends the session that each connection lives on. One by a token of others has only a user.
	SignedIn(dst []user.SessionID) []user.SessionID
	// SignOut closes the connection of a session.
	SignOut(id user.SessionID, now time.Time)
}

// Watch closes the connections of sessions that have ended, until ctx ends.
func (s *Service) Watch(ctx context.Context, sockets Sockets) {
	// The lists are used again: garbage of every round would make a node with many idle connections collect, and that
	// holds up its busy ones.
	var all []user.SessionID
	groups := make(map[shard.GroupID][]user.SessionID)
	for range mono.Ticks(ctx, watchEvery) {
		all = sockets.SignedIn(all[:0])
		for i, id := range all {
			if i > 0 && i%watchAtOnce == 0 {
				mono.Sleep(ctx, min(watchPause, watchSpread*watchAtOnce/time.Duration(len(all))))
			}
			if id.Epoch == 0 && !s.strangerDue(sockets, id) {
				continue
			}
			if g, err := s.deps.Store.GroupOf(string(id.User)); err == nil {
				groups[g] = append(groups[g], id)
			}
		}
		var wg sync.WaitGroup
		for g, ids := range groups {
			wg.Go(func() { s.check(ctx, sockets, ids) })
			groups[g] = ids[:0]
		}
		wg.Wait()
	}
}

// strangerDue reports whether a user who has come by a token of others is to be checked with the sessions of this round.
// The first look at a user, which also reserves the name, and all looks below level 3 are reads of their own.
func (s *Service) strangerDue(sockets Sockets, id user.SessionID) bool {
	now := s.deps.Now()
	last, known := s.recent.last(id)
	switch {
	case known && !last.live:
		sockets.SignOut(id, now)
	case known && now.Sub(last.at) < strangerFor:
	case known && s.deps.Store.Level() >= fsm.Level3:
		return true
	default:
		_ = s.admitted(auth.Principal{User: id.User}) // the next round tells
	}
	return false
}

// check looks at the sessions of one group.
func (s *Service) check(ctx context.Context, sockets Sockets, ids []user.SessionID) {
	ctx, cancel := context.WithTimeout(ctx, liveWait)
	defer cancel()
	for some := range slices.Chunk(ids, user.ListMax) {
		live, err := s.live(ctx, some)
		if err != nil {
			return // the next round tells
		}
		for i := range live {
			if !live[i] {
				sockets.SignOut(some[i], s.deps.Now())
			}
		}
	}
}

// admitted refuses a token that others have issued when its user was disabled or deleted. It lets
// him pass while he is looked at, unless he was disabled when he was here last. Operators
// come by the secret, whatever has become of the name.
func (s *Service) admitted(p auth.Principal) error {
	if p.Admin && p.Secret {
		return nil
	}
	id, now := user.SessionID{User: p.User}, s.deps.Now()
	last, known := s.recent.last(id)
	if !known || now.Sub(last.at) >= recentFor {
		if !known {
			last.live = true
		}
		s.recent.put(id, seen{at: now, live: last.live}) // one look is enough
		if last.live {
			s.lookLater(p.User)
		} else {
			last.live = s.enabledAgain(p.User)
		}
	}
	if !last.live {
		return chat.E("authenticate", chat.Unauthenticated, "this account has been disabled or deleted", nil)
	}
	return nil
}

// enabledAgain looks at once at a user who was disabled: clients forget a token that is refused.
func (s *Service) enabledAgain(u chat.UserID) bool {
	ctx, cancel := context.WithTimeout(context.Background(), liveWait)
	defer cancel()
	if err := s.look(ctx, u); err != nil {
		return false
	}
	last, _ := s.recent.last(user.SessionID{User: u})
	return last.live
}

func (s *Service) lookLater(u chat.UserID) {
	select {
	case s.unseen <- u:
	default: // he is looked at when he comes again
	}
}

// LookAtUsers checks the users of outside tokens until ctx ends: it learns whether they are disabled, and reserves their names.
func (s *Service) LookAtUsers(ctx context.Context) {
	var wg sync.WaitGroup
	for range unseenInFlight {
		wg.Go(func() { s.lookAtQueued(ctx) })
	}
	wg.Wait()
}

// lookAtQueued is one worker. After a failure it pauses, and queues the user again.
func (s *Service) lookAtQueued(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case u := <-s.unseen:
			if err := s.look(ctx, u); err != nil {
				s.deps.Log.Debug("failed to check the account of a user who authenticated with a token", "user", u, "err", err)
				mono.Sleep(ctx, unseenAgain)
				s.lookLater(u)
			}
		}
	}
}

func (s *Service) look(ctx context.Context, u chat.UserID) error {
	known, err := ask(ctx, s, user.AccountQuery{User: u, Level: wire.Leader})
	if err != nil {
		return err
	}
	s.recent.put(user.SessionID{User: u}, seen{at: s.deps.Now(), live: known.Flags&(user.Disabled|user.Deleted) == 0})
	if known.Exists || !user.ValidName(u) {
		return nil // nobody can get the name
	}
	_, err = s.do(ctx, "keep a name", string(u), user.Register{User: u})
	if chat.CodeOf(err) == chat.Exists {
		return nil
	}
	return err
}
