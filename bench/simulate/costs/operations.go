package costs

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// How long the servers keep working on an operation after its result is visible.
const (
	presenceDelay = 4 * time.Second // a user is shown as online after 3 seconds, and the time is stored within another
	jobsDelay     = 2 * time.Second // the search indexer and the push scanner
)

// sampleMax limits the users of the operations that involve every node, to save CPU time.
const sampleMax = 128

func sampleOf(users []*user) []*user { return users[:min(len(users), sampleMax)] }

// operation is one row of the report. Its function fails unless it has seen the correct result, and returns how many operations it ran.
type operation struct {
	name string
	tail time.Duration
	run  func(*world, context.Context) (int, error)
}

// operations returns the operations in an order in which each prepares the next.
func operations() []operation {
	everyone := func(fn func(*world, context.Context, *user) error) func(*world, context.Context) (int, error) {
		return func(w *world, ctx context.Context) (int, error) {
			return forEach(ctx, w.online, func(ctx context.Context, u *user) error { return fn(w, ctx, u) })
		}
	}
	sample := func(fn func(*world, context.Context, *user) error) func(*world, context.Context) (int, error) {
		return func(w *world, ctx context.Context) (int, error) {
			return forEach(ctx, sampleOf(w.online), func(ctx context.Context, u *user) error { return fn(w, ctx, u) })
		}
	}
	return []operation{
		{"connect", presenceDelay, everyone((*world).connect)},
		{"send", jobsDelay, everyone((*world).send)},
		{"list", 0, sample((*world).list)},
		{"search", 0, sample((*world).search)},
		{"push", time.Second, sample((*world).push)},
		{"presence watch", 0, everyone((*world).watchPresence)},
		{"presence change", time.Second, everyone((*world).changePresence)},
		{"slot move", time.Second, (*world).moveSlot},
	}
}

// session is what an open chat application has: a connection, a live conversation list, and the conversation of a teammate.
type session struct {
	client   *client.Client
	messages *client.Subscription
	feed     <-chan wire.Feed
	presence <-chan client.Presence

	ctx      context.Context // of the watches
	cancel   context.CancelFunc
	watching sync.WaitGroup
}

// watch passes updates to a channel until the session is closed or the watch fails.
func watch[T any](s *session, updates iter.Seq2[T, error]) <-chan T {
	c := make(chan T, 16)
	s.watching.Go(func() {
		defer close(c)
		for update, err := range updates {
			if err != nil {
				return
			}
			select {
			case c <- update:
			case <-s.ctx.Done():
			}
		}
	})
	return c
}

// await discards updates until one matches.
func await[T any](ctx context.Context, what string, updates <-chan T, match func(T) bool) error {
	for {
		select {
		case update, open := <-updates:
			if !open {
				return fmt.Errorf("the watch failed while waiting for %s", what)
			} else if match(update) {
				return nil
			}
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, ctx.Err())
		}
	}
}

func (w *world) connect(ctx context.Context, u *user) (err error) {
	s := &session{}
	if s.client, err = w.dial(ctx, u); err != nil {
		return err
	}
	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	u.session, s.feed = s, watch(s, s.client.WatchFeed(s.ctx, client.FeedQuery{}))
	if err := await(ctx, "the conversation list", s.feed, func(f wire.Feed) bool { return !f.Partial && len(f.Rows) > 0 }); err != nil {
		return err
	}
	if s.messages, err = s.client.Subscribe(u.teammate.room(), 1); err != nil {
		return err
	}
	return s.messages.Ready(ctx)
}

func disconnect(users []*user) {
	launch.Together(users, func(u *user) error {
		if s := u.session; s != nil {
			_ = s.client.Close() // the client has nothing left to send
			s.cancel()
			s.watching.Wait()
			u.session = nil
		}
		return nil
	})
}

// word occurs only in the messages of one user.
func (u *user) word() string { return fmt.Sprintf("word%04d", u.index) }

// text is a message of 100 characters.
func (u *user) text() string { return u.word() + strings.Repeat(" the", 23) }

