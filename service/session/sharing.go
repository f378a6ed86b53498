package session

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	sharingEvery = 50 * time.Millisecond  // between two requests
	sharingWait  = 300 * time.Millisecond // for the slowest group
	contactsWait = time.Second            // for all groups that are asked about contacts
	followedMax  = 500                    // members of a conversation in which changes are told
)

// Sharing asks for many clients at once whom they may see: those who come soon after a request
// have the next one together. The rows cost less than each request would.
type Sharing struct {
	backend Backend
	ctx     context.Context // of requests, which are of many clients
	cancel  context.CancelFunc
	all     sync.WaitGroup // of them

	mu   sync.Mutex     // guards what follows
	next *sharingAnswer // that gathers, nil for none
	last int64          // when the last request began
}

// sharingAnswer is a request, then its answer.
type sharingAnswer struct {
	queries map[shard.GroupID]*reads.SharingQuery
	users   int
	done    chan struct{}

	// Set when done is closed.
	of  map[shard.GroupID][]reads.Sharing // without the groups that did not answer
	err error
}

// NewSharing makes that of a node.
func NewSharing(b Backend) *Sharing {
	s := &Sharing{backend: b}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s
}

// Close ends what is under way, when no session is left.
func (s *Sharing) Close() {
	s.cancel()
	s.all.Wait()
}

// Seen is whom a user may see of those whom he asked for.
type Seen struct {
	Users []chat.UserID
	Open  []chat.UserID // nobody could say it in time
	Large bool          // there are too many members to tell of all changes
}

// Visible gives those of some users who share a conversation with a user, and so may be seen by him;
// without a conversation, those who share the direct one or have him as a contact.
func (s *Sharing) Visible(ctx context.Context, viewer chat.UserID, in chat.ConvID, users []chat.UserID) (seen Seen, err error) {
	var ask []reads.Shared
	switch {
	case len(users) == 0:
		return seen, nil
	case in != "":
		ask = []reads.Shared{{User: viewer, Conv: in, Users: users}}
	default:
		for i, u := range users {
			if u != viewer {
				ask = append(ask, reads.Shared{User: viewer, Conv: chat.DirectID(viewer, u), Users: users[i : i+1]})
			}
		}
	}
	answers, err := router.WithStableMap(s.backend, func(m *shard.Map) ([]*reads.Sharing, error) { return s.ask(ctx, m, ask) })
	if err != nil {
		return seen, err
	}
	var strangers []chat.UserID
	for i, a := range answers {
		switch {
		case a == nil:
			seen.Open = append(seen.Open, ask[i].Users...)
			continue
		case in != "" && a.Members == 0:
			return Seen{}, chat.E("watch", chat.NotFound, "the conversation does not exist, or you are not a member of it", nil)
		case a.Members == 0: // so no block either: that would have made the conversation
			strangers = append(strangers, ask[i].Users...)
		}
		seen.Large = seen.Large || a.Members > followedMax
		for k, is := range a.Is {
			if is {
				seen.Users = append(seen.Users, ask[i].Users[k])
			}
		}
	}
	if len(strangers) > 0 && s.backend.Level() >= fsm.Level2 {
		s.addContacts(ctx, &seen, viewer, strangers)
	}
	slices.Sort(seen.Users)
	return seen, nil
}

// addContacts adds those of some users who have the viewer as a contact. The viewer's own list does not count: anybody
// can put anybody on it.
func (s *Sharing) addContacts(ctx context.Context, seen *Seen, viewer chat.UserID, users []chat.UserID) {
	ctx, cancel := context.WithTimeout(ctx, contactsWait)
	defer cancel()
	m, batch := s.backend.Map(), make([]router.GroupRead, len(users))
	for i, u := range users {
		batch[i].Group = m.GroupOfKey(string(u))
		batch[i].Request, _ = user.ContactQuery{User: u, Contact: viewer}.Request() // the id is valid
	}
	_ = s.backend.ReadEach(ctx, batch, sharingWait) // what is missing stays open
	for i, u := range users {
		switch is, err := (user.ContactQuery{}).Decode(batch[i].Answer); {
		case !batch[i].Answered || err != nil:
			seen.Open = append(seen.Open, u)
		case is:
			seen.Users = append(seen.Users, u)
		}
	}
}

// ask gives an answer to each question, nil where the group has none now.
func (s *Sharing) ask(ctx context.Context, m *shard.Map, questions []reads.Shared) ([]*reads.Sharing, error) {
	type place struct {
		in *sharingAnswer
		g  shard.GroupID
		at int
	}
	places := make([]place, len(questions))
	s.mu.Lock()
	for i, q := range questions {
		a := s.gather(len(q.Users))
		g := m.GroupOfKey(string(q.Conv))
		if a.queries[g] == nil {
			a.queries[g] = &reads.SharingQuery{}
		}
		places[i] = place{a, g, len(a.queries[g].In)}
		a.queries[g].In = append(a.queries[g].In, q)
	}
	s.mu.Unlock()
	answers := make([]*reads.Sharing, len(questions))
	for i, p := range places {
		select {
		case <-p.in.done:
		case <-ctx.Done():
			return nil, chat.E("watch", chat.Timeout, "the request timed out; try again", ctx.Err())
		}
		if p.in.err != nil {
			return nil, p.in.err
		}
		if of := p.in.of[p.g]; p.at < len(of) {
			answers[i] = &of[p.at]
		}
	}
	return answers, nil
}

// gather gives the request that has room for so many users, and plans it. The lock is held.
func (s *Sharing) gather(users int) *sharingAnswer {
	if s.next != nil && s.next.users+users > reads.SharingMax {
		s.next = nil // it goes when it was to go, without this one
	}
	if s.next == nil {
		a := &sharingAnswer{queries: make(map[shard.GroupID]*reads.SharingQuery), done: make(chan struct{})}
		s.next = a
		now := mono.Now()
		wait := time.Duration(max(s.last+int64(sharingEvery)-now, 0))
		s.last = now + int64(wait)
		s.all.Go(func() {
			mono.Sleep(s.ctx, wait)
			s.mu.Lock()
			if s.next == a {
				s.next = nil
			}
			s.mu.Unlock()
			s.request(a)
		})
	}
	s.next.users += users
	return s.next
}

func (s *Sharing) request(a *sharingAnswer) {
	defer close(a.done)
	parts := make([]router.GroupRead, 0, len(a.queries))
	for g, q := range a.queries {
		req, err := q.Request()
		if err != nil {
			a.err = err
			return
		}
		parts = append(parts, router.GroupRead{Group: g, Request: req})
	}
	if a.err = s.backend.ReadEach(s.ctx, parts, sharingWait); a.err != nil {
		return
	}
	a.of = make(map[shard.GroupID][]reads.Sharing, len(parts))
	for _, r := range parts {
		if !r.Answered {
			continue
		}
		of, err := a.queries[r.Group].Decode(r.Answer)
		if err != nil {
			a.err = chat.E("watch", chat.Internal, "cannot decode the response from a Raft group", err)
			return
		}
		a.of[r.Group] = of
	}
}

// StillVisible gives those whom a user may see by now of those who are on his screen. Where so many are
// members by now that changes are not told, the client asks again itself.
func (s *Sharing) StillVisible(ctx context.Context, viewer chat.UserID, in chat.ConvID, users []chat.UserID) (seen, open []chat.UserID, err error) {
	got, err := s.Visible(ctx, viewer, in, users)
	if got.Large || chat.CodeOf(err) == chat.NotFound {
		return nil, nil, nil
	}
	return got.Users, got.Open, err
}
