package push

import (
	"cmp"
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/web/locales"
)

// Notice is a push notification for one conversation.
type Notice struct {
	User   chat.UserID `json:"user"`
	Conv   chat.ConvID `json:"conv"`
	Seq    chat.Seq    `json:"seq"`            // the message that is shown
	Title  string      `json:"title"`          // the conversation's title, or the sender's name
	From   string      `json:"from,omitempty"` // the sender's name, if Title is the conversation's title
	Text   string      `json:"text,omitempty"` // empty if the push.preview setting is off
	TimeMS int64       `json:"time"`
	Unread uint64      `json:"unread"` // unread messages in the conversation; a thread counts once
	Badge  uint64      `json:"badge"`  // unread messages in all conversations that may notify the user

	// Thread is set if the message is a reply that appears only in its thread. It is the sequence number of the thread's first message.
	Thread chat.Seq `json:"thread,omitempty"`

	// Sealed replaces Text in an end-to-end encrypted conversation. It is omitted if the ciphertext is too long for a notification.
	Sealed *Sealed `json:"sealed,omitempty"`

	// Read tells the device to remove the conversation's notifications up to the sequence number Seq, because the user has read those
	// messages. Such a notice is sent only to subscriptions that have set Retract.
	Read bool `json:"read,omitempty"`

	// Scheduled is the ID of the reminder or the failed scheduled message that the notice is about. Seq is then its target, if any.
	Scheduled string `json:"scheduled,omitempty"`

	// RingUntilMS is set if the message is a call that rings for the user. The push service then keeps the notice only for Lifetime.
	RingUntilMS int64         `json:"ring_until,omitempty"`
	Lifetime    time.Duration `json:"-"`

	// Locale is the locale of the subscription that receives the notice. It selects the language of [Notice.Line].
	Locale string `json:"-"`
}

// Sealed is an encrypted message body, with the metadata that the user's devices need to decrypt it.
type Sealed struct {
	Text   string      `json:"text"`
	Sender chat.UserID `json:"sender"`
	Type   string      `json:"type"` // "message" or "edit"
	Target chat.Seq    `json:"target"`
	Seq    chat.Seq    `json:"seq"` // the entry that holds the text; for an edited message, this is the edit entry
}

// Tag identifies the notifications that replace each other on a device.
func (n *Notice) Tag() string { return cmp.Or(n.Scheduled, string(n.Conv)) }

// Line returns the text that a device shows below the title.
func (n *Notice) Line() string {
	p, text := locales.NewPrinter(n.Locale), n.Text
	switch {
	case text != "":
	case n.Unread == 1:
		text = p.Text("push.newMessage", nil)
	default:
		text = p.Text("push.newMessages", locales.Values{"count": int(n.Unread)})
	}
	if n.From != "" {
		text = p.Text("push.withSender", locales.Values{"name": n.From, "text": text})
	}
	return text
}

// Sender delivers notifications to one kind of subscription. It must be safe for concurrent use.
type Sender interface {
	Send(ctx context.Context, t *Target, n *Notice) Outcome
}

// Outcome is the result of one delivery attempt.
type Outcome struct {
	Result Result
	Status int           // the HTTP status; 0 if there was no response
	After  time.Duration // for Later: the delay before a retry; 0 if unknown
	Err    error         // why the delivery was not accepted

	// OfTarget means that a [Later] result (retry later) applies only to this subscription, and that the provider itself works.
	OfTarget bool
	// repeated means that the subscription has failed before, so this failure is not counted against its provider.
	repeated bool
}

// Result classifies the outcome of a delivery attempt.
type Result uint8

// These are the possible results of a delivery attempt.
const (
	Accepted Result = iota
	Gone            // the subscription no longer exists
	Later           // a temporary failure; retry later
	Rejected        // the provider will never accept this notification
	Denied          // the provider rejects this server; an operator must correct the settings
)

// String returns the result's name, as used in metrics.
func (r Result) String() string {
	return [...]string{"accepted", "gone", "later", "rejected", "denied"}[r]
}
