package client

import (
	"cmp"
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Conversation is one to be created.
type Conversation struct {
	Conv    chat.ConvID // "" for a direct conversation, unless it is private
	Kind    chat.Kind   // 0 means chat.Group
	To      chat.UserID // the other one of a direct conversation
	Title   string
	Policy  chat.HistoryPolicy // 0 for the default
	Members []chat.Change      // besides the creator
	ID      chat.ClientID      // zero for one drawn by the client

	MembersMax int // how many members it may have; 0 for the default of its kind
}

func (n *Conversation) request() *wire.CreateRequest {
	return &wire.CreateRequest{
		Header: wire.Header{Conv: n.Conv, ID: n.ID}, Kind: n.Kind, To: n.To,
		Title: n.Title, Policy: n.Policy, Members: n.Members, MembersMax: uint64(n.MembersMax),
	}
}

// Created says where a conversation begins.
type Created struct {
	Conv chat.ConvID
	chat.Ack
}

// submit sends a request that appends, under an id of the client's where the caller gave
// none.
func (c *Client) submit(ctx context.Context, req wire.Request) (wire.Reply, error) {
	if !req.Head().ID.IsZero() {
		return c.do(ctx, req)
	}
	c.mu.Lock()
	id, other := c.ids.next(time.Now()), c.ids.timeless()
	c.mu.Unlock()
	req.Head().ID = id
	r, err := c.do(ctx, req)
	if ofTime(chat.CodeOf(err)) {
		req.Head().ID = other
		return c.do(ctx, req)
	}
	return r, err
}

// Create makes a conversation; repeated with the same ID it makes one.
func (c *Client) Create(ctx context.Context, n Conversation) (Created, error) {
	n.Kind = cmp.Or(n.Kind, chat.Group)
	if n.MembersMax < 0 {
		return Created{}, fault("create", chat.Invalid, "MembersMax must not be negative", nil)
	}
	if chat.IsPrivate(n.Conv) {
		return c.createPrivate(ctx, n)
	}
	r, err := c.submit(ctx, n.request())
	if err != nil {
		return Created{}, err
	}
	r.Conv = cmp.Or(r.Conv, n.Conv)
	return Created{Conv: r.Conv, Ack: r.Ack}, nil
}

// ChangeMembers adds, removes (chat.NoRole) or changes the roles of members.
func (c *Client) ChangeMembers(ctx context.Context, conv chat.ConvID, changes ...chat.Change) (chat.Ack, error) {
	return c.ChangeMembersWithID(ctx, conv, chat.ClientID{}, changes...)
}

// ChangeMembersWithID is ChangeMembers under an id of the caller's: repeated
// with the same id it is done once, also by another process.
func (c *Client) ChangeMembersWithID(ctx context.Context, conv chat.ConvID, id chat.ClientID, changes ...chat.Change) (chat.Ack, error) {
	req := &wire.MembersRequest{Header: wire.Header{Conv: conv, ID: id}, Changes: changes}
	if chat.IsPrivate(conv) {
		return c.changePrivate(ctx, req)
	}
	return c.act(ctx, req)
}

// Leave removes the caller from a conversation.
func (c *Client) Leave(ctx context.Context, conv chat.ConvID) (chat.Ack, error) {
	return c.ChangeMembers(ctx, conv, chat.Change{User: c.Welcome().User})
}

// Query asks for a page of history: the newest entries, or those before, after
// or around At, or those from a time on.
type Query struct {
	Conv   chat.ConvID
	Page   wire.Direction
	At     chat.Seq
	TimeMS int64      // with wire.Since
	Limit  int        // 0 for the most that the node gives
	Level  wire.Level // the zero value is linearizable
	MinSeq chat.Seq   // with wire.Stale: what the replica must have reached

	Messages bool // as people see the conversation: with notes instead of what only changes messages

	// Of the messages only some.
	Thread chat.Seq // not 0: the thread that this message is in, with the one that began it
	Pinned bool

	// These need the feature "notify".
	Timeline bool // without the answers that show in their thread only
	Answers  bool // the newest unread answer of each thread that the user follows
	Files    bool // those with files that the service keeps
}

func (q *Query) request() *wire.HistoryRequest {
	req := &wire.HistoryRequest{Header: in(q.Conv), Limit: uint64(max(q.Limit, 0)), Level: q.Level, MinSeq: q.MinSeq}
	switch q.Page {
	case wire.Before:
		req.Before = new(q.At)
	case wire.After:
		req.After = new(q.At)
	case wire.Around:
		req.Around = new(q.At)
	case wire.Since:
		req.TimeMS = new(q.TimeMS)
	}
	switch {
	case q.Thread != 0:
		req.View, req.Target = wire.ViewThread, q.Thread
	case q.Timeline:
		req.View = wire.ViewTimeline
	case q.Answers:
		req.View = wire.ViewAnswers
	case q.Pinned:
		req.View = wire.ViewPinned
	case q.Files:
		req.View = wire.ViewFiles
	case q.Messages:
		req.View = wire.ViewMessages
	}
	return req
}

// Page is a part of a conversation in ascending order.
type Page struct {
	Entries []chat.Entry
	Head    chat.Seq
	More    bool // there is more in the direction of reading

	// Of a query for messages.
	Notes    []chat.Note // what has become of them, ascending
	From, To chat.Seq    // the next page is before From, or after To; 0 for the ends of Entries
}

func pageOf(r *wire.Reply) Page {
	return Page{Entries: r.Entries, Head: r.Head, More: r.More, Notes: r.Notes, From: r.From, To: r.To}
}

// History reads one page.
func (c *Client) History(ctx context.Context, q Query) (Page, error) {
	p, err := c.history(ctx, q)
	if err != nil || !c.opens(q.Conv) {
		return p, err
	}
	if q.request().View == "" {
		if err := c.gapless(ctx, q.Conv, nil, p.Entries); err != nil {
			return Page{}, err
		}
	}
	return c.openPage(ctx, q.Conv, p)
}

// history reads a page as the service has it.
func (c *Client) history(ctx context.Context, q Query) (Page, error) {
	r, err := c.do(ctx, q.request())
	if err != nil {
		return Page{}, err
	}
	return pageOf(&r), nil
}

// HistoryAsync reads one page and hands it to done, see the package comment for
// where that runs.
func (c *Client) HistoryAsync(q Query, done func(Page, error)) error {
	if c.opens(q.Conv) {
		return c.background(func(ctx context.Context) {
			p, err := c.History(ctx, q)
			c.calling.Lock()
			defer c.calling.Unlock()
			done(p, err)
		})
	}
	_, err := c.begin("history", q.request(), func(r *wire.Reply, err error) {
		if err != nil {
			done(Page{}, err)
			return
		}
		done(pageOf(r), nil)
	})
	return err
}

// ReadAll reads every entry after the seq given, page by page, and calls each
// with it until it returns false.
func (c *Client) ReadAll(ctx context.Context, conv chat.ConvID, after chat.Seq, each func(chat.Entry) bool) error {
	for last := (*chat.Entry)(nil); ; {
		p, err := c.History(ctx, Query{Conv: conv, Page: wire.After, At: after})
		if err == nil && c.opens(conv) && len(p.Entries) > 0 {
			err, last = c.gapless(ctx, conv, last, p.Entries), &p.Entries[len(p.Entries)-1]
		}
		if err != nil {
			return err
		}
		for _, e := range p.Entries {
			if e.Seq <= after {
				return fault("history", chat.Corrupt, "the entries of a history page are not in ascending order", nil)
			}
			after = e.Seq
			if !each(e) {
				return nil
			}
		}
		if !p.More || len(p.Entries) == 0 {
			return nil
		}
	}
}

// Info reads the head and the members of a conversation.
func (c *Client) Info(ctx context.Context, conv chat.ConvID) (chat.Info, error) {
	r, err := c.do(ctx, &wire.InfoRequest{Header: in(conv)})
	r.Info.Conv = conv
	if err == nil && c.opens(conv) {
		r.Info.Title, err = c.signedTitle(ctx, conv)
	}
	return r.Info, err
}

// Ping measures the way to the node and back.
func (c *Client) Ping(ctx context.Context) (time.Duration, error) {
	start := time.Now()
	_, err := c.do(ctx, &wire.PingRequest{})
	return time.Since(start), err
}