// send has the teammate send a message, which must reach the user's subscription and conversation list.
func (w *world) send(ctx context.Context, u *user) error {
	from := u.teammate
	ack, err := from.client.Send(ctx, client.Message{Conv: from.room(), Text: from.text()})
	if err != nil {
		return err
	}
	var e chat.Entry
	for e.Seq < ack.Seq {
		if e, err = u.messages.Next(ctx); err != nil {
			return err
		}
	}
	if e.Body.Text != from.text() {
		return fmt.Errorf("received %q instead of %q", e.Body.Text, from.text())
	}
	return await(ctx, "the unread message in the conversation list", u.feed, func(f wire.Feed) bool {
		return slices.ContainsFunc(f.Rows, func(r wire.FeedRow) bool { return r.Conv == from.room() && r.Unread == 1 })
	})
}

// list reads the first page of the conversation list, without a sync token.
func (w *world) list(ctx context.Context, u *user) error {
	f, err := u.client.Feed(ctx, client.FeedQuery{Limit: wire.FeedRowsMax})
	if want := min(w.conversations, wire.FeedRowsMax); err == nil && (f.Partial || len(f.Rows) != want || f.TotalUnread != teamSize-1) {
		err = fmt.Errorf("got %d rows and %d unread messages instead of %d and %d (partial: %t)", len(f.Rows), f.TotalUnread, want, teamSize-1, f.Partial)
	}
	return err
}

func (w *world) search(ctx context.Context, u *user) error {
	found, err := u.client.Search(ctx, client.SearchQuery{Text: u.teammate.word()})
	if err == nil && (found.Partial || len(found.Hits) != 1 || found.Hits[0].Conv != u.teammate.room()) {
		err = fmt.Errorf("found %+v instead of one message in %s", found, u.teammate.room())
	}
	return err
}

// push sends a message to the offline partner, whose webhook must receive a notification.
func (w *world) push(ctx context.Context, u *user) error {
	ack, err := u.client.Send(ctx, client.Message{Conv: u.pair, Text: u.text()})
	if err != nil {
		return err
	}
	return await(ctx, "the notification", w.endpoint.noticesOf(u.partner.id), func(n client.Notice) bool {
		return n.Conv == u.pair && n.Seq == ack.Seq && n.Badge == 1
	})
}

func (w *world) watchPresence(ctx context.Context, u *user) error {
	u.presence = watch(u.session, u.client.WatchPresence(u.ctx, u.teammate.room(), u.teammate.id))
	return u.awaitPresence(ctx, wire.StateOnline)
}

func (w *world) changePresence(ctx context.Context, u *user) error {
	if err := u.teammate.client.SetPresence(ctx, wire.StateIdle); err != nil {
		return err
	}
	return u.awaitPresence(ctx, wire.StateIdle)
}

func (u *user) awaitPresence(ctx context.Context, state wire.PresenceState) error {
	return await(ctx, "the teammate's presence "+state.String(), u.presence, func(p client.Presence) bool {
		return slices.ContainsFunc(p.Users, func(other wire.Presence) bool { return other.User == u.teammate.id && other.State == state })
	})
}

// moveSlot moves the slot of one conversation, which must be readable afterwards.
func (w *world) moveSlot(ctx context.Context) (int, error) {
	u := w.online[0]
	from := int(shard.Spread(w.groups)[shard.SlotOf(string(u.room()))])
	move, err := w.cluster.Groups(ctx, "move", map[string]any{"conv": u.room(), "to": from%w.groups + 1})
	if err != nil {
		return 0, err
	}
	for moving := errors.New("no status yet"); moving != nil; {
		if !mono.Sleep(ctx, time.Second) { // rarely, because a status request adds bytes for every node
			return 0, fmt.Errorf("the move has not finished: %w", moving)
		}
		s, err := w.cluster.Status(ctx)
		if err != nil {
			return 0, err
		}
		moving = s.AtRest(move.Epoch)
	}
	var last chat.Entry
	err = u.client.ReadAll(ctx, u.room(), 0, func(e chat.Entry) bool { last = e; return true })
	if err == nil && last.Body.Text != u.text() {
		err = fmt.Errorf("the moved conversation ends with %q instead of %q", last.Body.Text, u.text())
	}
	return 1, err
}
