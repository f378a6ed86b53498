package tui

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"charm.land/bubbles/v2/textarea"
	tea "charm.land/bubbletea/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

// pageEntries is how many entries are read at a time.
const pageEntries = 60

// model is the state of the user interface. Only the Bubble Tea event loop may modify it.
type model struct {
	ctx  context.Context //nolint:containedctx // canceled when the client exits
	o    Options
	me   chat.UserID
	tell func(tea.Msg) // sends a message to the event loop from another goroutine

	names *Names

	width, height int
	list          list
	open          *talk
	close         func()
	titles        map[chat.ConvID]string // includes archived conversations, whose later updates may omit the title
	drafts        map[chat.ConvID]string
	input         textarea.Model
	writing       bool   // the input has focus, not the list
	notice        string // shown in the footer until the next key press
	away          bool   // the terminal window does not have focus
}

func newModel(ctx context.Context, o Options) *model {
	in := textarea.New()
	in.Prompt, in.ShowLineNumbers, in.Placeholder = "› ", false, "Write a message"
	in.CharLimit, in.DynamicHeight, in.MinHeight, in.MaxHeight, in.MaxContentHeight = chat.TextRunesMax, true, 1, inputLinesMax, chat.TextRunesMax
	in.KeyMap.InsertNewline.SetKeys("alt+enter", "shift+enter", "ctrl+j")
	in.SetVirtualCursor(false)
	styles := in.Styles()
	styles.Focused.CursorLine, styles.Focused.Prompt = plain, plain
	styles.Blurred.CursorLine, styles.Blurred.Prompt, styles.Blurred.Text = plain, dim, plain
	in.SetStyles(styles)
	return &model{
		ctx: ctx, o: o, me: o.Client.Welcome().User, input: in, close: func() {}, names: NewNames(o.Client),
		drafts: make(map[chat.ConvID]string), titles: make(map[chat.ConvID]string),
	}
}

// Messages that other goroutines send to the event loop.
type (
	feedMsg  []wire.FeedRow
	entryMsg struct {
		conv  chat.ConvID
		entry chat.Entry
	}
	endedMsg struct {
		conv chat.ConvID
		err  error
	}
	pageMsg struct {
		conv  chat.ConvID
		page  client.Page
		older bool
		err   error
	}
	sentMsg struct {
		conv chat.ConvID
		id   chat.ClientID
		err  error
	}
	answerMsg struct {
		conv chat.ConvID
		text string
		err  error
	}
	tickMsg   struct{}
	failedMsg struct{ err error }
)

// Init implements [tea.Model].
func (m *model) Init() tea.Cmd { return tick() }

// tick schedules a redraw in one second. No event arrives when a typing indicator or mute expires, the date changes or
// the connection drops.
func tick() tea.Cmd { return tea.Tick(time.Second, func(time.Time) tea.Msg { return tickMsg{} }) }

// Update implements [tea.Model].
func (m *model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.width, m.height = msg.Width, msg.Height
	case tea.KeyPressMsg:
		m.notice = ""
		return m, m.key(msg)
	case tea.PasteMsg:
		if m.writing {
			msg.Content = pasted.Replace(msg.Content)
			return m, m.edit(msg)
		}
	case tea.MouseWheelMsg:
		return m, m.wheel(msg)
	case tea.FocusMsg:
		m.away = false
		return m, m.read()
	case tea.BlurMsg:
		m.away = true
	case tickMsg:
		return m, tick()
	case feedMsg:
		m.feed(msg)
	case namesMsg:
		m.rename()
	case foundMsg:
		if msg.text == m.list.filter {
			m.list.found = msg
			m.list.search(msg.text)
		}
	case *client.RewoundError:
		return m, m.rewound(msg)
	case failedMsg:
		m.notice = told(msg.err)
	default:
		return m, m.told(msg)
	}
	return m, nil
}

