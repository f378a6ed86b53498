package writes

import (
	"cmp"
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/content/emoji"
	"github.com/chatnode/chatnode/wire"
)

// BeforeSend lets an application reject or rewrite a message before it is stored. Package service/beforesend implements it.
type BeforeSend interface {
	// Check returns the application's decision. An error means that the message must not be stored now.
	Check(ctx context.Context, m *Candidate) (Verdict, error)
}

// Candidate is a message or an edit that awaits the application's decision. Its JSON encoding is the body of the webhook request.
type Candidate struct {
	Type        string            `json:"type"` // "send", "edit" or "forward"
	Conv        chat.ConvID       `json:"conv"`
	User        chat.UserID       `json:"user"`
	Device      chat.DeviceID     `json:"device"`
	ID          string            `json:"id"`
	Target      chat.Seq          `json:"target,omitempty"`
	Encrypted   bool              `json:"encrypted,omitempty"` // the content is end-to-end encrypted, and is omitted
	Text        string            `json:"text"`
	ContentType string            `json:"content_type,omitempty"`
	Mentions    []chat.UserID     `json:"mentions,omitempty"`
	Everyone    chat.Everyone     `json:"everyone,omitempty"`
	Attachments []chat.Attachment `json:"attachments,omitempty"`
	Data        chat.Data         `json:"data,omitempty"`
	More        bool              `json:"more,omitempty"`
	Forward     *chat.Origin      `json:"forward,omitempty"`
	Buttons     []chat.Button     `json:"buttons,omitempty"`
	Click       string            `json:"click,omitempty"`
	Poll        bool              `json:"poll,omitempty"`     // Text ends with the options of a poll
	Username    string            `json:"username,omitempty"` // the username in a request to an incoming webhook

	// These requests have the type "send", because released endpoints may ignore or fail on a type that they do not know.
	Reaction bool `json:"reaction,omitempty"` // Text is a reaction to the message Target
	Probe    bool `json:"probe,omitempty"`    // the request only tests whether the endpoint works
	Call     bool `json:"call,omitempty"`     // the user is starting a call; a rewritten text is ignored

	Labels bool `json:"labels,omitempty"` // a further request about a message with buttons or a poll, whose Text has its parts

	clientID    chat.ClientID
	pollOptions int
	fromBot     bool
}

// Verdict is the application's decision about a [Candidate]. The zero value allows the message unchanged.
type Verdict struct {
	Rejected  bool
	Reason    string // why the message was rejected; may be empty
	BuiltIn   bool   // Reason is the server's English text, not the application's
	Unchecked bool   // allowed only because the endpoint is down
	Rewritten bool
	Text      string // the new text, if Rewritten is set
}

// Explain adds the application's explanation to the result of proposing the rejection.
func (v *Verdict) Explain(r fsm.Result) fsm.Result {
	if r.Code == chat.Forbidden {
		r.Msg = "message rejected: " + cmp.Or(v.Reason, "This message is not allowed.")
	}
	if reason, _ := r.Reason(); reason == chat.ReasonRejectedByApp && !v.BuiltIn {
		r = r.WithArgs(chat.Args{Text: v.Reason})
	}
	return r
}

// PendingVerdict is a call to the webhook that started before its message reached the front of the send queue.
type PendingVerdict struct {
	webhook   BeforeSend
	candidate *Candidate

	finished chan struct{}
	decision decision
	err      error
}

// BeforeSend returns the before-send webhook, or nil if there is none.
func (s *Sender) BeforeSend() BeforeSend { return s.beforeSend }

// checks reports whether the before-send webhook applies to m. The application does not check its own messages.
func (s *Sender) checks(m *Outgoing) bool { return s.beforeSend != nil && !m.who.IsApp() }

// Handles reports whether a request becomes an [Outgoing]. With a before-send webhook, all reactions do, so that one that needs no verdict
// cannot overtake one that does.
func (s *Sender) Handles(req wire.Request) bool {
	t := req.Type()
	return t == wire.Send || t == wire.Edit || t == wire.React && s.beforeSend != nil
}

