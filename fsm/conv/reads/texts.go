package reads

import (
	"bytes"
	"slices"
	"sort"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/content/searchtext"
)

const opTexts = "search"

// Text is the text of a message. It is valid only during the callback that receives it.
type Text struct {
	Seq    chat.Seq
	TimeMS int64
	Sender []byte
	Text   []byte

	structure []byte // the message's JSON metadata
	revision  []byte // the JSON metadata of the edit that Text comes from, if any
	imported  bool
}

// OriginalTimeMS returns the message's [chat.Structure.OriginalTimeMS].
func (t *Text) OriginalTimeMS() int64 {
	if !t.imported {
		return 0
	}
	return (&Source{Structure: string(t.structure)}).Content().OriginalTimeMS
}

func textOf(e *rows.Stored) *Text {
	return &Text{Seq: e.Seq, TimeMS: e.TimeMS, Sender: e.Sender, Text: e.Text, structure: e.Title, imported: e.Imported()}
}

// Searchable returns the text that full-text search matches: Text, followed by file names and similar details. See [searchtext.Of].
func (t *Text) Searchable() []byte {
	content := t.Details()
	return searchtext.Of(t.Text, content.Attachments, content.Preview, content.Buttons...)
}

// Details returns the message's metadata if it has attachments, a link preview or buttons.
func (t *Text) Details() chat.Structure {
	hasDetails := func(metadata []byte) bool {
		return bytes.Contains(metadata, []byte(`"attachments"`)) || bytes.Contains(metadata, []byte(`"preview"`)) ||
			bytes.Contains(metadata, []byte(`"buttons"`))
	}
	var content chat.Structure
	if hasDetails(t.structure) || hasDetails(t.revision) { // parsing JSON is slow
		content = (&Source{Structure: string(t.structure), Revision: string(t.revision)}).Content()
	}
	return content
}

// Texts is the view of a conversation that full-text search uses. It contains only the messages that one reader may see.
type Texts struct{ in reading }

// OpenTexts opens a conversation for searching by a user. It fails with not_found if the user has never been a member.
func OpenTexts(r fsm.Reader, group uint32, id chat.ConvID, user chat.UserID) (*Texts, error) {
	in, err := open(opTexts, r, group, id, user, false)
	if in.see.Role == chat.NoRole { // a former member has no texts, and must not learn a later title from an `in:` operator
		in.row.Title = ""
	}
	return &Texts{in}, err
}

// Joined reports whether the reader is a current member.
func (t *Texts) Joined() bool { return t.in.joined }

// Card returns the conversation's kind and title, as far as the reader may know them.
func (t *Texts) Card() rows.Card { return rows.Card{Kind: t.in.row.Kind, Title: t.in.row.Title} }

// Head returns the latest entry that the reader may see.
func (t *Texts) Head() (rows.HeadInfo, error) { return t.in.visibleHead() }

// Descend calls fn for each visible message in a range, latest first, until fn returns false. Each message has the
// latest text that the reader may see. Erased messages are skipped, and end-to-end encrypted messages have no text.
func (t *Texts) Descend(in rows.Interval, fn func(m *Text) (more bool, err error)) error {
	for _, see := range slices.Backward(t.in.see.Intervals) {
		lo, hi := max(see.From, in.From), in.To
		if see.To != 0 {
			hi = min(hi, see.To)
		}
		if lo > hi {
			continue
		}
		edits, err := t.in.newestTexts(lo, hi)
		if err != nil {
			return err
		}
		more := true
		err = rows.ScanEntries(t.in.r, &t.in.prefix, lo, hi, true, func(e *rows.Stored) (_ bool, err error) {
			if e.Type != chat.Message || e.Erased() {
				return true, nil
			}
			m := textOf(e)
			if edit, edited := edits[e.Seq]; edited {
				if edit == nil {
					return true, nil
				}
				m.Text, m.revision = edit.Text, edit.revision
			}
			if chat.IsPrivate(t.in.row.ID) {
				m.Text, m.structure, m.revision = nil, nil, nil
			}
			more, err = fn(m)
			return more, err
		})
		if err != nil || !more {
			return err
		}
	}
	return nil
}

// newestTexts returns, for each edited message in a range, the latest text that the reader may see, or nil if the message is withheld.
func (in *reading) newestTexts(lo, hi chat.Seq) (map[chat.Seq]*Text, error) {
	notes, texts := make(map[chat.Seq]rows.Note), make(map[chat.Seq]*Text)
	err := rows.ReadNotes(in.r, &in.prefix, lo, hi, notes)
	for seq, n := range notes {
		edit, withheld, err := in.newestEdit(seq, &n)
		switch {
		case err != nil:
			return nil, err
		case withheld:
			texts[seq] = nil
		case edit.Seq != 0:
			texts[seq] = &Text{Text: slices.Clone(edit.Text), revision: slices.Clone(edit.Title)}
		}
	}
	return texts, err
}

