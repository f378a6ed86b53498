package bench

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/wire"
)

// These values are those of the web client and the TypeScript SDK.
const (
	previewRooms   = 20 // conversations whose latest entries come with the list
	previewEntries = 30
	listEntries    = 20 // entries read when the list shows a new message
	openEntries    = 60 // entries read when a conversation is opened or scrolled
	markPause      = time.Second
	guestsFor      = 30 * time.Second // how long the number of guests is trusted
	pingAfter      = 10 * time.Second
)

func (u *mixedUser) dial(ctx context.Context) (*client.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, drainMax)
	defer cancel()
	cfg := client.DefaultConfig()
	lean(&cfg)
	cfg.Agent, cfg.NetDial, cfg.DeviceFromToken, cfg.PingInterval = "chatbench", u.p.r.Target.NetDial(), true, pingAfter
	return client.Dial(ctx, []string{u.url}, u.account.Token, cfg)
}

// connect returns when the client shows the conversation list and the open conversation. The connection lasts until u.disconnect.
func (u *mixedUser) connect(ctx context.Context, due time.Duration) error {
	c, err := u.dial(ctx)
	if err != nil {
		return err
	}
	u.mu.Lock()
	u.connectedAt, u.openedAt = due, due
	u.mu.Unlock()
	var partners []chat.UserID
	for _, r := range u.rooms {
		if r.direct {
			partners = append(partners, r.others(u)...)
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	var tasks sync.WaitGroup
	listed := make(chan struct{})
	tasks.Go(func() { u.followList(ctx, c, sync.OnceFunc(func() { close(listed) })) })
	tasks.Go(func() { u.watchPresence(ctx, c, "", partners) })
	tasks.Go(func() { u.sendMarks(ctx, c) })
	tasks.Go(func() { u.updateList(ctx, c) })
	<-listed
	u.conn = c
	u.enter(ctx)
	u.disconnect = func() {
		cancel()
		u.leave()     // first, because its presence watch would report the closed connection as an error
		_ = c.Close() // never fails
		tasks.Wait()
		u.mu.Lock()
		defer u.mu.Unlock()
		for _, r := range u.rooms {
			r.unsubscribe()
		}
	}
	return ctx.Err()
}

// followList follows the conversation list.
func (u *mixedUser) followList(ctx context.Context, c *client.Client, listed func()) {
	defer listed()
	u.mu.Lock()
	q := client.FeedQuery{Token: u.syncToken, Conversations: previewRooms, Entries: previewEntries, Last: true}
	u.mu.Unlock()
	for feed, err := range c.WatchFeed(ctx, q) {
		if !u.p.check(ctx, err) {
			return
		}
		u.p.actions[actListUpdate].Add(1)
		u.mu.Lock()
		u.syncToken = cmp.Or(feed.Token, u.syncToken)
		u.mu.Unlock()
		for i := range feed.Rows {
			u.receiveRow(&feed.Rows[i])
		}
		for _, page := range feed.Pages {
			if r := u.room(page.Conv); r != nil {
				u.receiveLatest(ctx, c, r, page.Entries)
				u.mu.Lock()
				r.shown = r.have
				u.mu.Unlock()
			}
		}
		listed()
		u.listDue.Notify()
	}
}

// receiveRow notes the latest position of a conversation. If the client lacks only the entry that the row has, it takes that.
func (u *mixedUser) receiveRow(row *wire.FeedRow) {
	r := u.room(row.Conv)
	if r == nil {
		return
	}
	u.mu.Lock()
	next := r.have + 1
	u.mu.Unlock()
	if e, ok := row.Entry(); ok && e.Seq == next {
		u.receive(r, []chat.Entry{e})
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	r.head = max(r.head, row.Head)
}

// refresh reads the latest messages of a conversation if the list is ahead of them and no subscription delivers them.
func (u *mixedUser) refresh(ctx context.Context, c *client.Client, r *room) {
	u.mu.Lock()
	behind, delivered := int(r.head)-int(r.have), r == u.open || r.sub != nil
	u.mu.Unlock()
	if behind > 0 && !delivered {
		u.receiveLatest(ctx, c, r, u.history(ctx, c, client.Query{Conv: r.id, Limit: max(listEntries, 2*behind), Level: wire.Leader}))
	}
}

func (u *mixedUser) history(ctx context.Context, c *client.Client, q client.Query) []chat.Entry {
	u.p.actions[actHistory].Add(1)
	q.Timeline = true
	page, err := c.History(ctx, q)
	u.p.check(ctx, err)
	return page.Entries
}

// enter subscribes to the open conversation, verifies its history, and marks it as read. Like the web client, it reads a page only if the
// timeline has missed entries, and the settings once per connection, because the workload never changes them.
func (u *mixedUser) enter(ctx context.Context) {
	c, r := u.conn, u.open
	u.mu.Lock()
	known, shown := max(r.head, r.have), r.shown
	u.mu.Unlock()
	if shown == 0 || shown < known {
		u.receiveLatest(ctx, c, r, u.history(ctx, c, client.Query{Conv: r.id, Limit: openEntries, Level: wire.Leader, Timeline: true}))
	}
	u.receive(r, nil)
	u.mu.Lock()
	r.unsubscribe()
	sub, size := u.subscribe(ctx, c, r), r.have
	u.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	var tasks sync.WaitGroup
	u.leave = func() {
		cancel()
		tasks.Wait()
		u.mu.Lock()
		defer u.mu.Unlock()
		r.unsubscribe()
		r.shown, r.verified = r.have, r.have
	}
	var loading sync.WaitGroup
	defer loading.Wait()
	returning := r.openedOn == c
	r.openedOn = c
	loading.Go(func() { u.verify(ctx, c, r, size, returning) })
	if !returning {
		if info, err := c.InfoAt(ctx, r.id, wire.Stale); err != nil || info.Head < size {
			_, err = c.InfoAt(ctx, r.id, wire.Leader)
			u.p.check(ctx, err)
		}
	}
	if !r.direct {
		loading.Go(func() { u.countGuests(ctx, c, r) })
		tasks.Go(func() { u.watchPresence(ctx, c, r.id, r.others(u)) })
	}
	if sub != nil {
		u.p.check(ctx, sub.Ready(ctx))
	}
}

// subscribe subscribes to a conversation's new entries and receipts. The caller holds u.mu.
func (u *mixedUser) subscribe(ctx context.Context, c *client.Client, r *room) *client.Subscription {
	u.p.actions[actSubscribe].Add(1)
	sub, err := c.SubscribeReceiptsFunc(r.id, r.have+1, func(entries []chat.Entry) { u.receive(r, entries) }, func(marks []wire.MemberMark) {
		u.p.actions[actReceipts].Add(1)
		u.mu.Lock()
		defer u.mu.Unlock()
		for _, m := range marks {
			r.readBy[m.User] = max(r.readBy[m.User], m.Read)
		}
		u.listDue.Notify()
	})
	u.p.check(ctx, err)
	r.sub = sub
	return sub
}

// updateList keeps the latest messages of the conversations that are not open up to date. If such a message is the user's own, it subscribes
// to the conversation until all members have read it.
func (u *mixedUser) updateList(ctx context.Context, c *client.Client) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-u.listDue:
		}
		u.mu.Lock()
		for _, r := range u.rooms {
			unread := func(m *mixedUser) bool { return m != u && r.readBy[m.id] < r.own }
			switch wanted := r.own == r.have && slices.ContainsFunc(r.members, unread); {
			case r == u.open:
			case !wanted:
				r.unsubscribe()
			case r.sub == nil && r.have >= r.head:
				u.subscribe(ctx, c, r)
			}
		}
		u.mu.Unlock()
		for _, r := range u.rooms {
			u.refresh(ctx, c, r)
		}
	}
}

