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
	"github.com/chatnode/chatnode/internal/humanize"
)

// entriesKept bounds what is in memory of the open conversation; older entries
// are read again.
const entriesKept = 2000

// sameBlock is how soon after another message of its sender one stands below it
// without his name.
const sameBlock = 5 * time.Minute

// talk is the open conversation.
type talk struct {
	conv    chat.ConvID
	to      chat.UserID // who is written to, while a direct conversation has no entry
	title   string
	entries []chat.Entry
	made    map[chat.Seq]*chat.Note // what has become of messages
	last    chat.Seq                // the newest entry, shown or not
	me      chat.UserID
	unread  chat.Seq // the first entry that was unread when it was opened, 0 for none
	read    chat.Seq // up to which the node was told that it was read
	older   bool     // there are entries before the first
	loading bool     // older ones are on their way
	sending []outgoing
	notes   []note
	up      int // lines between the end and the lowest that is shown
	people  people
	names   *Names

	lines []string // as drawn last, nil when something has changed
	width int
}

// outgoing is a message without an answer.
type outgoing struct {
	id   chat.ClientID
	text string
	err  error // why it was refused
}

// note is the answer to a command, below the entry that was the newest then.
type note struct {
	after chat.Seq
	text  string
}

// note adds a line below what is there.
func (t *talk) note(text string) {
	if text != "" {
		t.keepPlace(func() { t.notes = append(t.notes, note{t.last, text}) })
	}
}

// change notes what an entry makes of an earlier message. It reports false when the entry
// stands for itself, too.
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

// follow takes the entry that comes next.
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

// addPage takes the newest page, up to its head.
func (t *talk) addPage(p *client.Page) {
	t.learn(p.Notes)
	t.add(p.Entries...)
	t.last = max(t.last, p.Head)
}

// learn takes notes from a page.
func (t *talk) learn(notes []chat.Note) {
	for i := range notes {
		t.made[notes[i].Seq] = &notes[i]
	}
}

// add appends entries that are new here. Who reads further up keeps his place.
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

// keepPlace changes what stands at the end, while the lines that are shown stay
// where they are unless these are the last.
func (t *talk) keepPlace(change func()) {
	before := len(t.draw(t.width))
	change()
	t.lines = nil
	if t.up > 0 {
		t.up = max(0, t.up+len(t.draw(t.width))-before)
	}
}

// addOlder puts a page before the first entry.
func (t *talk) addOlder(entries []chat.Entry, more bool) {
	t.loading, t.older = false, more
	if len(t.entries) > 0 {
		entries = slices.DeleteFunc(entries, func(e chat.Entry) bool { return e.Seq >= t.entries[0].Seq })
	}
	t.entries = append(slices.Clip(entries), t.entries...)
	t.lines = nil
}

// scroll moves by lines, up for more than 0, and reports whether the beginning of
// what is here comes near.
func (t *talk) scroll(by, height int) (near bool) {
	most := max(0, len(t.draw(t.width))-height)
	t.up = min(max(t.up+by, 0), most)
	return t.older && !t.loading && t.up+height >= most
}

// draw gives the conversation as lines of at most width cells.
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

// drawing collects the lines of a conversation.
type drawing struct {
	talk  *talk
	width int
	lines []string
	last  *chat.Entry // the message above, nil when something else is
	date  string
}

func (d *drawing) entry(e *chat.Entry) {
	d.day(e)
	if e.Type == chat.Created && e.Body.Kind == chat.Direct {
		return // by its first message
	}
	if e.Type != chat.Message {
		d.note(d.talk.names.Describe(e))
		return
	}
	at := time.UnixMilli(e.TimeMS)
	if d.last == nil || d.last.Sender != e.Sender || at.Sub(time.UnixMilli(d.last.TimeMS)) > sameBlock {
		d.lines = append(d.lines, ansi.Truncate(nameStyle(e.Sender).Render(d.talk.names.Of(e.Sender))+" "+dim.Render(at.Format("15:04")), d.width, "…"))
	}
	d.last = e
	if e.Target != 0 {
		d.quote(e.Target)
	}
	if e.ThreadOnly {
		d.body("in the thread only", dim)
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
		text = n.Text + " (edited)"
	}
	if text != "" {
		d.body(text, plain)
	}
	for _, file := range Files(e) {
		d.body(file, plain)
	}
	for _, line := range previewLines(e.Preview(n)) {
		d.body(line, dim)
	}
	d.noted(n)
}

// quote shows what a message answers.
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
	d.body(ansi.Truncate("↳ "+d.talk.names.Of(e.Sender)+": "+text, d.width-2, "…"), dim)
}

// noted shows the reactions to a message, and how many have answered.
func (d *drawing) noted(n *chat.Note) {
	var all []string
	for _, r := range n.Reactions {
		all = append(all, fmt.Sprintf("%s %d", r.Text, r.Count))
	}
	if n.Replies > 0 {
		all = append(all, fmt.Sprintf("%d in the thread #%d", n.Replies, n.Seq))
	}
	if len(all) > 0 {
		d.body(strings.Join(all, "  "), dim)
	}
}

// Day names the local day of an entry.
func Day(e *chat.Entry) string { return time.UnixMilli(e.TimeMS).Format("Monday, 2 January 2006") }

// day begins a new day.
func (d *drawing) day(e *chat.Entry) {
	date := Day(e)
	if date != d.date {
		d.date = date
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

// nameStyle gives each name one of the terminal's own colours, which are legible
// on its background.
func nameStyle(u chat.UserID) lipgloss.Style {
	colours := []int{2, 3, 4, 5, 6}
	sum := 0
	for _, b := range []byte(u) {
		sum = sum*31 + int(b)
	}
	return bold.Foreground(lipgloss.ANSIColor(colours[uint(sum)%uint(len(colours))]))
}
