package rows

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// The kinds of rows for end-to-end encrypted conversations and users' key logs (the signed histories of their devices). These
// rows require feature level 3.
const (
	KindBox      byte = 0x0e // ‖ seq u64 of a key ‖ member or device
	KindKeyEvent byte = 0x0f // ‖ seq u64
	KindKeyDebt  byte = 0x14 // ‖ user id
)

// Keyring is the state of an end-to-end encrypted conversation's encryption key. It is used to check that a message is
// encrypted with the current key, and that the creator of a new key knew the current members.
type Keyring struct {
	Newest chat.Seq // the latest key statement
	Seen   chat.Seq // the latest key statement or member change
	Closed bool     // a member has left since the latest key, so a new key is required
}

// Follow updates the key state for the entry seq, which must be a key statement or a member change.
func (k *Keyring) Follow(seq chat.Seq, t chat.EntryType) {
	k.Seen, k.Closed = seq, k.Closed || t == chat.MemberRemoved
	if t == chat.Key {
		k.Newest, k.Closed = seq, false
	}
}

// KeyEvent is the index row of an entry that is a key statement (which publishes encryption keys) or a member change. These
// rows locate such entries among the messages, and let rate limits be checked without reading the large statements.
type KeyEvent struct {
	TimeMS  int64
	Sender  chat.UserID
	Purpose chat.Purpose // 0 for a member change
}

func (e *KeyEvent) walk(c *flat.Codec) {
	flat.Uint(c, &e.TimeMS)
	flat.Str8(c, &e.Sender)
	flat.Byte(c, &e.Purpose)
}

// KeyEventOf returns the index row for an entry, or nil if the entry needs none.
func KeyEventOf(conv chat.ConvID, e *View) *KeyEvent {
	if e.Type == chat.Message || e.Type > chat.RoleChanged && e.Type != chat.Key || !chat.HasKeys(conv) {
		return nil
	}
	event := &KeyEvent{TimeMS: e.TimeMS, Sender: chat.UserID(e.Sender)}
	switch {
	case e.Type != chat.Key:
	case chat.IsPrivate(conv):
		event.Purpose = chat.Routine
	default:
		event.Purpose = chat.PurposeOf(string(e.Text))
	}
	return event
}

// KeyDebt is the state of a member's rate limit for key statements (entries that publish encryption keys) in one conversation.
// The limit works like a leaky bucket that drains at 1 KiB per hour, and UntilMS is the time at which the bucket will be empty.
type KeyDebt struct{ UntilMS int64 }

// KeyDebtPerKiBMS is the time that each KiB of a key statement adds to the sender's leaky-bucket rate limit, [KeyDebt]. The
// statement's size is rounded up to whole KiB.
const KeyDebtPerKiBMS int64 = 3600_000

func (d *KeyDebt) walk(c *flat.Codec) { flat.Uint(c, &d.UntilMS) }

// Charge counts the size of a key statement against the member's rate limit, by moving UntilMS further into the future.
func (d *KeyDebt) Charge(e *View) {
	d.UntilMS = max(d.UntilMS, e.TimeMS) + int64((len(e.Text)+1023)/1024)*KeyDebtPerKiBMS
}

// KeyDebtKey returns the key of a [KeyDebt] row.
func KeyDebtKey(p *Prefix, user chat.UserID) []byte { return append(p.Key(nil, KindKeyDebt), user...) }

// Box is the row of an encryption key that is wrapped (encrypted) for one recipient. Empty wrapped keys are not stored.
type Box string

func (b *Box) walk(c *flat.Codec) { flat.Str(c, (*string)(b), chat.BoxBytesMax) }

// BoxKey returns the storage key of a [Box] row, which holds an encryption key that is wrapped for one recipient.
func BoxKey(p *Prefix, key chat.Seq, name string) []byte {
	return append(p.Numbered(KindBox, key), name...)
}