// told handles event loop messages about the open conversation. It ignores messages about other conversations, unless
// they report a failed send or a failed command.
func (m *model) told(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case pageMsg:
		if m.isOpen(msg.conv) {
			return m.page(msg)
		}
	case entryMsg:
		if m.isOpen(msg.conv) {
			m.open.follow(&msg.entry)
			delete(m.open.people.typing, msg.entry.Sender)
			return m.read()
		}
	case peopleMsg:
		if m.isOpen(msg.conv) {
			m.open.people.learn(msg.Presence)
		}
	case endedMsg:
		if m.isOpen(msg.conv) && msg.err != nil {
			m.open.note(told(msg.err))
		}
	case answerMsg:
		m.showWarnings()
		if m.isOpen(msg.conv) {
			m.open.note(cmp.Or(told(msg.err), msg.text))
		} else if msg.err != nil { // a file transfer can fail after the user has switched conversations
			m.notice = told(msg.err)
		}
	case sentMsg:
		if m.isOpen(msg.conv) {
			return m.sent(msg)
		}
		if msg.err != nil {
			m.notice = "not sent: " + told(msg.err)
		}
	default:
		return m.edit(msg) // an internal message of the text input
	}
	return nil
}

func (m *model) isOpen(conv chat.ConvID) bool { return m.open != nil && m.open.conv == conv }

// show opens a conversation. The argument `to` is the recipient, and is set only for a direct conversation that may not
// exist yet.
func (m *model) show(conv chat.ConvID, to chat.UserID, title string) tea.Cmd {
	if !m.isOpen(conv) {
		m.leave()
		m.open = &talk{conv: conv, to: to, title: m.titleOf(conv, title), loading: true, me: m.me, made: make(map[chat.Seq]*chat.Note), names: m.names}
		m.open.people.names = m.names
		m.input.SetValue(m.drafts[conv])
		m.list.chosen, m.list.filter = conv, ""
	}
	m.writing = true
	return tea.Batch(m.input.Focus(), m.load(0))
}

// leave closes the open conversation and saves any unsent input as its draft.
func (m *model) leave() {
	m.close()
	m.close = func() {}
	if m.open != nil {
		m.drafts[m.open.conv] = m.input.Value()
	}
	m.input.Reset()
	m.open = nil
}

// load fetches the page of entries before the given sequence number, or the latest page if that number is 0.
func (m *model) load(before chat.Seq) tea.Cmd {
	q := client.Query{Conv: m.open.conv, Limit: pageEntries, Messages: true}
	if before > 0 {
		q.Page, q.At = wire.Before, before
	}
	return func() tea.Msg {
		page, err := m.o.Client.History(m.ctx, q)
		if err == nil && before == 0 {
			m.o.Opened(m.ctx, q.Conv)
		}
		return pageMsg{q.Conv, page, before > 0, err}
	}
}

func (m *model) page(msg pageMsg) tea.Cmd {
	t := m.open
	if msg.older {
		if msg.err == nil {
			t.learn(msg.page.Notes)
			t.addOlder(msg.page.Entries, msg.page.More)
		}
		t.loading = false
		return nil
	}
	t.loading = false
	switch {
	case chat.CodeOf(msg.err) == chat.NotFound && t.to != "":
		t.note(fmt.Sprintf("No messages yet. Say hello to %s.", m.names.Of(t.to)))
		return nil
	case msg.err != nil:
		t.note(told(msg.err))
		return nil
	}
	if r, ok := m.list.find(t.conv); ok && r.unread > 0 && len(t.entries) == 0 {
		t.unread = firstUnread(msg.page.Entries, r.unread)
	}
	t.older = msg.page.More
	t.addPage(&msg.page)
	m.follow(t.conv, msg.page.Head+1)
	if chat.IsPrivate(t.conv) && m.o.Notes != nil {
		return tea.Batch(m.read(), func() tea.Msg { return answerMsg{t.conv, m.o.Notes(m.ctx, t.conv), nil} })
	}
	return m.read()
}

// firstUnread returns the sequence number of the nth message from the end of the given entries.
func firstUnread(entries []chat.Entry, n uint64) (seq chat.Seq) {
	for i := len(entries) - 1; i >= 0 && n > 0; i-- {
		if entries[i].Type == chat.Message && !entries[i].Erased() && entries[i].Device != chat.ImportDevice {
			seq = entries[i].Seq
			n--
		}
	}
	return seq
}

