package tui

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// row is one conversation in the terminal client's conversation list.
type row struct {
	conv         chat.ConvID
	to           chat.UserID // set for a user search result, whose direct conversation may not exist yet
	version      uint64
	title        string
	unread       uint64
	marked       bool      // manually marked as unread
	at           time.Time // time of the latest entry
	pinned       bool
	mutedUntilMS int64
	threads      bool // a followed thread has unread replies
	silent       bool // the user's notification setting excludes the unread messages
}

// muted reports whether the row is muted now. It checks the clock, because the server sends no update when a mute
// expires.
func (r *row) muted() bool { return r.silent || r.mutedUntilMS > time.Now().UnixMilli() }

// list is the user's conversation list, sorted with pinned conversations first and then by latest activity.
type list struct {
	rows   []row
	chosen chat.ConvID
	filter string   // search text that the user typed
	found  foundMsg // users who match the filter
	top    int      // index of the first visible row
}

// put adds rows to the list. A new row replaces any existing row for the same conversation.
func (l *list) put(rows ...row) {
	for _, r := range rows {
		if i := slices.IndexFunc(l.rows, func(old row) bool { return old.conv == r.conv }); i >= 0 {
			l.rows[i] = r
		} else {
			l.rows = append(l.rows, r)
		}
	}
	slices.SortStableFunc(l.rows, func(a, b row) int {
		if a.pinned != b.pinned {
			if a.pinned {
				return -1
			}
			return 1
		}
		return cmp.Or(b.at.Compare(a.at), strings.Compare(string(a.conv), string(b.conv)))
	})
	l.search(l.filter)
}

// search sets the filter. It keeps the selected row if that still matches, and otherwise selects the first match.
func (l *list) search(text string) {
	l.filter = text
	if shown := l.shown(); len(shown) > 0 {
		l.chosen = shown[l.choice(shown)].conv
	}
}

func (l *list) remove(conv chat.ConvID) {
	l.rows = slices.DeleteFunc(l.rows, func(r row) bool { return r.conv == conv })
}

func (l *list) find(conv chat.ConvID) (row, bool) {
	i := slices.IndexFunc(l.rows, func(r row) bool { return r.conv == conv })
	if i < 0 {
		return row{}, false
	}
	return l.rows[i], true
}

// shown returns the conversations and users that match the filter.
func (l *list) shown() []row {
	if l.filter == "" {
		return l.rows
	}
	want := strings.ToLower(l.filter)
	var out []row
	for _, r := range l.rows {
		if strings.Contains(strings.ToLower(r.title), want) || strings.Contains(strings.ToLower(string(r.conv)), want) {
			out = append(out, r)
		}
	}
	for _, person := range l.found.rows {
		fits := l.found.text == l.filter || strings.Contains(strings.ToLower(person.title), want) // filter old results locally until new ones arrive
		if fits && !slices.ContainsFunc(out, func(r row) bool { return r.conv == person.conv }) {
			out = append(out, person)
		}
	}
	return out
}

// choice returns the index of the selected row in the slice `shown`, or 0 if the slice does not contain that row.
func (l *list) choice(shown []row) int {
	return max(0, slices.IndexFunc(shown, func(r row) bool { return r.conv == l.chosen }))
}

// move moves the selection up or down, stopping at the ends of the list.
func (l *list) move(by int) {
	shown := l.shown()
	if len(shown) == 0 {
		return
	}
	l.chosen = shown[min(max(l.choice(shown)+by, 0), len(shown)-1)].conv
}

// window returns the rows to display, which include the selected row and number at most `height`. It also returns the
// index of the selected row among them.
func (l *list) window(height int) (rows []row, chosen int) {
	shown := l.shown()
	if height <= 0 || len(shown) == 0 {
		return nil, 0
	}
	at := l.choice(shown)
	l.top = min(max(l.top, at-height+1, 0), at, max(len(shown)-height, 0))
	return shown[l.top:min(l.top+height, len(shown))], at - l.top
}

func (l *list) unread() (n uint64) {
	for _, r := range l.rows {
		if !r.muted() {
			n += r.unread
		}
	}
	return n
}
