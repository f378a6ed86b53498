package client

import (
	"cmp"
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Conversation holds the parameters of [Client.Create].
type Conversation struct {
	Conv    chat.ConvID        // the new conversation's ID; empty for an unencrypted direct conversation
	Kind    chat.Kind          // direct, group or channel; 0 means chat.Group
	To      chat.UserID        // the other user of a direct conversation
	Title   string             // display name
	Policy  chat.HistoryPolicy // whether new members can read earlier entries; 0 uses the default
	Members []chat.Change      // initial members other than the creator
	ID      chat.ClientID      // idempotency key; if zero, the client generates one

	MembersMax int // member limit; 0 uses the default for the kind

	Permissions chat.Permissions // what the members may do

	Listed bool      // create a public channel that is in the channel directory
	Data   chat.Data // the application's custom data
}

func (n *Conversation) request() *wire.CreateRequest {
	return &wire.CreateRequest{
		Header: wire.Header{Conv: n.Conv, ID: n.ID}, Kind: n.Kind, To: n.To,
		Title: n.Title, Policy: n.Policy, Members: n.Members, MembersMax: uint64(n.MembersMax), Permissions: n.Permissions,
		Listed: n.Listed, Data: n.Data,
	}
}

// Created is the result of [Client.Create]. The embedded Ack describes the conversation's first entry.
type Created struct {
	Conv chat.ConvID // the conversation's ID
	chat.Ack
}

// submit sends a request that appends an entry. It generates a client ID if the request has none.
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

// Create creates a conversation. To create a private (end-to-end encrypted) one, use an ID from [chat.PrivateID]
// or [chat.PrivateDirectID]. Calls with the same n.ID create only one conversation.
func (c *Client) Create(ctx context.Context, n Conversation) (Created, error) {
	n.Kind = cmp.Or(n.Kind, chat.Group)
	if n.MembersMax < 0 {
		return Created{}, fault("create", chat.Invalid, "MembersMax must not be negative", nil)
	}
	if code, msg := n.Data.Check(); code != chat.OK {
		return Created{}, fault("create", code, msg, nil)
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

// ChangeMembers adds members, changes their roles or removes them. A change with the role [chat.NoRole] removes
// the user.
func (c *Client) ChangeMembers(ctx context.Context, conv chat.ConvID, changes ...chat.Change) (chat.Ack, error) {
	return c.ChangeMembersWithID(ctx, conv, chat.ClientID{}, changes...)
}

// ChangeMembersWithID is like [Client.ChangeMembers], with id as the idempotency key. Calls with the same ID are
// applied only once, even from different processes.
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

// Query selects a page of a conversation's history. By default it selects the latest entries.
type Query struct {
	Conv   chat.ConvID    // the conversation to read
	Page   wire.Direction // wire.Before, wire.After or wire.Around (relative to the field At), or wire.Since (relative to TimeMS)
	At     chat.Seq       // the sequence number that Page is relative to
	TimeMS int64          // start time for wire.Since, in Unix milliseconds
	Limit  int            // maximum entries; 0 uses the server's maximum
	Level  wire.Level     // read consistency; the zero value is linearizable
	MinSeq chat.Seq       // with wire.Stale, the sequence number that the replica must have reached

	Messages bool // return edits, deletions and reactions as Page.Notes instead of as entries

	// The remaining fields select a subset of the messages. Set at most one of them.
	Thread chat.Seq // if not 0, the thread that contains this message, including its first message
	Pinned bool     // the pinned messages

	Timeline bool // all messages except thread-only replies
	Answers  bool // the latest unread reply in each thread that the user follows
	Files    bool // the messages that have uploaded attachments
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

// Page is one page of a conversation's history.
type Page struct {
	Entries []chat.Entry // the entries, in ascending order
	Head    chat.Seq     // the conversation's latest sequence number
	More    bool         // there are more entries in the requested direction

	// The remaining fields are set only by queries for messages.
	Notes []chat.Note // the edits, replies and reactions of the messages, in ascending order
	// From and To are the range that was scanned. Request the next page before From or after To; if they are 0, use the first or
	// last entry in Entries.
	From, To chat.Seq
}

func pageOf(r *wire.Reply) Page {
	return Page{Entries: r.Entries, Head: r.Head, More: r.More, Notes: r.Notes, From: r.From, To: r.To}
}

// History returns one page of a conversation's history. It decrypts and verifies the entries of a private
// conversation.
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

// history returns a page as the server sent it, without decrypting it.
func (c *Client) history(ctx context.Context, q Query) (Page, error) {
	r, err := c.do(ctx, q.request())
	if err != nil {
		return Page{}, err
	}
	return pageOf(&r), nil
}

// HistoryAsync is like [Client.History], but returns immediately and passes the result to the callback `done`. If
// HistoryAsync returns an error, the callback is never called. The callback must follow the rules for callbacks in
// the package documentation.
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

// ReadAll reads the entries that follow the sequence number `after`, fetching pages as needed. It passes the entries,
// in order, to the function `each`. It stops at the end of the conversation, or when that function returns false.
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

// Info returns a conversation's settings, members and latest sequence number.
func (c *Client) Info(ctx context.Context, conv chat.ConvID) (chat.Info, error) {
	return c.InfoAt(ctx, conv, wire.Linearizable)
}

// InfoAt is like [Client.Info], with the given read consistency.
func (c *Client) InfoAt(ctx context.Context, conv chat.ConvID, level wire.Level) (chat.Info, error) {
	r, err := c.do(ctx, &wire.InfoRequest{Header: in(conv), Level: level})
	r.Info.Conv = conv
	if err == nil && c.opens(conv) {
		r.Info.Title, err = c.signedTitle(ctx, conv)
	}
	return r.Info, err
}

// Ping returns the round-trip time to the connected node.
func (c *Client) Ping(ctx context.Context) (time.Duration, error) {
	start := time.Now()
	_, err := c.do(ctx, &wire.PingRequest{})
	return time.Since(start), err
}
