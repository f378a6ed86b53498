package tui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"github.com/charmbracelet/x/ansi"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// entriesKept limits how many entries of the open conversation stay in memory. Older entries are fetched again when
// needed.
const entriesKept = 2000

// sameBlock is the maximum time between two consecutive messages from one sender for them to be shown under a single
// name heading.
const sameBlock = 5 * time.Minute

// talk holds the state of the conversation that is currently shown on the screen.
type talk struct {
	conv    chat.ConvID
	to      chat.UserID // the recipient, if the direct conversation may not exist yet
	title   string
	entries []chat.Entry
	made    map[chat.Seq]*chat.Note // edits, reactions and reply counts, by message
	last    chat.Seq                // the newest entry, shown or not
	me      chat.UserID
	unread  chat.Seq // the first unread entry at the time the conversation was opened; 0 if there was none
	read    chat.Seq // read position last sent to the server
	older   bool     // the server has entries older than those in memory
	loading bool     // a history request is in progress
	sending []outgoing
	notes   []note
	up      int // how many lines the view is scrolled up from the end
	people  people
	names   *Names

	lines []string // cached rendering; nil if it is stale
	width int
}

// outgoing is a sent message that has not yet appeared in the conversation.
type outgoing struct {
	id   chat.ClientID
	text string
	err  error // set if the send failed
}

// note is the output of a slash command. It is shown after the entry that was the latest when the command finished.
type note struct {
	after chat.Seq
	text  string
}

// note appends text after the latest entry.
func (t *talk) note(text string) {
	if text != "" {
		t.keepPlace(func() { t.notes = append(t.notes, note{t.last, text}) })
	}
}

// change applies an edit, reaction or deletion to the message that it targets. It returns false if e must be displayed
// as an entry of its own.
func (t *talk) change(e *chat.Entry) bool {
	if IsSilent(e) || IsUnreadable(e) && (e.Type == chat.Edit || e.Type == chat.React) {
		return true
	}
	if e.Type != chat.Redact && e.Type != chat.React && (e.Type != chat.Edit || e.Target == 1) {
		return false
	}
	note := t.madeOf(e.Target)
	if answer := t.find(e.Target); e.Type == chat.Redact && answer != nil && answer.Thread() != 0 && !note.Erased {
		root := t.madeOf(answer.Thread())
		root.Replies -= min(root.Replies, 1)
	}
	note.Apply(e, t.me)
	return true
}

// follow adds an entry from the live subscription.
func (t *talk) follow(e *chat.Entry) {
	if thread := e.Thread(); thread != 0 && e.Seq > t.last {
		t.madeOf(thread).Apply(e, t.me)
	}
	t.add(*e)
}

// find returns an entry if it is in memory.
func (t *talk) find(seq chat.Seq) *chat.Entry {
	i, ok := slices.BinarySearchFunc(t.entries, seq, func(e chat.Entry, seq chat.Seq) int { return cmp.Compare(e.Seq, seq) })
	if !ok {
		return nil
	}
	return &t.entries[i]
}

func (t *talk) madeOf(seq chat.Seq) *chat.Note {
	if t.made[seq] == nil {
		t.made[seq] = &chat.Note{Seq: seq}
	}
	return t.made[seq]
}

// addPage adds the latest page of history.
func (t *talk) addPage(p *client.Page) {
	t.learn(p.Notes)
	t.add(p.Entries...)
	t.last = max(t.last, p.Head)
}

// learn stores the summaries of each message's edits, replies and reactions that a history page contains.
func (t *talk) learn(notes []chat.Note) {
	for i := range notes {
		t.made[notes[i].Seq] = &notes[i]
	}
}

// add appends the entries that are not yet known, preserving the scroll position.
func (t *talk) add(entries ...chat.Entry) {
	t.keepPlace(func() {
		for _, e := range entries {
			if e.Seq <= t.last {
				continue
			}
			t.last = e.Seq
			if t.change(&e) {
				continue
			}
			t.entries = append(t.entries, e)
			t.sending = slices.DeleteFunc(t.sending, func(o outgoing) bool { return o.id == e.ClientID })
		}
	})
	if over := len(t.entries) - entriesKept; over > 0 && t.up == 0 {
		t.entries = slices.Clone(t.entries[over:])
		t.older, t.lines = true, nil
	}
}

// keepPlace calls the function `change`, which may add or remove lines at the end of the conversation. If the user has
// scrolled up, keepPlace adjusts the scroll offset so that the same lines stay visible.
func (t *talk) keepPlace(change func()) {
	before := len(t.draw(t.width))
	change()
	t.lines = nil
	if t.up > 0 {
		t.up = max(0, t.up+len(t.draw(t.width))-before)
	}
}

// addOlder prepends a page of older entries.
func (t *talk) addOlder(entries []chat.Entry, more bool) {
	t.loading, t.older = false, more
	if len(t.entries) > 0 {
		entries = slices.DeleteFunc(entries, func(e chat.Entry) bool { return e.Seq >= t.entries[0].Seq })
	}
	t.entries = append(slices.Clip(entries), t.entries...)
	t.lines = nil
}

// scroll scrolls up by the given number of lines, or down if the number is negative. It reports whether older entries
// should be fetched.
func (t *talk) scroll(by, height int) (near bool) {
	most := max(0, len(t.draw(t.width))-height)
	t.up = min(max(t.up+by, 0), most)
	return t.older && !t.loading && t.up+height >= most
}

