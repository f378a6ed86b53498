package rows

import (
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Conv is the row of a conversation: what changes seldom.
type Conv struct {
	ID         chat.ConvID
	Kind       chat.Kind
	Policy     chat.HistoryPolicy
	MembersMax uint32
	Members    int
	Owners     int
	Refusers   int // users with a row of refusals

	chat.Settings
	Pins    Pins
	Deleted bool
	Trimmed Trimmed
	Picture string  // the version of its [Picture], if it has one
	Keys    Keyring // of a private conversation, or the log of a user's keys
}

func (v *Conv) walk(c *flat.Codec) {
	flat.Str8(c, &v.ID)
	flat.Byte(c, &v.Kind)
	flat.Byte(c, &v.Policy)
	flat.Count(c, &v.MembersMax, math.MaxUint32)
	flat.Count(c, &v.Members, chat.ChannelMembersMax)
	flat.Count(c, &v.Owners, chat.ChannelMembersMax)
	flat.Str(c, &v.Title, utf8.UTFMax*chat.TitleRunesMax)
	if c.More(true) { // the oldest rows end before this
		flat.Count(c, &v.Refusers, RefusersMax)
	}
	hasKeys := v.Keys.Seen != 0
	trims := hasKeys || v.RetentionMS != 0 || v.Trimmed.Seq != 0
	if c.More(v.Settings != chat.Settings{Title: v.Title} || v.Deleted || len(v.Pins) > 0 || trims) { // level 2
		flat.Str(c, &v.Topic, utf8.UTFMax*chat.TopicRunesMax)
		flat.Str(c, &v.Avatar, utf8.UTFMax*chat.AvatarRunesMax)
		c.Flags(&v.Open, &v.Deleted)
		flat.Uint(c, &v.SlowMS)
		flat.Uints(c, &v.Pins, PinsMax)
	}
	if c.More(trims || v.Picture != "") {
		flat.Uint(c, &v.RetentionMS)
		flat.Uint(c, &v.Trimmed.Seq)
		flat.Uint(c, &v.Trimmed.MsgNo)
	}
	if c.More(hasKeys || v.Picture != "") { // level 3
		flat.Str(c, &v.Picture, chat.PictureVersionBytes)
	}
	if c.More(hasKeys) {
		flat.Uint(c, &v.Keys.Newest)
		flat.Uint(c, &v.Keys.Seen)
		c.Flags(&v.Keys.Closed)
	}
}

// ReadConv reads the row of a conversation. taken tells that another
// conversation has the same prefix, which no two ids were ever seen to have.
func ReadConv[T flat.Bytes](r fsm.Reader, p *Prefix, conv T) (row Conv, ok, taken bool, err error) {
	ok, err = Get(r, p.Numbered(KindConv), &row)
	if ok && string(row.ID) != string(conv) {
		return Conv{}, false, true, nil
	}
	return row, ok, false, err
}

// ConvAt reads the row of the conversation that has a place.
func ConvAt(r fsm.Reader, p *Prefix) (row Conv, err error) {
	ok, err := Get(r, p.Numbered(KindConv), &row)
	if err == nil && !ok {
		err = Corrupt(opRow, "the main row of a conversation is missing, but its other rows exist")
	}
	return row, err
}

// Card is what lists show of the conversation.
func (v *Conv) Card() Card {
	if v.Deleted {
		return Card{Members: v.Members}
	}
	return Card{Kind: v.Kind, Members: v.Members, Title: v.Title, Picture: v.Picture}
}

// PinsMax bounds the messages that are pinned in a conversation.
const PinsMax = 50

// Pins are the messages that are pinned, the oldest pin first.
type Pins []chat.Seq

// Remove reports whether the message was pinned.
func (p *Pins) Remove(seq chat.Seq) bool {
	n := len(*p)
	*p = slices.DeleteFunc(*p, func(s chat.Seq) bool { return s == seq })
	return len(*p) < n
}

// Trimmed is the last entry that was trimmed, with the messages up to it.
type Trimmed struct {
	Seq   chat.Seq
	MsgNo chat.MsgNo
}

// Expired reports whether what was written at a time has to go now.
func (v *Conv) Expired(atMS, nowMS int64) bool {
	return v.Deleted || v.RetentionMS > 0 && atMS <= nowMS-v.RetentionMS
}

// After leaves of intervals what is not trimmed, and the last entry of each: where nothing else
// is left, it shows that there was something.
func (t Trimmed) After(list []Interval, head chat.Seq) []Interval {
	if t.Seq == 0 {
		return list
	}
	list = slices.Clone(list)
	for i := range list {
		end := list[i].To
		if end == 0 {
			end = head
		}
		list[i].From = max(list[i].From, min(t.Seq+1, end))
	}
	return list
}

// Textless reports whether an entry of a conversation loses its text when it is trimmed. Who the members are follows
// from the others, which nobody needs to know of a deleted one. Its last entry has deleted it.
func (v *Conv) Textless(e *View, seq, last chat.Seq) bool {
	return e.Type == chat.Message || e.Type == chat.Edit && e.Target != 1 || v.Deleted && seq < last
}

// directPrefix begins the ids of direct and private conversations, and of users' keys. No other may have it: else a
// group could be placed where two people expect theirs.
const directPrefix = "d~"

// IsReserved reports whether no open group or channel may have an id.
func IsReserved(conv chat.ConvID) bool { return strings.HasPrefix(string(conv), directPrefix) }

// IsDirect reports whether an id is that of a direct conversation, private or not.
func IsDirect(conv chat.ConvID) bool { return IsReserved(conv) && !chat.IsPrivateGroup(conv) }

// PeerOf gives the other user of a direct conversation.
func PeerOf[T, U flat.Bytes](conv T, user U) chat.UserID {
	a, b, _ := strings.Cut(strings.TrimPrefix(string(conv)[len(directPrefix):], "~"), "~")
	if a == string(user) {
		return chat.UserID(b)
	}
	return chat.UserID(a)
}