// verify requests what the web client needs to check that the first size entries extend the history that it saw last time. If the
// conversation has been open on this connection, returning is true.
func (u *mixedUser) verify(ctx context.Context, c *client.Client, r *room, size chat.Seq, returning bool) {
	known, level := r.verified, wire.Stale
	if returning && known == size {
		return
	}
	if known > 0 && !returning {
		level = wire.Leader
	}
	tree, from := wire.ProofRequest{Size: size, Level: level}, known
	tree.Conv = r.id
	if size <= known+1 {
		from = 0 // the inclusion proof contains the earlier tree
	}
	if prove(ctx, c, tree, from) == nil {
		return
	}
	page, err := c.History(ctx, client.Query{Conv: r.id, Limit: 1, Level: wire.Leader})
	if u.p.check(ctx, err) {
		tree.Size, tree.Level = page.Head, wire.Leader
		u.p.check(ctx, prove(ctx, c, tree, known))
	}
}

// prove requests the inclusion proof of the last entry of a tree and, if from is not 0, the consistency proof from that size.
func prove(ctx context.Context, c *client.Client, tree wire.ProofRequest, from chat.Seq) error {
	last, growth := tree, tree
	last.Seq, growth.FromSize = tree.Size, from
	var growing sync.WaitGroup
	var growthErr error
	if from > 0 {
		growing.Go(func() { _, growthErr = c.Proof(ctx, growth) })
	}
	_, err := c.Proof(ctx, last)
	growing.Wait()
	return cmp.Or(err, growthErr)
}

