package rows

import (
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// The stored form of an entry omits the conversation ID and the sequence number, which come from the row's key or from the
// network message that contains the entry:
//
//	type u8 ‖ flags u8 ‖ time_ms uvarint ‖ msg_no uvarint ‖ [target uvarint] ‖
//	sender str8 ‖ device str8 ‖ client_id 16 ‖ [capitals uvarint] ‖ salt 16 ‖
//	content_type str8 ‖ text str ‖ [title str ‖ kind u8 ‖ policy u8 ‖
//	members_max uvarint ‖ count uvarint ‖ count × { user str8 ‖ role u8 }]
//
// In an erased entry, the 32-byte hash of the body replaces the salt and everything after it.
const (
	flagTarget     = 1 << 0
	flagFields     = 1 << 1 // the fields after the text are present
	flagErased     = 1 << 2
	flagThreadOnly = 1 << 3 // feature level 3 or later
	flagCapitals   = 1 << 7 // feature level 3 or later
	flagsKnown     = flagTarget | flagFields | flagErased | flagThreadOnly | flagCapitals
)

// changesMax limits the member changes in a stored entry. The largest entry is the one that creates a conversation, because it
// lists the creator and the initial members.
const changesMax = chat.MembersPerCommand + 1

// titleBytesMax has room for the field that a page adds to the metadata of an edited message; see [chat.Entry.Replaced].
const titleBytesMax = chat.StructureBytesMax + 128

// Entry is a zero-copy view of an entry in its stored form.
type Entry[T flat.Bytes] struct {
	Type        chat.EntryType
	TimeMS      int64
	MsgNo       chat.MsgNo
	Target      chat.Seq
	ThreadOnly  bool
	Sender      T
	Device      T
	ClientID    chat.ClientID
	Capitals    chat.Capitals
	Salt        chat.Salt
	ContentType T
	Text        T
	Title       T
	Kind        chat.Kind
	Policy      chat.HistoryPolicy
	MembersMax  uint32
	Changes     int
	ChangesRaw  T
	BodyHash    T // set only for an erased entry
}

// View is an Entry whose byte slices point into a command or a row.
type View = Entry[[]byte]

// AppendStored appends the stored form of an entry to dst.
func AppendStored[T flat.Bytes](dst []byte, v *Entry[T]) []byte {
	flags := v.flags()
	return v.appendBody(v.appendHead(dst, flags), flags)
}

func (v *Entry[T]) flags() (flags byte) {
	if v.Target != 0 {
		flags |= flagTarget
	}
	if v.ThreadOnly {
		flags |= flagThreadOnly
	}
	if v.Capitals != 0 {
		flags |= flagCapitals
	}
	switch {
	case v.Erased():
		flags |= flagErased
	case len(v.Title) > 0 || v.Kind != 0 || v.Policy != 0 || v.MembersMax != 0 || v.Changes > 0:
		flags |= flagFields
	}
	return flags
}

// appendHead appends the fields before the salt.
func (v *Entry[T]) appendHead(dst []byte, flags byte) []byte {
	dst = append(dst, byte(v.Type), flags)
	dst = binary.AppendUvarint(dst, uint64(v.TimeMS))
	dst = binary.AppendUvarint(dst, uint64(v.MsgNo))
	if v.Target != 0 {
		dst = binary.AppendUvarint(dst, uint64(v.Target))
	}
	dst = flat.AppendStr8(dst, v.Sender)
	dst = flat.AppendStr8(dst, v.Device)
	dst = append(dst, v.ClientID[:]...)
	if v.Capitals != 0 {
		dst = binary.AppendUvarint(dst, uint64(v.Capitals))
	}
	return dst
}

// appendBody appends the salt and the fields after it, or only the body's hash if the entry is erased.
func (v *Entry[T]) appendBody(dst []byte, flags byte) []byte {
	if flags&flagErased != 0 {
		return append(dst, v.BodyHash...)
	}
	return v.appendText(flat.AppendStr8(append(dst, v.Salt[:]...), v.ContentType), flags)
}

// appendText appends the text and the fields after it.
func (v *Entry[T]) appendText(dst []byte, flags byte) []byte {
	dst = flat.AppendStr(dst, v.Text)
	if flags&flagFields != 0 {
		dst = flat.AppendStr(dst, v.Title)
		dst = append(dst, byte(v.Kind), byte(v.Policy))
		dst = binary.AppendUvarint(dst, uint64(v.MembersMax))
		dst = binary.AppendUvarint(dst, uint64(v.Changes))
		dst = append(dst, v.ChangesRaw...)
	}
	return dst
}

// ParseEntry reads an entry from the front of c.
func ParseEntry[T flat.Bytes](c *flat.Cursor[T]) (v Entry[T]) {
	flags := v.parseType(c)
	if c.Bad {
		return v
	}
	v.TimeMS = int64(c.Uvarint())
	v.MsgNo = chat.MsgNo(c.Uvarint())
	if flags&flagTarget != 0 {
		v.Target = chat.Seq(c.Uvarint())
	}
	v.Sender, v.Device = c.Str8(), c.Str8()
	copy(v.ClientID[:], c.Take(len(v.ClientID)))
	v.parseCapitals(c, flags)
	if flags&flagErased != 0 {
		v.BodyHash = c.Take(len(chat.Hash{}))
		return v
	}
	copy(v.Salt[:], c.Take(len(v.Salt)))
	v.ContentType = c.Str8()
	v.parseText(c, flags)
	return v
}

// parseType reads the type and the flags.
func (v *Entry[T]) parseType(c *flat.Cursor[T]) (flags byte) {
	v.Type, flags = chat.EntryType(c.U8()), c.U8()
	v.ThreadOnly = flags&flagThreadOnly != 0
	c.Bad = c.Bad || flags&^flagsKnown != 0 || v.Type == 0
	return flags
}

func (v *Entry[T]) parseCapitals(c *flat.Cursor[T], flags byte) {
	if flags&flagCapitals != 0 {
		v.Capitals = chat.Capitals(c.U32())
		c.Bad = c.Bad || v.Capitals == 0
	}
}

// parseText parses the text and the fields after it.
func (v *Entry[T]) parseText(c *flat.Cursor[T], flags byte) {
	v.Text = c.Str(chat.TextBytesMax)
	if flags&flagFields == 0 {
		return
	}
	v.Title = c.Str(titleBytesMax) // for a message, this field holds its JSON metadata
	v.Kind, v.Policy = chat.Kind(c.U8()), chat.HistoryPolicy(c.U8())
	v.MembersMax = c.U32()
	v.Changes = c.Count(changesMax)
	rest := *c
	for range v.Changes {
		c.Str8()
		c.U8()
	}
	if !c.Bad {
		v.ChangesRaw = rest.Rest[:len(rest.Rest)-len(c.Rest)]
	}
}

// ChangeList decodes the member changes of a parsed entry.
func ChangeList[T flat.Bytes](v *Entry[T]) []chat.Change {
	if v.Changes == 0 {
		return nil
	}
	c := flat.Cursor[T]{Rest: v.ChangesRaw}
	list := make([]chat.Change, v.Changes)
	for i := range list {
		list[i] = chat.Change{User: chat.UserID(c.Str8()), Role: chat.Role(c.U8())}
	}
	return list
}

// Fill sets all fields of e from v, except the conversation ID and the sequence number. If T is string, e shares memory
// with v.
func Fill[T flat.Bytes](e *chat.Entry, v *Entry[T]) {
	e.Type, e.TimeMS, e.MsgNo, e.Target = v.Type, v.TimeMS, v.MsgNo, v.Target
	e.Sender, e.Device, e.ThreadOnly = chat.UserID(v.Sender), chat.DeviceID(v.Device), v.ThreadOnly
	e.ClientID, e.Capitals, e.Salt = v.ClientID, v.Capitals, v.Salt
	e.Body = chat.Body{
		ContentType: string(v.ContentType), Text: string(v.Text), Title: string(v.Title),
		Kind: v.Kind, Policy: v.Policy, MembersMax: v.MembersMax, Changes: ChangeList(v),
	}
	copy(e.BodyHash[:], v.BodyHash)
}

// viewOf converts a [chat.Entry] to an Entry.
func viewOf(e *chat.Entry) Entry[string] {
	var hash string
	if e.Erased() {
		hash = string(e.BodyHash[:])
	}
	return Entry[string]{
		BodyHash: hash,
		Type:     e.Type, TimeMS: e.TimeMS, MsgNo: e.MsgNo, Target: e.Target, ThreadOnly: e.ThreadOnly,
		Sender: string(e.Sender), Device: string(e.Device), ClientID: e.ClientID, Capitals: e.Capitals, Salt: e.Salt,
		ContentType: e.Body.ContentType, Text: e.Body.Text, Title: e.Body.Title,
		Kind: e.Body.Kind, Policy: e.Body.Policy, MembersMax: e.Body.MembersMax,
		Changes: len(e.Body.Changes), ChangesRaw: string(ChangeBytes(e.Body.Changes)),
	}
}

// ChangeBytes encodes the member changes of an entry.
func ChangeBytes(changes []chat.Change) []byte {
	var dst []byte
	for _, c := range changes {
		dst = append(flat.AppendStr8(dst, c.User), byte(c.Role))
	}
	return dst
}

// AppendEntry appends a self-contained encoding of an entry, for sending to another node: conv str8 ‖ seq uvarint ‖
// stored form.
func AppendEntry(dst []byte, e *chat.Entry) []byte {
	dst = flat.AppendStr8(dst, e.Conv)
	return AppendBare(binary.AppendUvarint(dst, uint64(e.Seq)), e)
}

// AppendBare appends the stored form of an entry to dst.
func AppendBare(dst []byte, e *chat.Entry) []byte {
	v := viewOf(e)
	return AppendStored(dst, &v)
}

// DecodeEntry decodes the entry at the start of s and returns the rest of s. The entry's strings are substrings of s.
func DecodeEntry(s string) (e chat.Entry, rest string, err error) {
	c := flat.Cursor[string]{Rest: s}
	e.Conv = chat.ConvID(c.Str8())
	e.Seq = chat.Seq(c.Uvarint())
	v := ParseEntry(&c)
	if c.Bad {
		return chat.Entry{}, "", Corrupt("decode entry", "a stored entry is malformed")
	}
	Fill(&e, &v)
	return e, c.Rest, nil
}

// StructureOf parses the JSON metadata of a stored message.
func StructureOf(e *View) chat.Structure {
	m := chat.Entry{Type: e.Type, Body: chat.Body{Title: string(e.Title)}}
	return m.Structure()
}

// Erased reports whether the entry's content has been erased, so that only the hash of its body is left.
func (v *Entry[T]) Erased() bool { return len(v.BodyHash) > 0 }

// Alters reports whether the entry changes the conversation's settings or pins, or deletes the conversation.
func (v *Entry[T]) Alters() bool { return v.Type == chat.Edit && v.Target == 1 }

// Annotates reports whether the entry only edits, deletes or reacts to a message.
func (v *Entry[T]) Annotates() bool {
	return v.Type == chat.Redact || v.Type == chat.React || v.Type == chat.Edit && !v.Alters()
}

// Quiet reports whether the entry is omitted from the conversation's timeline and does not move the conversation up in
// conversation lists.
func (v *Entry[T]) Quiet() bool { return v.ThreadOnly || v.Annotates() || v.Type == chat.Key }
