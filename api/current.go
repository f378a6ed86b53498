package api

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	currentReadsMax     = 8       // concurrent reads of one request
	currentTextBytesMax = 4 << 20 // of the edited texts in one response
)

// currentMessage is a message after its edits, with its metadata parsed. It spares a program the entry's title and notes.
type currentMessage struct {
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

func currentOf(e *chat.Entry, note *chat.Note) currentMessage {
	content, s := e.Content(note), e.Structure()
	m := currentMessage{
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
func (m *currentMessage) takeEdit(edit *chat.Entry, withText bool) {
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

// page responds with a page of history, and on request with the current state of its messages.
func (c *call) page(rep *wire.Reply, err error) error {
	if err != nil || !c.query.flag("current") {
		return c.reply(rep, err)
	}
	for i := range rep.Entries {
		rep.Entries[i].Conv = c.conv
	}
	if rep.From == 0 { // only a view has notes
		return c.withCurrent(wire.AppendBody(nil, rep), rep.Entries, c.readNotes)
	}
	return c.withCurrent(wire.AppendBody(nil, rep), rep.Entries, func(context.Context, []chat.Entry) ([]chat.Note, error) { return rep.Notes, nil })
}

// notesOf returns the notes of messages of one conversation, which are in ascending order.
type notesOf func(context.Context, []chat.Entry) ([]chat.Note, error)

// withCurrent responds with a JSON object, to which it adds the field "messages" for the messages among the entries.
func (c *call) withCurrent(object []byte, entries []chat.Entry, notes notesOf) error {
	messages := slices.DeleteFunc(slices.Clone(entries), func(e chat.Entry) bool { return e.Type != chat.Message })
	list := make([]currentMessage, len(messages))
	ctx, cancel := context.WithTimeout(c.ctx(), c.s.cfg.ReadWait)
	defer cancel()
	err := fillCurrent(ctx, list, messages, notes)
	if err == nil {
		err = c.readEdits(ctx, list)
	}
	if err == nil {
		err = c.markBots(ctx, list)
	}
	if err != nil {
		return ended(ctx, err)
	}
	encoded, err := json.Marshal(list)
	if err != nil {
		return err
	}
	return c.blob(http.StatusOK, slices.Concat(object[:len(object)-1], []byte(`,"messages":`), encoded, []byte("}")))
}

func fillCurrent(ctx context.Context, list []currentMessage, messages []chat.Entry, notes notesOf) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(currentReadsMax)
	for len(messages) > 0 {
		n := 1
		for n < len(messages) && messages[n].Conv == messages[0].Conv {
			n++
		}
		run, into := messages[:n], list[:n]
		messages, list = messages[n:], list[n:]
		group.Go(func() error {
			found, err := notes(ctx, run)
			for i := range run {
				note := new(chat.Note)
				if at := slices.IndexFunc(found, func(n chat.Note) bool { return n.Seq == run[i].Seq }); at >= 0 {
					note = &found[at]
				}
				into[i] = currentOf(&run[i], note)
			}
			return err
		})
	}
	return group.Wait()
}

// readNotes implements [notesOf].
func (c *call) readNotes(ctx context.Context, messages []chat.Entry) (notes []chat.Note, err error) {
	for len(messages) > 0 && c.s.deps.Backend.Level() >= fsm.Level2 { // below that level, messages cannot change
		first := &messages[0]
		q := reads.Query{Conv: first.Conv, User: c.reader(), Mode: reads.After, Seq: first.Seq - 1, Limit: min(len(messages), chat.PageEntriesMax)}
		page, err := router.Ask(ctx, c.s.deps.Backend, reads.MessagesQuery{Query: q})
		if chat.CodeOf(err) == chat.NotFound { // the conversation has been deleted since
			for i := range messages {
				notes = append(notes, chat.Note{Seq: messages[i].Seq, Erased: true})
			}
			return notes, nil
		} else if err != nil {
			return nil, err
		}
		notes = append(notes, page.Notes...)
		for messages = messages[1:]; len(messages) > 0 && messages[0].Seq <= page.To; {
			messages = messages[1:]
		}
	}
	return notes, nil
}

func (c *call) readEdits(ctx context.Context, list []currentMessage) error {
	var textBytes atomic.Int64
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(currentReadsMax)
	for i := range list {
		m := &list[i]
		if m.edit == 0 {
			continue
		}
		q := reads.Query{Conv: m.Conv, User: c.reader(), Mode: reads.After, Seq: m.edit - 1, Limit: 1, Freshness: reads.Freshness{Level: wire.Leader}}
		group.Go(func() error {
			page, err := router.Ask(ctx, c.s.deps.Backend, q)
			if chat.CodeOf(err) == chat.NotFound { // the conversation has just been deleted
				return nil
			}
			if err == nil && len(page.Entries) > 0 && page.Entries[0].Seq == m.edit && !page.Entries[0].Erased() {
				edit := &page.Entries[0]
				m.takeEdit(edit, textBytes.Add(int64(len(edit.Body.Text))) <= currentTextBytesMax)
			}
			return err
		})
	}
	return group.Wait()
}

func (c *call) markBots(ctx context.Context, list []currentMessage) error {
	if len(list) == 0 || c.s.deps.Accounts == nil || c.s.deps.Backend.Level() < fsm.Level8 {
		return nil
	}
	var senders []chat.UserID
	for i := range list {
		senders = append(senders, list[i].Sender)
	}
	slices.Sort(senders)
	standings, err := c.s.deps.Accounts.Standings(ctx, slices.Compact(senders))
	for i := range list {
		list[i].Bot = list[i].Bot || standings[list[i].Sender].Bot
	}
	return err
}
