package client

import (
	"context"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Message is one text to append.
type Message struct {
	Conv chat.ConvID
	To   chat.UserID // instead of Conv: the direct conversation with this user, made by the first message; never the private one

	Text        string
	ContentType string // "" means text/plain

	Target   chat.Seq      // the message that this one answers
	Mentions []chat.UserID // at most 50

	// These need the feature "notify". ThreadOnly keeps an answer out of the conversation's timeline: only those who follow
	// the thread hear of it. Everyone mentions all members, or those who are connected; see [MentionedEveryone].
	ThreadOnly bool
	Everyone   chat.Everyone

	// Files that belong to the message, at most 10. [Client.Upload] makes one of a file for the
	// service to keep. With an attachment the text may be empty.
	Attachments []chat.Attachment

	// Forward names a message that the node copies, with its author, in place of a text. It needs the feature "forward".
	Forward wire.Source

	// Preview is a link in Text that gets a preview, such as [FirstLink] finds. It needs the feature "previews".
	Preview string

	// ID makes repeated calls append once, also from another process. Zero
	// for one drawn by the client.
	ID    chat.ClientID
	drawn bool // by the client, which may draw another

	// After is the ID of a message of the same user that has to be in the log before
	// this one, for an order that outlasts the program. Within one Client the order
	// of the calls holds by itself.
	After chat.ClientID

	// NoWait answers busy at once when the outbox is full or others wait for room
	// in it, instead of waiting.
	NoWait bool
}

// conversation is where m goes, when self sends it.
func (m *Message) conversation(self chat.UserID) chat.ConvID {
	if m.To != "" {
		return chat.DirectID(self, m.To)
	}
	return m.Conv
}

// check refuses what no node would take, before it takes a place in the outbox.
func (m *Message) check() error {
	const op = "send"
	switch {
	case m.To == "" && !chat.ValidConvID(m.Conv):
		return fault(op, chat.Invalid, "missing or invalid conversation ID", nil)
	case m.To != "" && (m.Conv != "" || !chat.ValidUserID(string(m.To))):
		return fault(op, chat.Invalid, "set either Conv or To, not both; To must be a valid user ID", nil)
	case len(m.ContentType) > chat.ContentTypeMax:
		return fault(op, chat.TooLarge, fmt.Sprintf("the content type is too long (limit: %d bytes)", chat.ContentTypeMax), nil)
	case len(m.Mentions) > chat.MentionsMax:
		return fault(op, chat.TooLarge, "the message mentions too many users (limit: 50)", nil)
	case m.Text == "" && len(m.Attachments) == 0 && m.Forward == (wire.Source{}):
		return fault(op, chat.Invalid, "the message text is empty", nil)
	case len(m.Text) > chat.TextBytesMax:
		return fault(op, chat.TooLarge, fmt.Sprintf("the message is too long (limit: %d bytes)", chat.TextBytesMax), nil)
	case !utf8.ValidString(m.Text):
		return fault(op, chat.InvalidUTF8, "the message text is not valid UTF-8", nil)
	case len(m.Text) > chat.TextRunesMax && utf8.RuneCountInString(m.Text) > chat.TextRunesMax:
		return fault(op, chat.TooLarge, fmt.Sprintf("the message is too long (limit: %d characters)", chat.TextRunesMax), nil)
	case 6*m.bytes()+frameSlack > wire.FrameBytesMax && escapedBytes(m.Text)+m.bytes()-len(m.Text)+frameSlack > wire.FrameBytesMax:
		return fault(op, chat.TooLarge, "the message is too long: with quotes and control characters escaped, it exceeds the frame size limit of 512 KiB", nil)
	}
	if len(m.Attachments) > chat.AttachmentsMax {
		return fault(op, chat.TooLarge, "the message has too many attachments (limit: 10)", nil)
	}
	for i := range m.Attachments {
		if code, msg := m.Attachments[i].Check(); code != chat.OK {
			return fault(op, code, msg, nil)
		}
	}
	return m.checkCopy()
}

// bytes is what of m has no bound of its own.
func (m *Message) bytes() int {
	n := len(m.Text) + len(m.Preview)
	for _, u := range m.Mentions {
		n += len(u) + 3
	}
	for i := range m.Attachments {
		a := &m.Attachments[i]
		n += len(a.Name) + len(a.Type) + len(a.URL) + len(a.Reference) + len(a.SHA256) + len(a.Alt) + len(a.File) + len(a.Blur) + len(a.Wave) + 300
	}
	return n
}

// escapedBytes bounds the length of s within JSON.
func escapedBytes(s string) int {
	n := len(s)
	for i := 0; i < len(s); i++ {
		switch b := s[i]; {
		case b == '"' || b == '\\' || b == '\n' || b == '\r' || b == '\t':
			n++
		case b < 0x20:
			n += 5
		}
	}
	return n
}

// Send appends m and waits for the answer. When ctx ends first, the message may
// or may not be appended; sending it again with the same ID is safe.
func (c *Client) Send(ctx context.Context, m Message) (chat.Ack, error) {
	type answer struct {
		ack chat.Ack
		err error
	}
	got := make(chan answer, 1)
	ref, err := c.enqueue(ctx, &m, func(ack chat.Ack, err error) { got <- answer{ack, err} })
	if err != nil {
		return chat.Ack{}, err
	}
	select {
	case a := <-got:
		return a.ack, a.err
	case <-ctx.Done():
		if c.abandon(ref) {
			return chat.Ack{}, contextError(ctx, "send")
		}
		a := <-got // it was answered meanwhile
		return a.ack, a.err
	}
}

// SendAsync puts m into the outbox and returns; it waits only for room there.
// done is called once, see the package comment for where. After an error of
// SendAsync itself done is not called.
func (c *Client) SendAsync(ctx context.Context, m Message, done func(chat.Ack, error)) error {
	_, err := c.enqueue(ctx, &m, done)
	return err
}

func (c *Client) enqueue(ctx context.Context, m *Message, done func(chat.Ack, error)) (uint64, error) {
	if err := m.check(); err != nil {
		return 0, err
	}
	if err := c.checkPrivate(m); err != nil {
		return 0, err
	}
	if err := c.awaitRoom(ctx, len(m.Text), m.NoWait); err != nil {
		return 0, err
	}
	now := time.Now()
	if m.ID.IsZero() {
		m.ID, m.drawn = c.ids.next(now), true
	}
	c.typed.conv = "" // the next message is another one to tell of
	o := c.box.add(m, now.Add(c.cfg.SendTimeout), done)
	ref := o.ref
	c.armExpiry(now)
	if o.sealed != nil {
		c.sealLocked(o.conv)
	}
	c.box.markReady(o.conv)
	if c.leave != nil {
		c.leave() // who writes does not wait
	}
	c.fill()
	c.wakeWaiter() // there may be room for the next one, too
	c.mu.Unlock()
	return ref, nil
}

// abandon takes away the callback of a send; false when it was answered.
func (c *Client) abandon(ref uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := c.box.find(ref)
	if o == nil {
		return false
	}
	c.giveUp(o)
	c.fill()
	return true
}

// giveUp ends the caller's wait for o. What cannot be appended any more is dropped;
// anything else is repeated until its outcome is known, so that no later message of the
// conversation gets ahead of it.
func (c *Client) giveUp(o *pending) {
	o.done, o.detached = nil, true
	if !o.mayBeAppended() {
		c.dropOp(o)
	}
}

// dropOp removes o and lets its conversation and a waiting caller go on.
func (c *Client) dropOp(o *pending) {
	l := o.conv
	c.box.remove(o)
	c.resume(l)
	c.wakeWaiter()
}

// contextError says that the caller's context ended.
func contextError(ctx context.Context, op string) error {
	cause := context.Cause(ctx)
	if ctx.Err() == context.DeadlineExceeded {
		return chat.Plain(op, chat.Timeout, "timed out waiting for the server; the request may still have taken effect", cause)
	}
	return fault(op, chat.Canceled, "canceled before the server responded; the request may still have taken effect", cause)
}

// clone keeps a small string without the frame that it points into.
func clone(s string) string { return strings.Clone(s) }
