package queries

import (
	"cmp"
	"context"
	"encoding/json"
	"sync/atomic"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// CurrentReadsMax is the number of concurrent reads with which one request completes its messages.
const CurrentReadsMax = 8

const currentTextBytesMax = 4 << 20 // of the edited texts in one response

// CurrentMessage is a message after its edits, with its metadata parsed. It spares a program the entry's title and notes.
type CurrentMessage struct {
	Conv        chat.ConvID `json:"conv"`
	Seq         chat.Seq    `json:"seq"`
	Sender      chat.UserID `json:"sender"`
	Bot         bool        `json:"bot,omitempty"`
	Imported    bool        `json:"imported,omitempty"`
	TimeMS      int64       `json:"time"`
	Text        string      `json:"text"`
	TextOmitted bool        `json:"text_omitted,omitempty"`
	ContentType string      `json:"content_type,omitempty"`
	Edited      bool        `json:"edited,omitempty"`
	More        bool        `json:"more,omitempty"`
	Deleted     bool        `json:"deleted,omitempty"`

	Target      chat.Seq          `json:"target,omitempty"`
	Thread      chat.Seq          `json:"thread,omitempty"`
	Mentions    []chat.UserID     `json:"mentions,omitempty"`
	Everyone    chat.Everyone     `json:"everyone,omitempty"`
	Attachments json.RawMessage   `json:"attachments,omitempty"`
	Forward     json.RawMessage   `json:"forward,omitempty"`
	Data        chat.Data         `json:"data,omitempty"`
	Buttons     []chat.Button     `json:"buttons,omitempty"`
	Click       string            `json:"click,omitempty"`
	Command     *chat.CommandCall `json:"command,omitempty"`
	Poll        *chat.Poll        `json:"poll,omitempty"`
	Reactions   map[string]uint64 `json:"reactions,omitempty"`
	Replies     uint64            `json:"replies,omitempty"`

	edit chat.Seq // the latest edit, which alone has the current mentions
}

// CurrentOf combines a message with its note. If it has been edited, [ReadEdits] must complete the result.
func CurrentOf(e *chat.Entry, note *chat.Note) CurrentMessage {
	content, s := e.Content(note), e.Structure()
	m := CurrentMessage{
		Conv: e.Conv, Seq: e.Seq, Sender: e.Sender, Bot: e.Device == chat.WebhookDevice, Imported: e.Device == chat.ImportDevice, TimeMS: e.WrittenMS(),
		Deleted: content.Deleted, Target: e.Target, Thread: e.Thread(), Replies: note.Replies,
	}
	if content.Deleted {
		return m
	}
	var stored struct{ Attachments, Forward json.RawMessage }
	_ = json.Unmarshal([]byte(e.Body.Title), &stored) // most messages have no metadata
	m.Text, m.ContentType, m.Data, m.Edited, m.More, m.edit = content.Text, content.ContentType, content.Data, content.Edited, content.More, note.Edit
	m.TextOmitted = m.edit != 0 && m.Text == "" // until takeEdit, which a newer edit can prevent
	m.Mentions, m.Everyone, m.Attachments, m.Forward = s.Mentions, s.Everyone, stored.Attachments, stored.Forward
	m.Buttons, m.Click, m.Command, m.Poll = e.Buttons(note), s.Click, e.Command(), e.Poll(note)
	m.Reactions = make(map[string]uint64, len(note.Reactions))
	for _, r := range note.Reactions {
		m.Reactions[r.Text] = r.Count
	}
	return m
}

// takeEdit completes the message from its latest edit, whose content a full page leaves out of the note.
func (m *CurrentMessage) takeEdit(edit *chat.Entry, withText bool) {
	s := edit.Structure()
	m.Text, m.TextOmitted = "", !withText
	if withText {
		m.Text = edit.Body.Text
	}
	m.ContentType, m.Data = cmp.Or(edit.Body.ContentType, m.ContentType), cmp.Or(s.Data, m.Data)
	if s.Mentions != nil {
		m.Mentions = s.Mentions
	}
	if s.Buttons != nil {
		m.Buttons = s.Buttons
	}
}

// ReadEdits completes the messages that have been edited.
func ReadEdits(ctx context.Context, b Backend, reader chat.UserID, list []CurrentMessage) error {
	var textBytes atomic.Int64
	group, ctx := contain.WithContext(ctx)
	group.SetLimit(CurrentReadsMax)
	for i := range list {
		m := &list[i]
		if m.edit == 0 {
			continue
		}
		q := reads.Query{Conv: m.Conv, User: reader, Mode: reads.After, Seq: m.edit - 1, Limit: 1, Freshness: reads.Freshness{Level: wire.Leader}}
		group.Go(func() error {
			page, err := router.Ask(ctx, b, q)
			if chat.CodeOf(err) == chat.NotFound { // the conversation has just been deleted
				return nil
			}
			if err != nil || len(page.Entries) == 0 {
				return err
			}
			if edit := &page.Entries[0]; edit.Seq == m.edit && !edit.Erased() {
				m.takeEdit(edit, textBytes.Add(int64(len(edit.Body.Text))) <= currentTextBytesMax)
			}
			return nil
		})
	}
	return group.Wait()
}