// countGuests asks whether a conversation has guests, unless the last answer is recent.
func (u *mixedUser) countGuests(ctx context.Context, c *client.Client, r *room) {
	if time.Since(r.guestsAt) <= guestsFor {
		return
	}
	r.guestsAt = time.Now()
	_, err := c.FindMembers(ctx, client.MemberQuery{Conv: r.id, Limit: 1})
	u.p.check(ctx, err)
}

func (u *mixedUser) watchPresence(ctx context.Context, c *client.Client, conv chat.ConvID, users []chat.UserID) {
	for _, err := range c.WatchPresence(ctx, conv, users...) {
		u.p.check(ctx, err)
	}
}

// receiveLatest receives a page of a conversation's latest entries. If the client is more than that page behind, it first reads the rest.
func (u *mixedUser) receiveLatest(ctx context.Context, c *client.Client, r *room, entries []chat.Entry) {
	for len(entries) > 0 {
		u.mu.Lock()
		have := r.have
		u.mu.Unlock()
		if entries[0].Seq <= have+1 {
			u.receive(r, entries)
			return
		}
		u.p.gaps.Add(1)
		earlier := u.history(ctx, c, client.Query{Conv: r.id, Page: wire.After, At: have, Limit: openEntries})
		if len(earlier) == 0 {
			return
		}
		u.receive(r, earlier)
	}
}

// receive accounts for the entries that are new to the client, whichever way they arrived, and advances the user's positions.
func (u *mixedUser) receive(r *room, entries []chat.Entry) {
	p := u.p
	u.mu.Lock()
	defer u.mu.Unlock()
	for i := range entries {
		e := &entries[i]
		if e.Seq <= r.have {
			continue
		}
		r.have = e.Seq
		due, ok := stampOf(e)
		if ok && e.Sender == u.id {
			r.own = e.Seq
		}
		if !ok || e.Sender == u.id {
			continue
		}
		r.mark.Delivered, r.unread = e.Seq, true
		p.actions[actReceive].Add(1)
		if p.measured(due) {
			p.missing.Add(-1)
		}
		if r == u.open && due >= u.openedAt {
			p.record("delivery", due)
		} else if due >= u.connectedAt {
			p.record("list", due)
			if slices.Contains(e.Structure().Mentions, u.id) {
				p.record("mention", due)
			}
		}
	}
	if r == u.open && r.unread {
		r.mark.Read, r.unread = r.have, false
	}
	if r.mark != (wire.Mark{}) {
		u.marksDue.Notify()
	}
}

// sendMarks sends the changed positions in batches, at most one per markPause.
func (u *mixedUser) sendMarks(ctx context.Context, c *client.Client) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-u.marksDue:
		}
		var marks []wire.Mark
		u.mu.Lock()
		for _, r := range u.rooms {
			if r.mark != (wire.Mark{}) {
				marks = append(marks, wire.Mark{Conv: r.id, Read: r.mark.Read, Delivered: r.mark.Delivered})
				r.mark = wire.Mark{}
			}
		}
		u.mu.Unlock()
		if len(marks) > 0 {
			u.p.actions[actMark].Add(1)
			sent := time.Now()
			u.p.check(ctx, c.Mark(ctx, marks...))
			mono.Sleep(ctx, markPause-time.Since(sent))
		}
	}
}