// needsVerdict reports whether the before-send webhook must decide about m. A forward whose source is gone has no content. A reaction is
// checked only if it has readable text, so that rules for messages, such as a minimum length, do not reject emoji.
func (m *Outgoing) needsVerdict() bool {
	if m.reaction && (m.cmd.Text == "" || m.action == wire.ReactRemove || chat.IsPrivate(m.cmd.Conv) || emoji.Is(m.cmd.Text)) {
		return false
	}
	return m.checked && !m.cmd.SourceGone
}

// candidate describes m. The result stays valid when m is changed or reused.
func (m *Outgoing) candidate() *Candidate {
	a := &m.cmd
	c := &Candidate{
		Type: "send", Conv: a.Conv, User: a.Sender, Device: a.Device, ID: a.ClientID.String(), Target: a.Target,
		Mentions: a.Mentions, Everyone: a.Everyone, More: a.More, Forward: a.Forward, Encrypted: chat.IsPrivate(a.Conv), Reaction: m.reaction,
		clientID: a.ClientID, pollOptions: a.Controls.Poll.Count, fromBot: m.who.Key,
	}
	if m.edit && !m.reaction {
		c.Type = "edit"
	} else if m.forwards {
		c.Type = "forward"
	}
	if !c.Encrypted {
		c.Text, c.ContentType, c.Attachments, c.Data = a.Text, a.ContentType, slices.Clone(a.Attachments), a.Data
		c.Buttons, c.Click, c.Poll = a.Controls.Buttons, a.Controls.Click, a.Controls.Poll.Count > 0
	}
	return c
}

// EarlyVerdict returns the webhook call for m, so that it can overlap with the calls for earlier messages. The caller must run it, because
// [Sender.Prepare] waits for its result. EarlyVerdict returns nil if there is nothing to ask yet. The content of a forward and the metadata
// of uploads are not known before Prepare, so those messages are checked in their turn.
func (s *Sender) EarlyVerdict(m *Outgoing) *PendingVerdict {
	m.checked = s.checks(m)
	if !m.needsVerdict() || m.isForward() || m.hasUploads() {
		return nil
	}
	m.early = &PendingVerdict{webhook: s.beforeSend, candidate: m.candidate(), finished: make(chan struct{})}
	return m.early
}

// Run calls the webhook and waits for its decision. Call it exactly once.
func (p *PendingVerdict) Run(ctx context.Context) {
	defer close(p.finished)
	p.err = errNoVerdict
	p.decision, p.err = decide(ctx, p.webhook, p.candidate)
}

// errNoVerdict is the result of a call that has panicked. Its message must neither pass unchecked nor wait forever.
var errNoVerdict = chat.E("send", chat.Internal, "", nil)

// applyVerdict waits for the webhook's decision, and changes the message accordingly.
func (s *Sender) applyVerdict(ctx context.Context, m *Outgoing) (err error) {
	var v decision
	if m.early != nil {
		<-m.early.finished // the call has its own timeout, and is canceled when the session ends
		v, err = m.early.decision, m.early.err
	} else {
		v, err = decide(ctx, s.beforeSend, m.candidate())
	}
	switch {
	case err != nil:
		return err
	case v.Rejected:
		done := m.done
		m.rejected, m.link = true, ""
		m.done = func(r fsm.Result, err error) { done(v.Explain(r), err) }
	case v.Rewritten && m.cmd.Controls.Click == "": // the text of a click must remain the label of its button
		m.cmd.Text, m.cmd.Rewritten = v.Text, true
	}
	if v.buttons != nil {
		m.cmd.Controls.Buttons, m.cmd.Rewritten = v.buttons, true
	}
	return nil
}

// rejection returns the command that records the webhook's rejection of m.
func (m *Outgoing) rejection() conv.Reject {
	a := &m.cmd
	return conv.Reject{Conv: a.Conv, Sender: a.Sender, Device: a.Device, ClientID: a.ClientID, Direct: a.Direct}
}
