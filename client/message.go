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

// Message is a message to send with [Client.Send] or [Client.SendAsync]. Set exactly one of Conv and To.
type Message struct {
	Conv chat.ConvID // the conversation to send to
	To   chat.UserID // recipient of an unencrypted direct message; creates the conversation if necessary

	Text        string // the message text
	ContentType string // media type of Text; empty means text/plain

	Target   chat.Seq      // the message to reply to; 0 if none
	Mentions []chat.UserID // users to notify, at most 50; see [MentionedUsers]

	// ThreadOnly keeps a reply out of the conversation's main timeline, and notifies only the thread's
	// followers.
	ThreadOnly bool
	Everyone   chat.Everyone // mentions all members (@all) or those connected (@here); see [MentionedEveryone]

	// Attachments lists up to 10 files, usually the results of [Client.Upload]. Text may be empty if there is an
	// attachment.
	Attachments []chat.Attachment

	// Forward identifies a message to forward instead of sending Text. The server copies that message and records its
	// author.
	Forward wire.Source

	// Preview is a link in Text for which the server should create a link preview; see [FirstLink]. Link previews
	// require the server feature "previews".
	Preview string

	// Data is the application's custom data; see [chat.NewData]. It is not available in
	// private conversations.
	Data chat.Data

	// More marks the message as unfinished until an edit without [Revision.More]. [Client.Stream] manages both flags.
	More bool

	// Buttons are up to 10 choices that the message offers. Click is the value of a button of the message Target; see [Client.Click]. Both
	// are not available in private conversations.
	Buttons []chat.Button
	Click   string

	// Poll makes the message a poll, with Text as its question. It is not available in private
	// conversations.
	Poll *chat.NewPoll

	// KeepUnread is ignored, because sending marks nothing as read. A node of release 0.9.0 marks the conversation as read unless it is true.
	KeepUnread bool

	// ID is the idempotency key. Messages with the same ID are stored only once, even if different processes
	// send them. If ID is zero, the client generates one. See [NewID].
	ID    chat.ClientID
	drawn bool // the client generated ID, and may replace it

	// After is the ID of an earlier message from the same user. The server stores this message only after that one. Use
	// the field to keep messages in order across restarts. Within one Client, messages are ordered automatically.
	After chat.ClientID

	// NoWait makes the send fail immediately with the code [chat.Busy], instead of blocking, if the outbox is
	// full or other senders are waiting for space.
	NoWait bool
}

// conversation returns the ID of the conversation that m goes to when self sends it.
func (m *Message) conversation(self chat.UserID) chat.ConvID {
	if m.To != "" {
		return chat.DirectID(self, m.To)
	}
	return m.Conv
}

// check rejects a message that any node would reject, before it is added to the outbox.
func (m *Message) check() error {
	const op = "send"
	switch {
	case m.To == "" && !chat.ValidConvID(m.Conv):
		return fault(op, chat.Invalid, "missing or invalid conversation ID", nil)
	case m.To != "" && (m.Conv != "" || !chat.ValidUserID(string(m.To))):
		return fault(op, chat.Invalid, "set only one of the fields Conv and To; the field To must be a valid user ID", nil)
	case len(m.ContentType) > chat.ContentTypeMax:
		return fault(op, chat.TooLarge, fmt.Sprintf("the content type is too long (limit: %d bytes)", chat.ContentTypeMax), nil)
	case len(m.Mentions) > chat.MentionsMax:
		return fault(op, chat.TooLarge, "the message mentions too many users (limit: 50)", nil).
			WithReason(chat.ReasonTooManyMentions).WithArgs(chat.Args{Limit: chat.MentionsMax})
	case m.Text == "" && len(m.Attachments) == 0 && m.Forward == (wire.Source{}) && (!m.More || chat.IsPrivate(m.Conv)):
		return fault(op, chat.Invalid, "the message text is empty", nil)
	case len(m.Text) > chat.TextBytesMax:
		return messageTooLong(op, fmt.Sprintf("the message is too long (limit: %d bytes)", chat.TextBytesMax))
	case !utf8.ValidString(m.Text):
		return fault(op, chat.InvalidUTF8, "the message text is not valid UTF-8", nil)
	case len(m.Text) > chat.TextRunesMax && utf8.RuneCountInString(m.Text) > chat.TextRunesMax:
		return messageTooLong(op, fmt.Sprintf("the message is too long (limit: %d characters)", chat.TextRunesMax))
	case 6*m.bytes()+frameSlack > wire.FrameBytesMax && escapedBytes(m.Text)+m.bytes()-len(m.Text)+frameSlack > wire.FrameBytesMax:
		return messageTooLong(op, "the message is too long: with quotes and control characters escaped, it exceeds the frame size limit of 512 KiB")
	}
	if len(m.Attachments) > chat.AttachmentsMax {
		return fault(op, chat.TooLarge, "the message has too many attachments (limit: 10)", nil).
			WithReason(chat.ReasonTooManyAttachments).WithArgs(chat.Args{Limit: chat.AttachmentsMax})
	}
	for i := range m.Attachments {
		if code, msg := m.Attachments[i].Check(); code != chat.OK {
			return fault(op, code, msg, nil)
		}
	}
	return m.checkCopy()
}

