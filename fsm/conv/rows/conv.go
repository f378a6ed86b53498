package rows

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Conv is the main row of a conversation. It holds the data that rarely changes.
type Conv struct {
	ID         chat.ConvID
	Kind       chat.Kind
	Policy     chat.HistoryPolicy // the policy at creation; see [Conv.CurrentPolicy]
	MembersMax uint32
	Members    int
	Owners     int
	Refusers   int // number of users who have a row of stored rejections

	Importing bool // an import has begun and not finished, so members cannot write; feature level 4

	Moderated bool // the conversation may have [Restriction] rows; feature level 4

	chat.Settings
	Pins    Pins
	Deleted bool
	Trimmed Trimmed
	Picture string  // the version of the avatar image ([Picture]), if there is one
	Keys    Keyring // used by end-to-end encrypted conversations and users' key logs

	// These fields require feature level 4.
	Permissions chat.Permissions
	Listed      bool            // any user may join the channel; implies Open
	Sharing     []SharingPeriod // empty until the history visibility is changed
	Data        chat.Data

	// These fields require feature level 5.
	Indexing Indexing
	Archived bool // see [Conv.Frozen]

	// Abridged is true if this copy comes from a [Summary], and lacks the conversation's topic, avatar and custom data. It is not part of
	// the main row.
	Abridged bool
}

