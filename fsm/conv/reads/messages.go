package reads

import (
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// MessagesQuery asks for a page of a conversation as a client displays it. The page omits edits, deletions and reactions, and
// instead has a summary (a note) of their effect on each message.
type MessagesQuery struct {
	Query
	Thread chat.Seq // if not 0, only the thread that contains this message
	Pinned bool     // only pinned messages
	Files  bool     // only messages with uploaded files

	Timeline bool // omit thread-only replies
	Answers  bool // only the latest unread reply of each thread that the user follows
	Reacted  bool // only the user's messages with unread reactions; feature level 9
}

// Messages is a page of messages in ascending order, with a summary (note) of each message's edits, replies and reactions. The
// page may be shorter than requested if many entries, such as edits and reactions, were omitted. The next page starts before
// From or after To.
type Messages struct {
	Page
	From, To chat.Seq // the inclusive range of entries that was examined
	Notes    []chat.Note
}

// Limits for one page. Together, they keep the page within the size limit of a response between nodes.
const (
	notesGapMax      = 100       // maximum distance between messages whose notes are read in one scan
	messagesScanMax  = 5000      // entries examined
	messagesBytesMax = 384 << 10 // total size of the stored entries
	notesTextMax     = 400 << 10 // total size of edited texts in notes; clients fetch the rest by sequence number
)

// Request encodes the query.
func (q MessagesQuery) Request() ([]byte, error) {
	switch {
	case q.Thread != 0:
		q.Size = q.Thread
		return q.request(fsm.QueryThread)
	case q.Timeline:
		return q.request(fsm.QueryTimeline)
	case q.Answers:
		return q.request(fsm.QueryUnread)
	case q.Reacted:
		return q.request(fsm.QueryReacted)
	case q.Files:
		return q.request(fsm.QueryGallery)
	case q.Pinned:
		return q.request(fsm.QueryPins)
	}
	return q.request(fsm.QueryMessages)
}

// Decode decodes the response.
func (MessagesQuery) Decode(b []byte) (Messages, error) { return DecodeMessages(b) }

// leavesOut reports whether an encoded entry is omitted from the page of messages.
func (in *reading) leavesOut(entry []byte) bool {
	if chat.EntryType(entry[0]) == chat.Message && !in.timeline {
		return false
	}
	v := rows.ParseEntry(&flat.Cursor[[]byte]{Rest: entry})
	return v.Quiet()
}

// AppendMessages runs a [MessagesQuery] and appends the encoded response to dst.
func AppendMessages(dst []byte, r fsm.Reader, group uint32, q MessagesQuery) ([]byte, error) {
	in, head, err := openFresh("messages", r, group, &q.Query)
	if err != nil {
		return dst, err
	}
	in.messages, in.timeline = true, q.Timeline
	if q.Answers {
		if err := in.pickAnswers(group, q.User); err != nil {
			return dst, err
		}
	}
	if q.Reacted {
		if err := in.pickReacted(group, q.User); err != nil {
			return dst, err
		}
	}
	if q.Files {
		in.pickFiles()
	}
	if q.Pinned {
		in.pickPins()
	}
	if q.Thread != 0 {
		if err := in.pickThread(q.Thread); err != nil {
			return dst, err
		}
	}
	q.Bytes = bounded(q.Bytes, messagesBytesMax)
	below, above, err := in.collect(&q.Query, head)
	if err != nil {
		return dst, err
	}
	if in.looked == (rows.Interval{}) {
		in.looked = rows.Interval{From: q.Seq, To: q.Seq}
	}
	m := Messages{From: in.looked.From, To: in.looked.To}
	stored := make(map[chat.Seq]rows.Note)
	if m.Notes, err = in.notes(q.User, stored, &below, &above); err == nil {
		err = in.hideReplaced(&q.Query, stored, &below, &above)
	}
	if errors.Is(err, errNotesTooLarge) || errors.Is(err, errPageTooLarge) {
		q.Limit = (len(below.items) + len(above.items)) / 2
		return AppendMessages(dst, r, group, q)
	}
	if err != nil {
		return dst, err
	}
	page, err := in.appendPage(nil, q.Query, head, &below, &above)
	if err != nil {
		return dst, err
	}
	return flat.Encode(flat.AppendStr(dst, page), m.walkNotes), nil
}

// notes reads the summaries of edits, replies and reactions for the messages of a page. It leaves their rows in `stored`.
func (in *reading) notes(user chat.UserID, stored map[chat.Seq]rows.Note, below, above *run) (list []chat.Note, err error) {
	items := slices.Concat(below.items, above.items)
	slices.Reverse(items[:len(below.items)])
	for first := 0; first < len(items); {
		last := first // one scan for each group of entries that are close together
		for in.pick == nil && last+1 < len(items) && items[last+1].seq-items[last].seq <= notesGapMax {
			last++
		}
		if err := rows.ReadNotes(in.r, &in.prefix, items[first].seq, items[last].seq, stored); err != nil {
			return nil, err
		}
		first = last + 1
	}
	room := notesTextMax
	for _, it := range items {
		room -= reactionBytes(stored[it.seq].Reactions)
	}
	if room < 0 {
		return nil, errNotesTooLarge
	}
	for _, it := range items {
		row, ok := stored[it.seq]
		if !ok {
			continue
		}
		n, err := in.note(user, it.seq, &row)
		if err != nil {
			return nil, err
		}
		room = fitPreview(&n, fitEdit(&n, room))
		if !n.Empty() {
			list = append(list, n)
		}
	}
	return list, nil
}

// current reports whether the reader may see the conversation's latest entry. If not, the response must not reveal anything
// about later activity.
func (in *reading) current() bool { return in.see.Sees(in.head.Seq) }

// note builds the summary of edits, replies and reactions that the reader receives for a message. It includes the latest edit
// that the reader may see.
func (in *reading) note(user chat.UserID, seq chat.Seq, n *rows.Note) (chat.Note, error) {
	edit, withheld, err := in.newestEdit(seq, n)
	out := chat.Note{Seq: seq, Erased: n.Erased != 0 || withheld, Text: string(edit.Text), Edit: edit.Seq, EditedMS: edit.TimeMS}
	takeMetadata(&out, &edit)
	if err != nil || !in.current() { // the counts are current, so a former member must not see them
		return out, err
	}
	if out.Erased {
		n.Reactions = nil
	}
	var own rows.Reactions
	if len(n.Reactions) > 0 && user != "" {
		_, err = rows.Get(in.r, rows.ReactionKey(&in.prefix, seq, user), &own)
	}
	out.Replies, out.RepliedMS, out.Repliers, out.Reactions, out.Own = n.Replies, n.RepliedMS, n.Repliers, n.Reactions, own.Latest.Text
	for _, r := range own.Others {
		out.OwnOthers = append(out.OwnOthers, r.Text)
	}
	return out, err
}

// walkNotes encodes or decodes the part of the response that follows the page.
func (m *Messages) walkNotes(c *flat.Codec) {
	flat.Uint(c, &m.From)
	flat.Uint(c, &m.To)
	for i := range flat.List(c, &m.Notes, chat.PageEntriesMax) {
		n := &m.Notes[i]
		flat.Uint(c, &n.Seq)
		c.Flags(&n.Erased)
		flat.Uint(c, &n.Edit)
		flat.Uint(c, &n.EditedMS)
		flat.Str(c, &n.Text, chat.TextBytesMax)
		flat.Uint(c, &n.Replies)
		flat.Uint(c, &n.RepliedMS)
		flat.Str8s(c, &n.Repliers, chat.RepliersMax)
		rows.WalkReactions(c, &n.Reactions)
		flat.Str8(c, &n.Own)
	}
	walkPreviews(c, m.Notes)
	walkEditDetails(c, m.Notes)
	walkOwnOthers(c, m.Notes)
	walkControls(c, m.Notes)
	walkCallSummaries(c, m.Notes)
}

// DecodeMessages decodes the output of [AppendMessages].
func DecodeMessages(b []byte) (m Messages, err error) {
	c := flat.Cursor[[]byte]{Rest: b}
	page := c.Str(len(b))
	if m, err = decode(opPage, c.Rest, (*Messages).walkNotes); err == nil {
		m.Page, err = DecodePage(page)
	}
	return m, err
}