// draw renders the conversation as lines of at most width cells.
func (t *talk) draw(width int) []string {
	if t.lines != nil && t.width == width {
		return t.lines
	}
	t.width = width
	d := drawing{width: max(width, 8), talk: t}
	if t.older {
		d.rule("older messages: Page Up")
	}
	notes := t.notes
	for i := range t.entries {
		e := &t.entries[i]
		for len(notes) > 0 && notes[0].after < e.Seq {
			d.note(notes[0].text)
			notes = notes[1:]
		}
		if e.Seq == t.unread {
			d.day(e)
			d.rule("new")
		}
		d.entry(e)
	}
	for _, n := range notes {
		d.note(n.text)
	}
	for _, o := range t.sending {
		d.outgoing(&o)
	}
	t.lines = d.lines
	if t.lines == nil {
		t.lines = []string{}
	}
	return t.lines
}

var (
	dim    = lipgloss.NewStyle().Faint(true)
	bold   = lipgloss.NewStyle().Bold(true)
	urgent = lipgloss.NewStyle().Foreground(lipgloss.Red)
)

// drawing collects the screen lines of a conversation while the conversation is being rendered.
type drawing struct {
	talk  *talk
	width int
	lines []string
	last  *chat.Entry // the previous message; nil if another kind of line came after it
	dates Dates
}

func (d *drawing) entry(e *chat.Entry) {
	d.day(e)
	if e.Type == chat.Created && e.Body.Kind == chat.Direct {
		return // a direct conversation is created implicitly, so this entry is not shown
	}
	if e.Type != chat.Message {
		d.note(d.talk.names.Describe(e))
		return
	}
	at := time.UnixMilli(e.WrittenMS())
	clock := at.Format("15:04")
	if d.dates.Undated(e) {
		clock = ""
	}
	if d.last == nil || d.last.Sender != e.Sender || at.Sub(time.UnixMilli(d.last.WrittenMS())).Abs() > sameBlock {
		d.lines = append(d.lines, truncate(nameStyle(e.Sender).Render(d.talk.names.Of(e.Sender))+" "+dim.Render(clock), d.width))
	}
	d.last = e
	if e.Target != 0 {
		d.quote(e.Target)
	}
	if e.ThreadOnly {
		d.body("replied in thread", dim)
	}
	n := cmp.Or(d.talk.made[e.Seq], &chat.Note{})
	if e.Erased() || n.Erased {
		d.body("message deleted", dim)
		return
	}
	if IsUnreadable(e) {
		d.body(unreadable, dim)
		return
	}
	if from := origin(e, d.talk.names); from != "" {
		d.body(from, dim)
	}
	text := e.Body.Text
	if n.Edit != 0 && n.Text != "" {
		text = n.Text
	}
	switch content := e.Content(n); {
	case content.More:
		text += " (unfinished)"
	case content.Edited && n.Text != "":
		text += " (edited)"
	}
	if text != "" {
		d.body(text, plain)
	}
	for _, line := range slices.Concat(Files(e), Controls(e, n)) {
		d.body(line, plain)
	}
	for _, line := range previewLines(e.Preview(n)) {
		d.body(line, dim)
	}
	d.noted(n)
}

// quote renders the first line of the message that is being replied to.
func (d *drawing) quote(seq chat.Seq) {
	e := d.talk.find(seq)
	if e == nil {
		d.body(fmt.Sprintf("↳ #%d", seq), dim)
		return
	}
	text := e.Body.Text
	if n := d.talk.made[seq]; n != nil && (n.Text != "" || n.Erased) {
		text = n.Text
	}
	text, _, _ = strings.Cut(text, "\n")
	d.body(truncate("↳ "+d.talk.names.Of(e.Sender)+": "+humanize.Printable(text), d.width-2), dim)
}

// noted renders a message's reactions and reply count.
func (d *drawing) noted(n *chat.Note) {
	var all []string
	for _, r := range n.Reactions {
		all = append(all, fmt.Sprintf("%s %d", r.Text, r.Count))
	}
	switch {
	case n.Replies == 1:
		all = append(all, fmt.Sprintf("1 reply (/thread #%d)", n.Seq))
	case n.Replies > 1:
		all = append(all, fmt.Sprintf("%d replies (/thread #%d)", n.Replies, n.Seq))
	}
	if len(all) > 0 {
		d.body(strings.Join(all, "  "), dim)
	}
}

// day adds a date separator if e is the first entry of its day.
func (d *drawing) day(e *chat.Entry) {
	if date := d.dates.Heading(e); date != "" {
		d.rule(date)
	}
}

func (d *drawing) body(s string, style lipgloss.Style) {
	s = strings.ReplaceAll(humanize.Printable(strings.TrimRight(s, "\n")), "\t", "    ")
	for line := range strings.SplitSeq(ansi.Hardwrap(ansi.Wordwrap(s, d.width-2, ""), d.width-2, true), "\n") {
		d.lines = append(d.lines, "  "+style.Render(line))
	}
}

func (d *drawing) note(s string) {
	d.body(s, dim)
	d.last = nil
}

func (d *drawing) rule(s string) {
	side := strings.Repeat("─", max(1, (d.width-lipgloss.Width(s)-2)/2))
	d.lines = append(d.lines, dim.Render(ansi.Truncate(side+" "+s+" "+side, d.width, "")))
	d.last = nil
}

func (d *drawing) outgoing(o *outgoing) {
	if o.err == nil {
		d.body(o.text, dim)
		return
	}
	d.body(o.text, plain)
	d.body(fmt.Sprintf("not sent: %v", Advise(o.err)), urgent)
}

// nameStyle returns a stable color for a user. It uses the terminal's own palette, so that names are legible on any
// background.
func nameStyle(u chat.UserID) lipgloss.Style {
	colours := []int{2, 3, 4, 5, 6}
	sum := 0
	for _, b := range []byte(u) {
		sum = sum*31 + int(b)
	}
	return bold.Foreground(lipgloss.ANSIColor(colours[uint(sum)%uint(len(colours))]))
}
