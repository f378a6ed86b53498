package tui

import (
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Dates chooses the date headings for consecutive entries. Messages that an import appended after newer entries get headings of their own.
type Dates struct {
	heading string
	lateMS  int64 // the entry time that such messages share; 0 under an ordinary heading
}

// Heading returns the heading to show above the next entry, or "" if the previous one still applies.
func (d *Dates) Heading(e *chat.Entry) string {
	if d.Undated(e) {
		return ""
	}
	previous, writtenMS := d.heading, e.WrittenMS()
	*d = Dates{heading: time.UnixMilli(writtenMS).Format("Monday, 2 January 2006")}
	if writtenMS != e.TimeMS {
		d.heading, d.lateMS = d.heading+" (imported)", e.TimeMS
	}
	if d.heading == previous {
		return ""
	}
	return d.heading
}

// Undated reports whether e was appended with such messages but has no original time, as is the case for a reaction or a deleted message.
func (d *Dates) Undated(e *chat.Entry) bool {
	return e.Device == chat.ImportDevice && e.TimeMS == d.lateMS && (e.Type != chat.Message || e.Erased())
}
