package reads

import (
	"cmp"
	"slices"
	"sort"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const (
	lastTextRunes = 200 // the length of the excerpt in [RowDetails]
	lastWindow    = 32  // entries that the search for the last message scans before it skips ahead
	lastRoundsMax = messagesScanMax / lastWindow
	othersScanMax = chat.GroupMembersMax // rows of current and former members
)

// RowDetails is what a row of a conversation list gains with [FeedQuery.Details]. Every change to it also raises [FeedRow.Version].
//
// A former member's row has no details. Its version does not follow the conversation, so a later deletion or ban could not reach the client.
type RowDetails struct {
	Last wire.LastMessage // Seq is 0 if the user can see no message
	Data chat.Data
	Open bool // the channel is public

	// Others lists the members with the lowest IDs, except for the user, if the conversation is a group conversation without a title.
	Others []chat.UserID
}

// Bytes returns the total size of the strings.
func (d *RowDetails) Bytes() int {
	m := &d.Last
	size := len(m.Sender) + len(m.ID) + len(m.Text) + len(m.ContentType) + len(m.AttachmentType) + len(m.Device) + len(d.Data)
	for _, user := range d.Others {
		size += len(user)
	}
	return size
}

// walk encodes or decodes the details. All but the last message are included only together with the row's card.
func (d *RowDetails) walk(c *flat.Codec, hasCard bool) {
	if hasCard {
		flat.Str(c, (*string)(&d.Data), chat.DataBytesMax)
		c.Flags(&d.Open)
		flat.Str8s(c, &d.Others, chat.FeedOthersMax)
	}
	m := &d.Last
	flat.Uint(c, &m.Seq)
	if m.Seq == 0 {
		return
	}
	flat.Uint(c, &m.TimeMS)
	flat.Uint(c, &m.ExpiresMS)
	flat.Str8(c, &m.Sender)
	flat.Str8(c, &m.ID)
	flat.Str(c, &m.Text, utf8.UTFMax*lastTextRunes)
	flat.Str8(c, &m.ContentType)
	flat.Uint(c, &m.Attachments)
	flat.Str8(c, &m.AttachmentType)
}

// isWhole reports whether the last message is a complete entry; see [wire.FeedRow.Entry].
func (d *RowDetails) isWhole() bool { return d.Last.Salt != chat.Salt{} }

// walkWhole encodes or decodes the fields that make the last message a complete entry.
func (d *RowDetails) walkWhole(c *flat.Codec) {
	whole := d.isWhole()
	c.Flags(&whole)
	if whole {
		c.Fixed(d.Last.Salt[:])
		flat.Str8(c, &d.Last.Device)
	}
}

// AddDetails sets [FeedRow.Details] in each row.
func AddDetails(r fsm.Reader, group uint32, user chat.UserID, list []FeedRow) (err error) {
	for i := 0; i < len(list) && err == nil; i++ {
		if row := &list[i]; row.Role == chat.NoRole || row.Excluded {
			row.Details = new(RowDetails)
		} else {
			row.Details, err = ReadDetails(r, group, user, row.Conv)
		}
	}
	return err
}

// ReadDetails reads the details of a conversation for a current member. The last message is that of the main timeline.
func ReadDetails(r fsm.Reader, group uint32, user chat.UserID, conv chat.ConvID) (*RowDetails, error) {
	in, err := open(opFeed, r, group, conv, user, false)
	if err != nil {
		return nil, err
	}
	d := &RowDetails{Data: in.row.Data, Open: in.row.Open}
	if in.row.Kind == chat.Group && in.row.Title == "" {
		if d.Others, err = in.others(user); err != nil {
			return nil, err
		}
	}
	d.Last, err = in.currentLastMessage(group)
	return d, err
}

// currentLastMessage returns [RowDetails.Last], with the text of its latest edit.
func (in *reading) currentLastMessage(group uint32) (wire.LastMessage, error) {
	upTo := in.head.Seq
	for range lastWindow {
		last, rest, err := in.lastMessage(upTo)
		if err != nil || last.Seq == 0 {
			return last, err
		}
		if last.Seq == in.head.Seq {
			if !chat.IsPrivate(in.row.ID) {
				err = in.complete(&last, &rest, group)
			}
			return last, err
		}
		note, err := rows.ReadNote(in.r, &in.prefix, last.Seq)
		if err != nil {
			return last, err
		}
		edit, withheld, err := in.newestEdit(last.Seq, &note)
		if edit.Seq != 0 && !chat.IsPrivate(in.row.ID) {
			last.Text, last.ContentType = lastText(edit.Text), cmp.Or(string(edit.ContentType), last.ContentType)
		}
		if err != nil || !withheld {
			return last, err
		}
		upTo = last.Seq - 1
	}
	return wire.LastMessage{}, nil
}

// others returns [RowDetails.Others]. The list may be incomplete in a conversation that has very many former members.
func (in *reading) others(user chat.UserID) (list []chat.UserID, err error) {
	limit, scanned := min(chat.FeedOthersMax, in.row.Members-1), 0
	err = rows.Each(in.r, &in.prefix, rows.KindMember, func(id []byte, row rows.Member) bool {
		if row.Role != chat.NoRole && string(id) != string(user) {
			list = append(list, chat.UserID(id))
		}
		scanned++
		return len(list) < limit && scanned < othersScanMax
	})
	return list, err
}

// lastMessage returns the latest visible message up to an entry, as it was sent, skipping deleted messages and thread-only replies.
func (in *reading) lastMessage(upTo chat.Seq) (last wire.LastMessage, rest wholeEntry, err error) {
	rounds := 0
	for _, see := range slices.Backward(in.see.Intervals) {
		hi := min(cmp.Or(see.To, upTo), upTo)
		for ; hi >= see.From && rounds < lastRoundsMax; rounds++ {
			from := max(see.From, hi-min(hi, lastWindow)+1)
			if rounds == 0 { // the latest entry is usually the result, and a point read is faster than a scan
				from = hi
			}
			var older chat.MsgNo // the number of the latest message before the scanned entries
			skipped := false
			err = rows.ScanEntries(in.r, &in.prefix, from, hi, true, func(e *rows.Stored) (bool, error) {
				older = e.MsgNo
				if e.Type == chat.Message && !e.Erased() && !e.ThreadOnly {
					last, rest = in.summary(e), wholeEntryOf(e)
				} else if e.Type == chat.Message {
					older, skipped = older-1, true
				}
				return last.Seq == 0, nil
			})
			if err != nil || last.Seq != 0 || older == 0 {
				return last, rest, err
			}
			if hi = from - 1; rounds > 0 && hi >= see.From {
				if hi, err = in.skipTo(rows.Interval{From: see.From, To: hi}, older, skipped); err != nil {
					return last, rest, err
				}
			}
		}
	}
	return last, rest, nil
}

// skipTo returns the sequence number of the message with the number `no`, or the start of the range if the message precedes it. With
// pastDeleted, it looks for the latest message up to that number that is neither deleted nor a thread-only reply. The search is binary, so
// a long run of reactions, membership changes or deletions costs few reads.
func (in *reading) skipTo(within rows.Interval, no chat.MsgNo, pastDeleted bool) (_ chat.Seq, err error) {
	if pastDeleted {
		var imported rows.Import
		// The bitmap also has the messages that extended an import, although they are visible.
		if imported, err = rows.ReadImport(in.r, &in.prefix); err == nil && !imported.Late(within.To) {
			no, err = rows.LatestCounted(in.r, &in.prefix, no)
		}
	}
	i := sort.Search(int(within.To-within.From), func(i int) bool {
		var e rows.Stored
		if err == nil {
			e, err = rows.ReadEntry(in.r, &in.prefix, within.From+chat.Seq(i))
		}
		return err != nil || e.MsgNo >= no
	})
	return within.From + chat.Seq(i), err
}

// summary converts a message for a conversation list. Of an end-to-end encrypted message, it omits the whole body.
func (in *reading) summary(e *rows.Stored) wire.LastMessage {
	m := wire.LastMessage{Seq: e.Seq, TimeMS: e.TimeMS, Sender: chat.UserID(e.Sender)}
	if !e.ClientID.IsZero() {
		id := e.ClientID.Append(nil)
		e.Capitals.Restore(id)
		m.ID = string(id)
	}
	if in.row.RetentionMS > 0 {
		m.ExpiresMS = e.TimeMS + in.row.RetentionMS
	}
	if chat.IsPrivate(in.row.ID) {
		return m
	}
	text := textOf(e)
	m.TimeMS, m.Text, m.ContentType = cmp.Or(text.OriginalTimeMS(), e.TimeMS), lastText(e.Text), string(e.ContentType)
	if files := text.Details().Attachments; len(files) > 0 {
		m.Attachments, m.AttachmentType = uint64(len(files)), files[0].Type
	}
	return m
}

// wholeEntry is what a summary omits of a short message that has only text. It is zero for other messages.
type wholeEntry struct {
	device  chat.DeviceID
	salt    chat.Salt
	seedSeq chat.Seq // the entry from which the salt must be derived, or 0
}

func wholeEntryOf(e *rows.Stored) wholeEntry {
	onlyText := len(e.Title) == 0 && e.Target == 0 && !e.Imported()
	if !onlyText || utf8.RuneCount(e.Text) > lastTextRunes {
		return wholeEntry{}
	}
	rest := wholeEntry{device: chat.DeviceID(e.Device), salt: e.Salt}
	if e.Packed {
		rest.seedSeq = e.SeedSeq()
	}
	return rest
}

// complete adds the rest of its entry to a last message. Processes below feature level 9 could not decode it.
func (in *reading) complete(m *wire.LastMessage, rest *wholeEntry, group uint32) error {
	if *rest == (wholeEntry{}) {
		return nil
	}
	level, err := fsm.ReadLevel(in.r, group)
	if err != nil || level < fsm.Level9 {
		return err
	}
	m.Device, m.Salt = rest.device, rest.salt
	if rest.seedSeq != 0 {
		m.Salt, err = new(rows.Unpacker).Salt(in.r, &in.prefix, m.Seq, rest.seedSeq)
	}
	return err
}

// lastText returns the first lastTextRunes characters of a text.
func lastText(text []byte) string {
	end := 0
	for n := 0; n < lastTextRunes && end < len(text); n++ {
		_, size := utf8.DecodeRune(text[end:])
		end += size
	}
	return string(text[:end])
}