// FirstFrom returns the first entry at or after the given time, or the latest sequence number plus one if there is
// none. It uses binary search, because entry times never decrease.
func (t *Texts) FirstFrom(timeMS int64) (chat.Seq, error) {
	head, err := t.Head()
	if err != nil || head.TimeMS < timeMS {
		return head.Seq + 1, err
	}
	return firstFrom(t.in.r, &t.in.prefix, head.Seq, timeMS)
}

// firstFrom is [Texts.FirstFrom] for the entries up to `last`.
func firstFrom(r fsm.Reader, p *rows.Prefix, last chat.Seq, timeMS int64) (_ chat.Seq, err error) {
	i := sort.Search(int(last), func(i int) bool {
		if err != nil {
			return true
		}
		var e rows.Stored
		e, err = rows.ReadEntry(r, p, chat.Seq(i+1))
		return e.TimeMS >= timeMS
	})
	return chat.Seq(i + 1), err
}

// Place is the key prefix of a conversation's rows within its Raft group. It has a fixed length, unlike the
// conversation ID.
type Place [16]byte

// PlaceOf returns the key prefix of a conversation.
func PlaceOf(id chat.ConvID) Place {
	p := rows.PrefixOf(0, id)
	return Place(p[fsm.GroupBytes+1:])
}

// TimeOf returns the timestamp of an entry.
func TimeOf(r fsm.Reader, group uint32, p Place, seq chat.Seq) (timeMS int64, err error) {
	e, err := rows.ReadEntry(r, rows.PrefixAt(group, p[:]), seq)
	return e.TimeMS, err
}

// ScanHeads calls fn with the key prefix and the latest sequence number of each conversation that has changed after the given
// Raft log index. It starts at the key prefix `from`, and stops when fn returns false.
func ScanHeads(r fsm.Reader, group uint32, from Place, after uint64, fn func(p Place, head chat.Seq) bool) error {
	return rows.ScanHeads(r, group, from[:], func(p []byte, h rows.Head) bool { return h.Index <= after || fn(Place(p), h.Newest.Seq) })
}

// FirstText returns the first message in a range that has not been erased, or 0 if there is none.
func FirstText(r fsm.Reader, group uint32, p Place, in rows.Interval) (first chat.Seq, err error) {
	err = rows.ScanEntries(r, rows.PrefixAt(group, p[:]), in.From, in.To, false, func(e *rows.Stored) (bool, error) {
		if e.Type == chat.Message && !e.Erased() {
			first = e.Seq
		}
		return first == 0, nil
	})
	return first, err
}

// ScanWritten calls fn for every text in a range of a conversation, without access checks. It visits the messages first
// and then their edits. End-to-end encrypted texts are passed as empty.
func ScanWritten(r fsm.Reader, group uint32, p Place, in rows.Interval, fn func(m *Text)) error {
	prefix, notes := rows.PrefixAt(group, p[:]), make(map[chat.Seq]rows.Note)
	if err := rows.ReadNotes(r, prefix, in.From, in.To, notes); err != nil {
		return err
	}
	var row rows.Conv
	if _, err := rows.Get(r, prefix.Numbered(rows.KindConv), &row); err != nil {
		return err
	}
	if chat.IsPrivate(row.ID) {
		give := fn
		fn = func(m *Text) { give(&Text{Seq: m.Seq, TimeMS: m.TimeMS, Sender: m.Sender}) }
	}
	var later []chat.Seq
	structures := make(map[chat.Seq][]byte) // of the edited messages
	err := rows.ScanEntries(r, prefix, in.From, in.To, false, func(e *rows.Stored) (bool, error) {
		if e.Type == chat.Message && !e.Erased() {
			fn(textOf(e))
			if edits := notes[e.Seq].Edits; len(edits) > 0 {
				later, structures[e.Seq] = append(later, edits...), slices.Clone(e.Title)
			}
		}
		return true, nil
	})
	for _, edit := range later {
		e, err := rows.ReadEntry(r, prefix, edit)
		if err != nil {
			return err
		}
		fn(&Text{Seq: e.Target, TimeMS: e.TimeMS, Sender: e.Sender, Text: e.Text, structure: structures[e.Target], revision: e.Title})
	}
	return err
}

// ScanChanged calls fn for each message that an entry in the range has edited or deleted.
func ScanChanged(r fsm.Reader, group uint32, p Place, in rows.Interval, fn func(seq chat.Seq)) error {
	return rows.ScanEntries(r, rows.PrefixAt(group, p[:]), in.From, in.To, false, func(e *rows.Stored) (bool, error) {
		if e.Annotates() && e.Type != chat.React {
			fn(e.Target)
		}
		return true, nil
	})
}
