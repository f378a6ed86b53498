package chat

import (
	"cmp"
	"time"
)

// StreamTimeout is how long a streamed message can go without an update before clients display it as interrupted. The author can still
// continue or finish the message afterwards.
const StreamTimeout = time.Minute

// Content is the current content of a message, after its latest edit.
type Content struct {
	Text        string // the latest text; empty if the message was deleted
	ContentType string // media type of Text; empty means text/plain
	Data        Data   // custom data
	UpdatedMS   int64  // time of the message or of its latest edit, in Unix milliseconds
	Edited      bool   // the author changed the message after finishing it; the updates of a streamed message do not count
	More        bool   // the message is being streamed, and its author has not finished it
	Deleted     bool   // the message was deleted
}

// Content returns the current content of the message e. note is the message's [Note], and may be nil.
func (e *Entry) Content(note *Note) Content {
	if e.Erased() || note != nil && note.Erased {
		return Content{UpdatedMS: e.TimeMS, Deleted: true}
	}
	s := e.Structure()
	c := Content{Text: e.Body.Text, ContentType: e.Body.ContentType, Data: s.Data, UpdatedMS: e.TimeMS, More: s.More}
	if note == nil || note.Edit == 0 {
		return c
	}
	c.Text, c.UpdatedMS, c.Edited, c.More = note.Text, note.EditedMS, !note.Streamed, note.More
	c.ContentType, c.Data = cmp.Or(note.ContentType, c.ContentType), cmp.Or(note.Data, c.Data)
	return c
}

// Interrupted reports whether the message is unfinished and has had no update for [StreamTimeout] at the time `now`.
func (c Content) Interrupted(now time.Time) bool {
	return c.More && now.Sub(time.UnixMilli(c.UpdatedMS)) >= StreamTimeout
}
