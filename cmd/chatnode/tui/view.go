package tui

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

const (
	listWidth     = 28
	narrow        = 70 // below this width, show either the list or the conversation
	inputLinesMax = 6
)

var (
	plain  = lipgloss.NewStyle()
	chosen = lipgloss.NewStyle().Reverse(true)
)

func (m *model) bodyHeight() int { return max(1, m.height-3-m.input.Height()) }

// View implements [tea.Model].
func (m *model) View() tea.View {
	v := tea.NewView("")
	v.AltScreen, v.MouseMode, v.ReportFocus = true, tea.MouseModeCellMotion, true
	v.WindowTitle = "chatnode"
	if n := m.list.unread(); n > 0 {
		v.WindowTitle = fmt.Sprintf("(%d) chatnode", n)
	}
	if m.width < 10 || m.height < 5 {
		v.SetContent("Window too small")
		return v
	}
	var left, right []string
	at := 0
	switch {
	case m.width >= narrow:
		at = listWidth + 1
		left, right = m.drawList(listWidth), m.drawTalk(m.width-at)
	case m.writing:
		right = m.drawTalk(m.width)
	default:
		left = m.drawList(m.width)
	}
	lines := make([]string, 0, m.height)
	for y := range m.height - 1 {
		switch {
		case at > 0:
			lines = append(lines, left[y]+dim.Render("│")+right[y])
		case right != nil:
			lines = append(lines, right[y])
		default:
			lines = append(lines, left[y])
		}
	}
	v.SetContent(strings.Join(append(lines, m.drawFooter()), "\n"))
	if c := m.input.Cursor(); c != nil && m.writing {
		c.X += at
		c.Y += m.height - 1 - m.input.Height()
		v.Cursor = c
	}
	return v
}

// drawList renders the user's name followed by the conversation list.
func (m *model) drawList(width int) []string {
	lines := []string{fit(bold.Render(" "+m.names.Of(m.me))+m.connection(), width)}
	if !m.writing && m.list.filter != "" {
		lines = append(lines, fit(" Search: "+humanize.Printable(m.list.filter)+"▏", width))
	}
	rows, at := m.list.window(m.height - 1 - len(lines))
	for i, r := range rows {
		lines = append(lines, m.drawRow(r, width, i == at))
	}
	if len(rows) == 0 {
		for _, s := range m.emptyList() {
			lines = append(lines, fit(dim.Render(" "+s), width))
		}
	}
	return fill(lines, m.height-1, width)
}

func (m *model) emptyList() []string {
	if m.list.filter != "" {
		return []string{"Press Enter to message", "  " + humanize.Printable(m.list.filter)}
	}
	return []string{"No conversations yet.", "Type a username to", "start one."}
}

func (m *model) connection() string {
	if !m.o.Client.Connected() {
		return urgent.Render("  offline")
	}
	return ""
}

func (m *model) drawRow(r row, width int, here bool) string {
	count := ""
	switch {
	case r.unread > 999:
		count = "999+"
	case r.unread > 0:
		count = fmt.Sprint(r.unread)
	case r.marked:
		count = "•"
	}
	mark := " "
	if r.pinned {
		mark = "•"
	}
	room := width - lipgloss.Width(count) - 3
	name := fitName(r.title, room)
	switch {
	case here && !m.writing:
		return chosen.Render(mark + name + " " + count + " ")
	case r.muted():
		return dim.Render(mark + name + " " + count + " ")
	case r.unread > 0:
		return mark + bold.Render(name+" "+count) + " "
	case m.isOpen(r.conv):
		return bold.Render("›") + name + " " + count + " "
	}
	return mark + name + " " + count + " "
}

// drawTalk renders the open conversation with its title and the input.
func (m *model) drawTalk(width int) []string {
	height := m.height - 1
	if m.open == nil {
		return fill([]string{"", "", fit("  Select a conversation, or type a name.", width)}, height, width)
	}
	m.input.SetWidth(width - 1)
	there := m.open.people.describe(chat.DirectPeer(m.open.conv, m.me) != "", time.Now())
	lines := []string{fit(bold.Render(" "+Name(m.open.title))+dim.Render("  "+there), width)}
	body := m.open.draw(width - 2)
	room := m.bodyHeight()
	end := max(0, len(body)-m.open.up)
	shown := body[max(0, end-room):end]
	for range room - len(shown) {
		lines = append(lines, strings.Repeat(" ", width))
	}
	for _, s := range shown {
		lines = append(lines, fit(" "+s, width))
	}
	lines = append(lines, dim.Render(strings.Repeat("─", width)))
	for s := range strings.SplitSeq(m.input.View(), "\n") {
		lines = append(lines, fit(s, width))
	}
	return fill(lines, height, width)
}

func (m *model) drawFooter() string {
	help := "Type to search · ↑↓ select · Enter open · Ctrl+C quit"
	if m.writing {
		help = "Enter send · Alt+Enter new line · PgUp older · Ctrl+F search · Esc list · /help"
	}
	if m.o.Progress != nil {
		help = cmp.Or(m.o.Progress(), help)
	}
	switch {
	case m.notice != "":
		return fit(urgent.Render(" "+m.notice), m.width)
	case m.open != nil && m.open.up > 0:
		help = "Page Down: newer messages below · " + help
	}
	return fit(dim.Render(" "+help), m.width)
}

// fit pads or truncates s to exactly width cells.
func fit(s string, width int) string {
	s = truncate(strings.ReplaceAll(s, "\n", " "), width)
	return s + strings.Repeat(" ", max(0, width-lipgloss.Width(s))) // truncating at a wide character leaves one cell to fill
}

// fill pads or truncates a list of lines so that it has exactly `height` elements.
func fill(lines []string, height, width int) []string {
	for len(lines) < height {
		lines = append(lines, strings.Repeat(" ", width))
	}
	return lines[:height]
}