// follow subscribes to a conversation and sends its entries to the event loop until another conversation is opened.
func (m *model) follow(conv chat.ConvID, from chat.Seq) {
	m.close()
	sub, err := m.o.Client.Subscribe(conv, from)
	if err != nil {
		m.close = func() {}
		m.open.note(told(err))
		return
	}
	ctx, cancel := context.WithCancel(m.ctx)
	m.close = func() {
		cancel()
		sub.Close()
	}
	go m.watchPeople(ctx, conv)
	go func() {
		for e, err := range sub.All(ctx) {
			if ctx.Err() != nil {
				return
			}
			if err != nil {
				m.tell(endedMsg{conv, err})
				return
			}
			m.tell(entryMsg{conv, e})
		}
	}()
}

// say sends the input as a message, or runs it as a slash command.
func (m *model) say() tea.Cmd {
	t, line := m.open, strings.ReplaceAll(m.input.Value(), tabSign, "\t")
	if strings.TrimSpace(line) == "" {
		return nil
	}
	if strings.HasPrefix(line, "/") && !strings.HasPrefix(line, "//") {
		m.input.Reset()
		if line == "/quit" {
			return tea.Quit
		}
		return func() tea.Msg {
			answer, err := m.o.Command(m.ctx, t.conv, line)
			return answerMsg{t.conv, answer, err}
		}
	}
	line = strings.TrimPrefix(line, "/")
	msg := client.Message{Conv: t.conv, Text: line, ID: client.NewID(), NoWait: true}
	if t.to != "" && !chat.IsPrivate(t.conv) {
		msg.Conv, msg.To = "", t.to
	}
	err := m.o.Client.SendAsync(m.ctx, m.o.Mention(m.ctx, msg), func(_ chat.Ack, err error) { m.tell(sentMsg{t.conv, msg.ID, err}) })
	if err != nil {
		m.notice = told(err) // the text stays in the input
		return nil
	}
	m.showWarnings()
	t.sending = append(t.sending, outgoing{id: msg.ID, text: line})
	t.lines, t.up = nil, 0
	m.input.Reset()
	return nil
}

func (m *model) showWarnings() {
	for len(m.o.Warnings) > 0 {
		text := <-m.o.Warnings
		if m.open != nil {
			m.open.note(text)
		} else {
			m.notice = text
		}
	}
}

func (m *model) sent(msg sentMsg) tea.Cmd {
	t := m.open
	for i := range t.sending {
		if t.sending[i].id == msg.id {
			t.sending[i].err, t.lines = msg.err, nil
		}
	}
	if msg.err == nil && len(t.entries) == 0 {
		return m.load(0) // the first message created the conversation
	}
	return nil
}

// isReading reports whether conv is open, scrolled to the end, and in a focused terminal.
func (m *model) isReading(conv chat.ConvID) bool { return m.isOpen(conv) && m.open.up == 0 && !m.away }

// read sends the user's read position to the server if it has advanced.
func (m *model) read() tea.Cmd {
	if m.open == nil || !m.isReading(m.open.conv) || m.open.last <= m.open.read {
		return nil
	}
	mark := wire.Mark{Conv: m.open.conv, Read: m.open.last}
	// This client shows all thread replies in the main conversation view, so those replies count as read too.
	r, listed := m.list.find(mark.Conv)
	threads := r.threads || slices.ContainsFunc(m.open.entries, func(e chat.Entry) bool { return e.ThreadOnly && e.Seq > m.open.read })
	m.open.read = mark.Read
	if listed && r.unread > 0 {
		r.unread = 0
		m.list.put(r)
	}
	return func() tea.Msg {
		if threads {
			_ = m.o.Client.MarkThread(m.ctx, mark.Conv, 0, mark.Read) // fails for a non-member, who has no read position
		}
		if err := m.o.Client.Mark(m.ctx, mark); err != nil {
			return failedMsg{err}
		}
		return nil
	}
}

func told(err error) string {
	if err == nil {
		return ""
	}
	return humanize.Printable(Advise(err).Error())
}
