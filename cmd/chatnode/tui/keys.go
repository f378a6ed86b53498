package tui

import (
	"strings"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"

	"github.com/chatnode/chatnode/chat"
)

const wheelLines = 3

// key handles a key press, passing it to the input or the conversation list unless it is a global shortcut.
func (m *model) key(k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "ctrl+c", "ctrl+d":
		return tea.Quit
	case "pgup":
		return m.scroll(m.bodyHeight() - 1)
	case "pgdown":
		return m.scroll(1 - m.bodyHeight())
	case "ctrl+f":
		return m.search()
	case "alt+up", "alt+down":
		return m.neighbour(map[string]int{"alt+up": -1, "alt+down": 1}[k.String()])
	}
	if m.writing {
		return m.writingKey(k)
	}
	return m.listKey(k)
}

func (m *model) writingKey(k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "enter":
		return m.say()
	case "esc", "tab":
		m.writing = false
		m.input.Blur()
		return nil
	}
	return m.edit(k)
}

// search puts "/search " in the input and focuses it.
func (m *model) search() tea.Cmd {
	if m.open == nil {
		return nil
	}
	m.writing = true
	m.input.SetValue("/search ")
	return m.input.Focus()
}

func (m *model) edit(msg tea.Msg) (cmd tea.Cmd) {
	before := m.input.Value()
	m.input, cmd = m.input.Update(msg)
	if now := m.input.Value(); m.open != nil && now != before && strings.TrimSpace(now) != "" && !strings.HasPrefix(now, "/") {
		m.o.Client.Typing(m.open.conv)
	}
	return cmd
}

func (m *model) listKey(k tea.KeyPressMsg) tea.Cmd {
	switch k.String() {
	case "up":
		m.list.move(-1)
	case "down":
		m.list.move(1)
	case "enter", "right":
		return m.choose()
	case "tab":
		if m.open != nil {
			m.writing = true
			return m.input.Focus()
		}
	case "esc":
		m.list.search("")
	case "backspace":
		m.list.search(dropLast(m.list.filter))
		return m.findPeople()
	default:
		if k.Text != "" && utf8.RuneCountInString(m.list.filter+k.Text) <= chat.UserIDBytesMax {
			m.list.search(m.list.filter + k.Text)
			return m.findPeople()
		}
	}
	return nil
}

// choose opens the selected conversation. If nothing matches the filter text, choose treats that text as a user ID and
// opens a direct conversation with that user.
func (m *model) choose() tea.Cmd {
	if shown := m.list.shown(); len(shown) > 0 {
		r := shown[m.list.choice(shown)]
		return m.show(r.conv, r.to, r.title)
	}
	name := m.list.filter
	switch {
	case name == "":
		m.notice = "Type a username to start a conversation"
	case name == string(m.me):
		return m.show(m.direct(m.me), m.me, savedTitle)
	case !chat.ValidUserID(name):
		m.notice = "No conversation or user has that name"
	default:
		to := chat.UserID(name)
		return m.show(m.direct(to), to, name)
	}
	return nil
}

func (m *model) neighbour(by int) tea.Cmd {
	m.list.move(by)
	if len(m.list.shown()) == 0 {
		return nil
	}
	return m.choose()
}

func (m *model) scroll(by int) tea.Cmd {
	if m.open == nil {
		return nil
	}
	if m.open.scroll(by, m.bodyHeight()) && len(m.open.entries) > 0 {
		m.open.loading = true
		return m.load(m.open.entries[0].Seq)
	}
	return m.read()
}

func (m *model) wheel(w tea.MouseWheelMsg) tea.Cmd {
	switch w.Button {
	case tea.MouseWheelUp:
		return m.scroll(wheelLines)
	case tea.MouseWheelDown:
		return m.scroll(-wheelLines)
	}
	return nil
}
