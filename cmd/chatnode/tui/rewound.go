package tui

import (
	"cmp"
	"fmt"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/chatnode/chatnode/client"
)

func (m *model) watchRewinds() {
	for {
		select {
		case <-m.ctx.Done():
			return
		case r := <-m.o.Rewinds:
			m.tell(r)
		}
	}
}

// rewound handles a server restore by discarding the cached conversation list or the affected conversation. The user's
// own lost messages become that conversation's draft.
func (m *model) rewound(r *client.RewoundError) tea.Cmd {
	const restored = "the server was restored from a backup"
	if r.Conv == "" {
		m.list.rows, m.notice = nil, cmp.Or(m.notice, restored)
		return nil
	}
	t, isOpen := m.open, m.isOpen(r.Conv)
	if isOpen {
		m.leave()
	}
	var draft []string
	for _, lost := range r.Lost {
		draft = append(draft, pasted.Replace(lost.Text))
	}
	m.drafts[r.Conv] = strings.TrimSpace(strings.Join(append(draft, m.drafts[r.Conv]), "\n"))
	m.notice = fmt.Sprintf("%s: the latest messages in %s were lost", restored, Name(cmp.Or(m.titles[r.Conv], string(r.Conv))))
	if len(r.Lost) > 0 {
		m.notice = "server restored: your lost messages are now a draft in " + Name(cmp.Or(m.titles[r.Conv], string(r.Conv)))
	}
	if !isOpen {
		return nil
	}
	return m.show(t.conv, t.to, t.title)
}
