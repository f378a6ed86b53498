package reads

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

const opSource = "forward"

// SourceQuery asks for a message that a user wants to forward. It fails with not_found if the user may not read the
// message or it was deleted.
type SourceQuery struct {
	Conv chat.ConvID
	Seq  chat.Seq
	User chat.UserID
	Peer chat.UserID // the recipient if the copy goes to a direct conversation; otherwise ""
}

// Source is the current state of a message to be forwarded, as the forwarding user sees it.
type Source struct {
	Sender      chat.UserID
	TimeMS      int64
	ContentType string
	Text        string // the text after the latest edit that the user may see
	Structure   string // the message's JSON metadata
	Revision    string // the JSON metadata of the latest visible edit

	Title  string // the conversation's title
	Shared bool   // the original is public, or the recipient can read it too
}

func (q *SourceQuery) walk(c *flat.Codec) {
	flat.Uint(c, &q.Seq)
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.Peer)
}

func (s *Source) walk(c *flat.Codec) {
	flat.Str8(c, &s.Sender)
	flat.Uint(c, &s.TimeMS)
	flat.Str8(c, &s.ContentType)
	flat.Str(c, &s.Text, chat.TextBytesMax)
	flat.Str(c, &s.Structure, chat.TextBytesMax)
	flat.Str(c, &s.Revision, chat.TextBytesMax)
	flat.Str(c, &s.Title, chat.TextBytesMax)
	c.Flags(&s.Shared)
}

// Request encodes the query.
func (q SourceQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QuerySource, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (SourceQuery) Decode(b []byte) (Source, error) { return decode(opSource, b, (*Source).walk) }

// Content returns the message's parsed metadata, with its current mentions, link preview, custom data and buttons.
func (s *Source) Content() chat.Structure {
	message := chat.Entry{Type: chat.Message, Body: chat.Body{Title: s.Structure}}
	edit := chat.Entry{Type: chat.Edit, Body: chat.Body{Title: s.Revision}}
	content, revised := message.Structure(), edit.Structure()
	content.Preview, content.Data = message.Preview(&chat.Note{Preview: revised.Preview}), cmp.Or(revised.Data, content.Data)
	if revised.Mentions != nil {
		content.Mentions = revised.Mentions
	}
	if revised.Buttons != nil {
		content.Buttons = revised.Buttons
	}
	return content
}

func answerSource(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q SourceQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := open(opSource, r, group, conv, q.User, false)
	if err != nil {
		return dst, err
	}
	e, ok, err := in.message(q.Seq)
	if err != nil || !ok || e.Erased() {
		return dst, cmp.Or(err, notFound(opSource))
	}
	s := Source{
		Sender: chat.UserID(e.Sender), ContentType: string(e.ContentType), Text: string(e.Text), Structure: string(e.Title),
		TimeMS: cmp.Or(textOf(&e).OriginalTimeMS(), e.TimeMS), Shared: in.row.Open, Title: in.row.Title,
	}
	note, err := rows.ReadNote(r, &in.prefix, q.Seq)
	if err != nil {
		return dst, err
	}
	edit, withheld, err := in.newestEdit(q.Seq, &note)
	if err != nil || withheld {
		return dst, cmp.Or(err, notFound(opSource))
	}
	if edit.Seq != 0 {
		s.Text, s.Revision, s.ContentType = string(edit.Text), string(edit.Title), cmp.Or(string(edit.ContentType), s.ContentType)
	}
	if !s.Shared && q.Peer != "" {
		peer, _, err := rows.ReadMember(r, &in.prefix, q.Peer)
		if err != nil {
			return dst, err
		}
		s.Shared = q.Peer == q.User || peer.Role != chat.NoRole && in.row.Widen(peer.Access).Sees(q.Seq)
	}
	return flat.Encode(dst, s.walk), nil
}

// message reads the entry seq. ok is false unless it is a message that the reader may see.
func (in *reading) message(seq chat.Seq) (e rows.Stored, ok bool, err error) {
	if seq > in.head.Seq || !in.see.Sees(seq) {
		return e, false, nil
	}
	e, err = rows.ReadEntry(in.r, &in.prefix, seq)
	return e, e.Type == chat.Message, err
}
