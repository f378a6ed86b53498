package push

import (
	"context"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Notice is what a device shows of a conversation.
type Notice struct {
	User   chat.UserID `json:"user"`
	Conv   chat.ConvID `json:"conv"`
	Seq    chat.Seq    `json:"seq"`            // of the message shown
	Title  string      `json:"title"`          // of the conversation, or who has written
	From   string      `json:"from,omitempty"` // in a group: who has written
	Text   string      `json:"text,omitempty"` // none where the setting push.preview says so
	TimeMS int64       `json:"time"`
	Unread uint64      `json:"unread"` // in the conversation; a thread with unread answers counts once
	Badge  uint64      `json:"badge"`  // what is unread in all conversations and may notify the user

	// Thread says that the message is an answer which shows in its thread only. It is the message that began the thread.
	Thread chat.Seq `json:"thread,omitempty"`

	// Sealed stands in place of Text in a private conversation, unless it is too long for a notice.
	Sealed *Sealed `json:"sealed,omitempty"`

	// Read retracts the notices of the conversation up to Seq. Only targets that ask for it get this.
	Read bool `json:"read,omitempty"`
}

// Sealed is a text that only the user's devices can open, with what they need for that.
type Sealed struct {
	Text   string      `json:"text"`
	Sender chat.UserID `json:"sender"`
	Type   string      `json:"type"` // message or edit
	Target chat.Seq    `json:"target"`
	Seq    chat.Seq    `json:"seq"` // of the entry with the text: an edit counts at its own place, not at that of its message
}

// Line is what a device shows below the title.
func (n *Notice) Line() string {
	text := n.Text
	switch {
	case text != "":
	case n.Unread == 1:
		text = "New message"
	default:
		text = strconv.FormatUint(n.Unread, 10) + " new messages"
	}
	if n.From != "" {
		text = n.From + ": " + text
	}
	return text
}

// Sender brings notices to one kind of target. It is used from many goroutines.
type Sender interface {
	Send(ctx context.Context, t *Target, n *Notice) Outcome
}

// Outcome is what became of a notice.
type Outcome struct {
	Result Result
	After  time.Duration // of Later: when it may be tried again, 0 for not known
	Err    error         // why it was not accepted

	// OfTarget says that Later is about this target alone: its service works.
	OfTarget bool
	// repeated says that the target has failed before, so this is no new evidence against its service.
	repeated bool
}

// Result is how a notice ended.
type Result uint8

// The results.
const (
	Accepted Result = iota
	Gone            // there is no such target any more
	Later           // the provider takes nothing now
	Rejected        // the provider does not take this notice, whenever it comes
	Denied          // the provider refuses the sender: an operator has to correct the settings
)

// String names the result for monitoring.
func (r Result) String() string {
	return [...]string{"accepted", "gone", "later", "rejected", "denied"}[r]
}