// bytes returns the approximate total size of the variable-length fields of m.
func (m *Message) bytes() int {
	n := len(m.Text) + len(m.Preview) + len(m.Data) + chat.ButtonsSize(m.Buttons) + len(m.Click)
	if m.Poll != nil {
		for _, option := range m.Poll.Options {
			n += escapedBytes(option) + 3
		}
	}
	for _, u := range m.Mentions {
		n += len(u) + 3
	}
	for i := range m.Attachments {
		a := &m.Attachments[i]
		n += len(a.Name) + len(a.Type) + len(a.URL) + len(a.Reference) + len(a.SHA256) + len(a.Alt) + len(a.File) + len(a.Blur) + len(a.Wave) + 300
	}
	return n
}

// escapedBytes returns an upper bound on the length of s after JSON escaping.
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

// Send sends m and waits until the server has stored it, retrying across reconnects. It fails when ctx is done
// or after [Config.SendTimeout]. The message may still be stored after such an error. To retry without creating
// a duplicate, set [Message.ID] and reuse it.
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
		a := <-got // the response arrived in the meantime
		return a.ack, a.err
	}
}

// SendAsync adds m to the outbox and returns without waiting for the server. It blocks only while the outbox is full.
// If it returns nil, the callback `done` is called exactly once with the result. Otherwise the callback is never
// called. The callback must follow the rules for callbacks in the package documentation.
func (c *Client) SendAsync(ctx context.Context, m Message, done func(chat.Ack, error)) error {
	_, err := c.enqueue(ctx, &m, done)
	return err
}

func (c *Client) enqueue(ctx context.Context, m *Message, done func(chat.Ack, error)) (uint64, error) {
	if err := m.check(); err != nil {
		return 0, err
	}
	if err := checkMessageData("send", m.Conv, m.Data); err != nil {
		return 0, err
	}
	if err := checkControls(m); err != nil {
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
	c.typed.conv = "" // let the next keystroke send a typing indicator immediately
	o := c.box.add(m, now.Add(c.cfg.SendTimeout), done)
	ref := o.ref
	c.armExpiry(now)
	if o.sealed != nil {
		c.sealLocked(o.conv)
	}
	c.box.markReady(o.conv)
	if c.leave != nil {
		c.leave() // a waiting message ends the failover delay
	}
	c.fill()
	c.wakeWaiter() // the next waiter's message may fit too
	c.mu.Unlock()
	return ref, nil
}

// abandon removes the callback of a send. It returns false if the send has already completed.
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

// giveUp detaches the caller from o. It drops the send if the message can no longer be stored. Otherwise the
// client keeps retrying until the outcome is known, so that no later message overtakes it.
func (c *Client) giveUp(o *pending) {
	o.done, o.detached = nil, true
	if !o.mayBeAppended() {
		c.dropOp(o)
	}
}

// dropOp removes o from the outbox, resumes its conversation and wakes a waiting sender.
func (c *Client) dropOp(o *pending) {
	l := o.conv
	c.box.remove(o)
	c.resume(l)
	c.wakeWaiter()
}

// contextError converts the error of a finished context to a chat.Error.
func contextError(ctx context.Context, op string) error {
	cause := context.Cause(ctx)
	if ctx.Err() == context.DeadlineExceeded {
		return chat.Plain(op, chat.Timeout, "timed out waiting for the server; the request may still have taken effect", cause)
	}
	return fault(op, chat.Canceled, "canceled before the server responded; the request may still have taken effect", cause)
}

// clone copies s, so that keeping it does not keep the whole frame that it points into.
func clone(s string) string { return strings.Clone(s) }
