package tui

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/internal/wake"
)

const (
	namesMax  = 10_000
	namesLife = 5 * time.Minute // clients are not notified of name changes
	namesWait = 3 * time.Second

	nameCells = 32 // limits a display name, so that the identifier after it stays visible
	tailBytes = 8
	foundMax  = 10
)

// Names caches display names. Users choose their names freely, so each name is shown with a unique identifier: the user
// ID or, if the ID is opaque, the email address or the end of the ID. A nil *Names returns plain IDs. Names is safe for
// concurrent use.
type Names struct {
	client *client.Client
	wake   wake.Signal // signals that the field `wanted` is not empty

	mu     sync.Mutex // guards the fields below
	labels map[chat.UserID]string
	tails  map[string]chat.UserID // the first user shown with each shortened ID
	asked  map[chat.UserID]time.Time
	wanted []chat.UserID
}

// NewNames returns an empty cache that fetches names through c.
func NewNames(c *client.Client) *Names {
	n := &Names{client: c, wake: wake.New()}
	n.forget()
	return n
}

func (n *Names) forget() {
	n.labels, n.tails, n.asked, n.wanted = map[chat.UserID]string{}, map[string]chat.UserID{}, map[chat.UserID]time.Time{}, nil
}

// Of returns the cached label for a user, sanitized for the terminal. If the name is missing or stale, the user is
// queued, so that [Names.Read] fetches the name.
func (n *Names) Of(u chat.UserID) string {
	if n != nil {
		n.mu.Lock()
		defer n.mu.Unlock()
		if len(n.asked) >= namesMax {
			n.forget()
		}
		if time.Since(n.asked[u]) > namesLife && chat.ValidUserID(string(u)) {
			n.asked[u], n.wanted = time.Now(), append(n.wanted, u)
			n.wake.Notify()
		}
		if label, ok := n.labels[u]; ok {
			return label
		}
	}
	return humanize.Printable(string(u))
}

// Read fetches the names that [Names.Of] queued, and reports whether it got any. On failure, user IDs continue to be
// shown.
func (n *Names) Read(ctx context.Context) bool {
	if n == nil {
		return false
	}
	n.mu.Lock()
	wanted := n.wanted
	n.wanted = nil
	n.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, namesWait)
	defer cancel()
	profiles, _ := n.client.Profiles(ctx, wanted...)
	for _, p := range profiles {
		n.set(p.User, p.Name, p.Address, p.Bot)
	}
	return len(profiles) > 0
}

// set caches a user's profile and returns the label to display.
func (n *Names) set(u chat.UserID, name, address string, bot bool) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	label := humanize.Printable(string(u))
	if name = UserName(name); name != "" {
		handle := label
		if chat.OpaqueID(u) {
			tail := "…" + string(u[len(u)-tailBytes:])
			if address != "" {
				handle = Name(address)
			} else if first, ok := n.tails[tail]; !ok || first == u {
				n.tails[tail], handle = u, tail
			}
		}
		label = Name(truncate(name, nameCells)) + " (" + handle + ")"
	}
	if bot && chat.WebhookDisplayName(u) == "" { // the name of a webhook already says so
		label += " [bot]"
	}
	n.labels[u], n.asked[u] = label, time.Now()
	return label
}

// Describe is like the package-level [Describe], but shows display names.
func (n *Names) Describe(e *chat.Entry) string {
	named := *e
	named.Sender, named.Body.Changes = chat.UserID(n.Of(e.Sender)), slices.Clone(e.Body.Changes)
	for i, ch := range e.Body.Changes {
		named.Body.Changes[i].User = chat.UserID(n.Of(ch.User))
	}
	return Describe(&named)
}

type (
	namesMsg struct{} // new display names are available
	foundMsg struct {
		text string
		rows []row
	}
)

// watchNames fetches queued display names in the background and triggers a redraw.
func (m *model) watchNames() {
	for {
		select {
		case <-m.ctx.Done():
			return
		case <-m.names.wake:
			if m.names.Read(m.ctx) {
				m.tell(namesMsg{})
			}
		}
	}
}

// titleOf returns the title to display: the other user's name for a direct conversation, with a lock icon if it is
// encrypted.
func (m *model) titleOf(conv chat.ConvID, title string) string {
	if peer := chat.DirectPeer(conv, m.me); peer != "" && peer != m.me {
		title = m.names.Of(peer)
	}
	return marked(conv, title)
}

// rename updates all titles with the current display names.
func (m *model) rename() {
	for i, r := range m.list.rows {
		m.list.rows[i].title = m.titleOf(r.conv, r.title)
	}
	if t := m.open; t != nil {
		t.keepPlace(func() { t.title = m.titleOf(t.conv, t.title) })
	}
}

// findPeople searches for users who match the list's filter.
func (m *model) findPeople() tea.Cmd {
	text := m.list.filter
	if strings.TrimSpace(text) == "" {
		return nil
	}
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(m.ctx, namesWait)
		defer cancel()
		found, _ := m.o.Client.FindPeople(ctx, client.PeopleQuery{Text: text, Limit: foundMax}) // on failure, the user can still type an exact ID
		msg := foundMsg{text: text}
		for _, p := range found.People {
			if p.User != m.me {
				msg.rows = append(msg.rows, row{conv: m.direct(p.User), to: p.User, title: m.names.set(p.User, p.Name, p.Address, p.Bot)})
			}
		}
		return msg
	}
}