func (v *Conv) walk(c *flat.Codec) {
	flat.Str8(c, &v.ID)
	flat.Byte(c, &v.Kind)
	flat.Byte(c, &v.Policy)
	flat.Count(c, &v.MembersMax, math.MaxUint32)
	flat.Count(c, &v.Members, chat.LargeChannelMembersMax)
	flat.Count(c, &v.Owners, chat.LargeChannelMembersMax)
	flat.Str(c, &v.Title, utf8.UTFMax*chat.TitleRunesMax)
	if c.More(true) { // rows in the oldest format end here
		flat.Count(c, &v.Refusers, RefusersMax)
	}
	// Each optional section is written if it or any later section has a value.
	hasOptions := v.Large() || v.Archived || !v.Permissions.IsZero() || v.Listed || len(v.Sharing) > 0 || v.Data != ""
	hasKeys := hasOptions || v.Keys.Seen != 0
	trims := hasKeys || v.RetentionMS != 0 || v.Trimmed.Seq != 0
	if c.More(v.Settings != chat.Settings{Title: v.Title} || v.Deleted || v.Moderated || v.Importing || len(v.Pins) > 0 || trims || v.Picture != "") { // level 2
		flat.Str(c, &v.Topic, utf8.UTFMax*chat.TopicRunesMax)
		flat.Str(c, &v.Avatar, utf8.UTFMax*chat.AvatarRunesMax)
		c.Flags(&v.Open, &v.Deleted, &v.Moderated, &v.Importing)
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
	if c.More(hasOptions) { // level 4
		WalkPermissions(c, &v.Permissions, fsm.Level4)
		c.Flags(&v.Listed, &v.Archived)
		walkSharing(c, &v.Sharing)
		flat.Str(c, (*string)(&v.Data), chat.DataBytesMax)
	}
	if c.More(v.Large() || PermissionsLevel(v.Permissions) > fsm.Level5) { // level 5
		v.Indexing.walk(c)
	}
	WalkLaterPermissions(c, &v.Permissions)
}

// SetMembersMax applies a change of the member limit as of the entry seq. Zero changes nothing.
func (v *Conv) SetMembersMax(seq chat.Seq, limit uint32) {
	v.MembersMax = cmp.Or(limit, v.MembersMax)
	if !v.Large() && limit > chat.ChannelMembersMax {
		v.Indexing.Since = seq
	}
}

// PermissionsLevel returns the feature level that the permissions require, or 0 if none is set.
func PermissionsLevel(p chat.Permissions) fsm.Level { return fsm.Level(p.Newest().Level) }

// WalkPermissions encodes or decodes the permissions of one feature level as part of a row or response.
func WalkPermissions(c *flat.Codec, p *chat.Permissions, level fsm.Level) {
	for _, f := range chat.PermissionFields {
		if fsm.Level(f.Level) == level {
			flat.Str8(c, f.In(p))
		}
	}
}

// WalkLaterPermissions encodes or decodes the optional end of a row or response, which has a section for each feature level from 6.
// Any other field of a later level must follow the permissions of that level.
func WalkLaterPermissions(c *flat.Codec, p *chat.Permissions) {
	for level, last := fsm.Level6, PermissionsLevel(*p); level <= fsm.LevelMax && c.More(level <= last); level++ {
		WalkPermissions(c, p, level)
	}
}

// SetData applies a change of the custom data. The empty string changes nothing, and [chat.EmptyData] removes the data.
func (v *Conv) SetData(data chat.Data) {
	if data == chat.EmptyData {
		v.Data = ""
	} else if data != "" {
		v.Data = data
	}
}

// ReadConv reads the main row of a conversation. The result `taken` is true if a different conversation has the same key
// prefix. Such a hash collision has never been observed.
func ReadConv[T flat.Bytes](r fsm.Reader, p *Prefix, conv T) (row Conv, ok, taken bool, err error) {
	ok, err = Get(r, p.Numbered(KindConv), &row)
	if ok && string(row.ID) != string(conv) {
		return Conv{}, false, true, nil
	}
	return row, ok, false, err
}

// ConvAt reads the main row of the conversation with the given key prefix. The row must exist.
func ConvAt(r fsm.Reader, p *Prefix) (row Conv, err error) {
	ok, err := Get(r, p.Numbered(KindConv), &row)
	if err == nil && !ok {
		err = Corrupt(opRow, "the main row of a conversation is missing, but its other rows exist")
	}
	return row, err
}

// Card returns the data that conversation lists show for the conversation.
func (v *Conv) Card() Card {
	if v.Deleted {
		return Card{Members: v.Members}
	}
	return Card{Kind: v.Kind, Members: v.Members, Title: v.Title, Picture: v.Picture}
}

// PinsMax is the maximum number of pinned messages in a conversation.
const PinsMax = 50

// Pins lists the pinned messages, in the order in which they were pinned.
type Pins []chat.Seq

// Remove unpins a message and reports whether it was pinned.
func (p *Pins) Remove(seq chat.Seq) bool {
	n := len(*p)
	*p = slices.DeleteFunc(*p, func(s chat.Seq) bool { return s == seq })
	return len(*p) < n
}

// Trimmed identifies the last entry that message retention has removed from the visible history, by its sequence number and
// message number.
type Trimmed struct {
	Seq   chat.Seq
	MsgNo chat.MsgNo
}

// Expired reports whether an entry written at atMS must be removed from the visible history at the time nowMS, because the
// entry is past the retention period or the conversation was deleted.
func (v *Conv) Expired(atMS, nowMS int64) bool {
	return v.Deleted || v.RetentionMS > 0 && atMS <= nowMS-v.RetentionMS
}

// After returns the given intervals of entries without the entries that retention has trimmed. Each interval keeps at least its
// last entry, so that a reader can see that there was history even if all of that history has been trimmed.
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

// Textless reports whether an entry loses its body when message retention removes it from the visible history. Messages and
// their edits lose their bodies. Other entries keep their bodies, because the members and settings are derived from them. In a
// deleted conversation, only the last entry, which records the deletion, keeps its body.
func (v *Conv) Textless(e *View, seq, last chat.Seq) bool {
	return e.Type == chat.Message || e.Type == chat.Edit && e.Target != 1 || v.Deleted && seq < last
}

// directPrefix is the reserved prefix of the IDs of direct conversations, end-to-end encrypted conversations and users' key
// logs (the signed histories of their devices). Other IDs must not use this prefix, or someone could create a group under the
// ID where two users expect their direct conversation.
const directPrefix = "d~"

// IsReserved reports whether an ID has the reserved prefix, which unencrypted groups and channels may not use.
func IsReserved(conv chat.ConvID) bool { return strings.HasPrefix(string(conv), directPrefix) }

// ScheduledToSelf reports whether a message was scheduled to its sender alone. Unlike their other messages, it notifies them.
func ScheduledToSelf[D ~string | ~[]byte](conv chat.ConvID, sender chat.UserID, device D) bool {
	return string(device) == string(chat.ScheduledDevice) && conv == chat.DirectID(sender, sender)
}

// IsDirect reports whether conv is the ID of a direct conversation, encrypted or not.
func IsDirect(conv chat.ConvID) bool { return IsReserved(conv) && !chat.IsPrivateGroup(conv) }

// PeerOf returns the other user of a direct conversation.
func PeerOf[T, U flat.Bytes](conv T, user U) chat.UserID {
	a, b, _ := strings.Cut(strings.TrimPrefix(string(conv)[len(directPrefix):], "~"), "~")
	if a == string(user) {
		return chat.UserID(b)
	}
	return chat.UserID(a)
}
