package rows

import (
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// At feature level 2 or later, each conversation has a head row ([Head]) and a read state row ([Mark]) for each member.
// Conversation lists (feeds) are built from these rows. The rows are written in the same transaction as the entry that changes
// them. Each row begins with the index of the Raft log entry that wrote it. That index lets a client fetch only what has
// changed.

// kindHead is the last byte of the key of a [Head] row. The byte follows the conversation's key prefix in the key range
// [fsm.AreaFeed].
const kindHead byte = 0x01

// MarkFlags holds a user's personal settings and status flags for a conversation.
type MarkFlags uint8

// The bits of [MarkFlags].
const (
	Pinned   MarkFlags = 1 << 0
	Archived MarkFlags = 1 << 1
	Unread   MarkFlags = 1 << 2 // manually marked as unread, until the user reads again
	Hidden   MarkFlags = 1 << 3
	Private  MarkFlags = 1 << 4 // other members get no read or delivery receipts from the user
	Blocks   MarkFlags = 1 << 5 // in a direct conversation: the other user is blocked
	Wrote    MarkFlags = 1 << 6 // the user has sent a message, so no one else may register the user name

	Mentioned MarkFlags = 1 << 7 // the user has been mentioned since last reading all messages
)

// Mark is a read state row: one user's role, read position and personal settings in one conversation.
type Mark struct {
	Index      uint64
	Role       chat.Role // NoRole for a former member
	Flags      MarkFlags
	Read       chat.Seq   // the latest entry that the user has read
	ReadNo     chat.MsgNo // the message number of that entry
	Delivered  chat.Seq
	MutedUntil int64
	Wrote      int64    // in slow mode, the time of the user's latest message
	Left       HeadInfo // for a former member, the entry that removed the user
	Title      string   // for a former member, the title at the time of the removal

	// These fields require feature level 3.
	Notify   chat.Notify
	Behind   bool  // the user has unread replies in a followed thread; see [BehindKey]
	LiftedMS int64 // time of the latest thread-only reply that the user has written, or read as a follower

	// These fields require feature level 7.
	Skipped   bool    // the server has moved Read past messages that the user has not read, for example when it added the user
	Confirmed Receipt // if Skipped is set, the positions that the user has reached

	// These fields require feature level 9.
	Own      OwnMessages
	Reacted  ReactedMessages
	Seen     SeenMessages
	EmailAll bool // email notices cover every message of this group conversation, as they do in a direct one

	// Visitor is set once the member has written in this group conversation with a confined token, as the visitor of a ticket does. It
	// requires feature level 10.
	Visitor bool

	Changed bool // in memory only: the row has to be rewritten
}

func (k *Mark) walk(c *flat.Codec) {
	flat.Uint(c, &k.Index)
	flat.Byte(c, &k.Role)
	flat.Byte(c, &k.Flags)
	flat.Uint(c, &k.Read)
	flat.Uint(c, &k.ReadNo)
	flat.Uint(c, &k.Delivered)
	flat.Uint(c, &k.MutedUntil)
	flat.Uint(c, &k.Wrote)
	hasThreads := k.Behind || k.LiftedMS != 0
	hasLists := k.Own != "" || k.Reacted != "" || k.Seen != ""
	inTicket := k.EmailAll || k.Visitor
	ofLaterLevel := k.Skipped || hasLists || inTicket
	extended := k.Notify != chat.NotifyDefault || hasThreads || ofLaterLevel
	if c.More(k.Left.Seq != 0 || extended) {
		k.Left.walk(c)
		flat.Str(c, &k.Title, utf8.UTFMax*chat.TitleRunesMax)
	}
	if c.More(extended) {
		flat.Byte(c, &k.Notify)
		c.Flags(&k.Behind, &k.Skipped, &k.EmailAll, &k.Visitor)
		flat.Uint(c, &k.LiftedMS)
	}
	if k.Skipped {
		flat.Uint(c, &k.Confirmed.Read)
		flat.Uint(c, &k.Confirmed.Delivered)
	}
	if c.More(hasLists) {
		flat.Str(c, (*string)(&k.Own), ownBytesMax)
		c.Require(len(k.Own)%ownBlockBytes == 0)
	}
	if c.More(k.Reacted != "" || k.Seen != "") {
		flat.Str(c, (*string)(&k.Reacted), ReactedMax*reactedItemBytes)
		c.Require(len(k.Reacted)%reactedItemBytes == 0)
	}
	if c.More(k.Seen != "") {
		k.Seen.Walk(c)
	}
}

// Card is the data that a conversation list shows for a conversation, apart from its latest entry.
type Card struct {
	Kind    chat.Kind // 0 once the conversation is deleted
	Members int
	Title   string
	Picture string // the version of the avatar image, as in [Conv]
}

// Walk encodes or decodes the Card's fields that exist at feature level 2. It omits the field Picture, which is stored at the
// end of the structure that contains the Card.
func (v *Card) Walk(c *flat.Codec) {
	flat.Byte(c, &v.Kind)
	flat.Count(c, &v.Members, chat.LargeChannelMembersMax)
	flat.Str(c, &v.Title, utf8.UTFMax*chat.TitleRunesMax)
}

// Head is a conversation's head row. It holds the data that conversation lists show identically for all members. The data is
// kept in a single row because building a list reads it for every conversation.
type Head struct {
	Index     uint64
	Newest    HeadInfo
	CardIndex uint64 // index of the Raft log entry that last changed Card
	Card      Card
	Trimmed   chat.MsgNo // number of messages that retention has removed
	Annotated Annotated
	Called    Called
	Archived  bool // as in [Conv]; unrelated to the personal flag [Archived]
	Awake     bool // the list indexes of the members show the conversation's slot as active, or soon will; see [Awake]
	InCall    bool // the conversation has an [ActiveCall] row, which lists then read too; feature level 9
}

func (h *Head) walk(c *flat.Codec) {
	flat.Uint(c, &h.Index)
	h.Newest.walk(c)
	flat.Uint(c, &h.CardIndex)
	h.Card.Walk(c)
	a := &h.Annotated
	hasFlags := h.Archived || h.Awake || h.InCall
	hasAttention := a.Quiet != 0 || a.Answer != 0 || h.Called != Called{}
	longest := hasFlags || hasAttention || h.Card.Picture != ""
	if c.More(h.Trimmed != 0 || a.Since != 0 || a.Deleted != 0 || longest) {
		flat.Uint(c, &h.Trimmed)
	}
	if c.More(a.Since != 0 || a.Deleted != 0 || longest) {
		flat.Uint(c, &a.Since)
		flat.Uint(c, &a.ListedMS)
		flat.Uint(c, &a.Deleted)
	}
	if c.More(longest) {
		flat.Str(c, &h.Card.Picture, chat.PictureVersionBytes)
		flat.Uint(c, &a.Quiet)
		flat.Uint(c, &a.Answer)
		flat.Uint(c, &a.AnswerMS)
		flat.Uint(c, &h.Called.All)
		flat.Uint(c, &h.Called.Here)
	}
	if c.More(hasFlags) { // levels 5, 6 and 9
		c.Flags(&h.Archived, &h.Awake, &h.InCall)
	}
}

// ReadHead reads a conversation's head row, which holds the data that conversation lists show to all members. The row exists at
// feature level 2 or later.
func ReadHead(r fsm.Reader, p *Prefix) (h Head, ok bool, err error) {
	ok, err = Get(r, p.HeadKey(make([]byte, 0, PrefixBytes+1)), &h)
	return h, ok, err
}

// ScanHeads calls fn for the [Head] row of each conversation in a Raft group, starting at the key prefix `from`. The rules of
// [Scan] apply.
func ScanHeads(r fsm.Reader, group uint32, from []byte, fn func(place []byte, h Head) bool) error {
	lower, upper := append(fsm.AppendPrefix(nil, group, fsm.AreaFeed), from...), fsm.AppendPrefix(nil, group, fsm.AreaFeed+1)
	return Scan(r, lower, upper, func(k []byte, h Head) bool { return fn(k[fsm.GroupBytes+1:PrefixBytes], h) })
}

// HeadKey appends the key of the conversation's [Head] row, which conversation lists are built from.
func (p *Prefix) HeadKey(dst []byte) []byte {
	start := len(dst)
	dst = p.Key(dst, kindHead)
	dst[start+fsm.GroupBytes] = fsm.AreaFeed
	return dst
}

// MarkKey appends the key of a user's read state row for a conversation. A user's rows are adjacent, because a conversation
// list reads all of them. If conv is empty, the result is the common key prefix of the user's read state rows.
func MarkKey[T, U flat.Bytes](dst []byte, group uint32, user T, conv U) []byte {
	p := PrefixOf(group, user)
	p[fsm.GroupBytes] = fsm.AreaMark
	return append(flat.AppendStr8(append(dst, p[:]...), user), conv...)
}

// ReadMark reads a user's read state row for a conversation.
func ReadMark[T flat.Bytes](r fsm.Reader, group uint32, user T, conv chat.ConvID) (k Mark, ok bool, err error) {
	ok, err = Get(r, MarkKey(make([]byte, 0, PrefixBytes+1+len(user)+len(conv)), group, user, conv), &k)
	return k, ok, err
}

// HeadInfo identifies an entry, usually a conversation's latest, by its sequence number, message number and time.
type HeadInfo struct {
	Seq    chat.Seq
	MsgNo  chat.MsgNo
	TimeMS int64
}

func (h *HeadInfo) walk(c *flat.Codec) {
	flat.Uint(c, &h.Seq)
	flat.Uint(c, &h.MsgNo)
	flat.Uint(c, &h.TimeMS)
}

// ReadTo advances the read position, which never decreases. It also advances the delivery position, unless the user has turned
// read receipts off, because the delivery position would then reveal the read position.
func (k *Mark) ReadTo(seq chat.Seq, no chat.MsgNo) {
	if seq <= k.Read {
		return
	}
	k.Read, k.ReadNo = seq, no
	k.Own, k.Seen = k.Own.After(no), k.Seen.After(seq)
	k.Skipped, k.Confirmed = false, Receipt{}
	if k.Flags&Private == 0 {
		k.Delivered = max(k.Delivered, seq)
	}
	k.Flags &^= Unread
}

// OfDeleted reports whether the row is a tombstone, which is the case if the conversation was deleted. It is also the case if
// the access of an unregistered user name was revoked so that someone could register the name.
func (k *Mark) OfDeleted() bool { return k.Role == chat.NoRole && k.Left.Seq == 0 }

// MarkMembersMax is the largest number of members for which a conversation has read receipts.
const MarkMembersMax = 100
