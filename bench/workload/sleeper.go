package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

const (
	sleepers = 6

	// Quiet is the value of the nodes' list_index.quiet with which the conversations of the feature Sleepers become dormant between messages.
	Quiet = time.Second
)

// sleeper is a user with one conversation, which gets a message every few seconds. No other conversation leads the user's list to that
// conversation's Raft group, so each message depends on the list index.
type sleeper struct {
	*reader
	conv   string
	absent *reader
	writer *worker
	live   *client.Client

	mu      sync.Mutex // guards watched
	watched wire.FeedRow
}

func (l *Workload) newSleepers(ctx context.Context) (err error) {
	for i := range sleepers {
		user, rnd := fmt.Sprint("sleeper", i), rand.New(rand.NewPCG(l.cfg.Seed, uint64(4000+i)))
		s := &sleeper{
			reader: &reader{l: l, user: user, device: "tablet", as: l.Operator, rnd: rnd}, conv: fmt.Sprint("nap-", i),
			writer: &worker{l: l, user: fmt.Sprint("waker", i), rnd: rnd, sent: map[string]int64{}},
		}
		s.as.Token = launch.Token(l.c.Secret, user, "")
		s.absent = &reader{l: l, user: user, device: "laptop", as: s.as, rnd: rand.New(rand.NewPCG(l.cfg.Seed, uint64(4100+i))), known: []synced{{}}}
		if s.writer.cl, err = l.connect(ctx, s.writer.user, device, from(i, l.c.addresses()), patient); err != nil {
			return err
		}
		if s.live, err = l.connect(ctx, user, device, from(i+1, l.c.addresses()), patient); err != nil {
			return err
		}
		c := client.Conversation{Conv: chat.ConvID(s.conv), Title: s.conv, Policy: chat.AllHistory, Members: []chat.Change{
			{User: auditor, Role: chat.Reader}, {User: chat.UserID(user), Role: chat.Reader}, {User: chat.UserID(s.writer.user), Role: chat.Writer},
		}}
		if err := l.create(ctx, l.owner, c, owner); err != nil {
			return err
		}
		l.sleepers = append(l.sleepers, s)
	}
	return nil
}

// run reads the list right before each message and right after its acknowledgment, until ctx is canceled. With a token from before the
// conversation became dormant, the second list would ask its Raft group regardless of the message.
func (s *sleeper) run(ctx context.Context) {
	for mono.Sleep(ctx, Quiet+time.Duration(s.rnd.Int64N(int64(4*Quiet)))) {
		s.list(ctx)
		s.catchUp(ctx)
		if s.writer.sendOne(ctx, s.conv) == nil {
			s.list(ctx)
		}
	}
}

// list syncs through a random node, usually with the latest token.
func (s *sleeper) list(ctx context.Context) {
	var since synced
	if len(s.known) > 0 && s.rnd.IntN(4) > 0 {
		since = s.known[len(s.known)-1]
	}
	if nodes := s.l.c.serving(); len(nodes) > 0 {
		_, _ = s.sync(ctx, nodes[s.rnd.IntN(len(nodes))].URL, since, true) // a read without a response proves nothing
	}
}

// catchUp syncs a second device, which has missed the previous message. After a partial response, it asks again with that response's token.
func (s *sleeper) catchUp(ctx context.Context) {
	for range 4 {
		r, nodes := s.absent, s.l.c.serving()
		if len(nodes) == 0 {
			return
		}
		if _, err := r.sync(ctx, nodes[r.rnd.IntN(len(nodes))].URL, r.known[len(r.known)-1], true); !errors.Is(err, errPartial) || !mono.Sleep(ctx, Quiet/2) {
			return
		}
	}
}

// watch follows the live list until ctx is canceled.
func (s *sleeper) watch(ctx context.Context) {
	s.l.watchFeed(ctx, s.live, s.user, func(row *wire.FeedRow) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.watched = *row
	})
}

// caughtUp waits until the live list shows the latest acknowledged message.
func (s *sleeper) caughtUp(ctx context.Context) error {
	return launch.Until(ctx, "liveness: the live list of "+s.user, func() error {
		s.mu.Lock()
		defer s.mu.Unlock()
		if head := s.l.head(s.conv); uint64(s.watched.Head) < head {
			return fmt.Errorf("it shows seq %d of %d", s.watched.Head, head)
		}
		return nil
	})
}

// Sleepers maps the users of the feature Sleepers to their conversations, which they never mark as read.
func (l *Workload) Sleepers() map[string]string {
	all := map[string]string{}
	for _, s := range l.sleepers {
		all[s.user] = s.conv
	}
	return all
}

// CheckSleepers requires that a cluster with the data of this workload lists every message of the feature Sleepers, and counts it as unread.
func (l *Workload) CheckSleepers(ctx context.Context, url string) error {
	for _, s := range l.sleepers {
		var f struct {
			Token   string
			Partial bool
			Unread  uint64 `json:"total_unread"`
			Rows    []struct{ Head, Unread uint64 }
		}
		err := launch.Until(ctx, "a complete list of "+s.user, func() error {
			if err := s.as.Call(ctx, http.MethodGet, url+"/v1/feed", nil, &f); err != nil || !f.Partial {
				return err
			}
			return errPartial
		})
		if err != nil {
			return err
		}
		if len(f.Rows) != 1 || f.Rows[0].Head < l.head(s.conv) {
			return fmt.Errorf("%s has the rows %+v, but seq %d was acknowledged", s.user, f.Rows, l.head(s.conv))
		}
		unread := f.Rows[0].Unread
		if err := s.as.Call(ctx, http.MethodGet, url+"/v1/feed?token="+f.Token, nil, &f); err == nil && !f.Partial && f.Unread != unread {
			return fmt.Errorf("an incremental list of %s counts %d unread messages instead of %d", s.user, f.Unread, unread)
		}
	}
	return nil
}
