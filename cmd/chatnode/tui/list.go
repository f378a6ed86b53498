package tui

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// row is a conversation in the list.
type row struct {
	conv         chat.ConvID
	to           chat.UserID // of somebody who was found, with whom there may be no conversation yet
	version      uint64
	title        string
	unread       uint64
	marked       bool      // as unread, by the user
	at           time.Time // of the newest entry
	pinned       bool
	mutedUntilMS int64
	threads      bool // some have unread answers
	silent       bool // the user has chosen not to hear of what is unread
}

// muted asks the clock, because no row comes when a mute ends.
func (r *row) muted() bool { return r.silent || r.mutedUntilMS > time.Now().UnixMilli() }

// list is the conversations of a user: pinned ones first, then the newest.
type list struct {
	rows   []row
	chosen chat.ConvID
	filter string   // what was typed to find one
	found  foundMsg // people whom it may mean
	top    int      // rows that are scrolled away
}

// put adds rows, or replaces those of the same conversations.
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

// search shows what matches a text. The first match is the choice unless the old one is
// there, and stays it when others come above it.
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

// shown gives the rows that the filter leaves.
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
		fits := l.found.text == l.filter || strings.Contains(strings.ToLower(person.title), want) // until the next answer is there
		if fits && !slices.ContainsFunc(out, func(r row) bool { return r.conv == person.conv }) {
			out = append(out, person)
		}
	}
	return out
}

// choice gives the place of the chosen row among those that are shown, 0 when
// it is none of them.
func (l *list) choice(shown []row) int {
	return max(0, slices.IndexFunc(shown, func(r row) bool { return r.conv == l.chosen }))
}

// move goes by some rows up or down, as far as there are any.
func (l *list) move(by int) {
	shown := l.shown()
	if len(shown) == 0 {
		return
	}
	l.chosen = shown[min(max(l.choice(shown)+by, 0), len(shown)-1)].conv
}

// window gives the rows that fit into a height, with the chosen one among them.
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
