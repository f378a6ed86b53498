package tui

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/humanize"
)

const (
	namesMax  = 10_000
	namesLife = 5 * time.Minute // nothing tells a client of a new name
	namesWait = 3 * time.Second

	nameCells = 32 // so that a long name cannot push what tells it apart out of sight
	tailBytes = 8
	foundMax  = 10
)

// Names knows what users are called. Names are chosen freely, so each stands with something that only its user has: the id, or
// for one that tells people nothing the address or the id's end. A nil one knows only ids. Goroutines may share it.
type Names struct {
	client *client.Client
	wake   chan struct{} // some are wanted

	mu     sync.Mutex // guards what follows
	labels map[chat.UserID]string
	tails  map[string]chat.UserID // who was first shown with each
	asked  map[chat.UserID]time.Time
	wanted []chat.UserID
}

// NewNames reads names by a client.
func NewNames(c *client.Client) *Names {
	n := &Names{client: c, wake: make(chan struct{}, 1)}
	n.forget()
	return n
}

func (n *Names) forget() {
	n.labels, n.tails, n.asked, n.wanted = map[chat.UserID]string{}, map[string]chat.UserID{}, map[chat.UserID]time.Time{}, nil
}

// Of returns what is known of a user now, safe to print, and has the name read if that is due.
func (n *Names) Of(u chat.UserID) string {
	if n != nil {
		n.mu.Lock()
		defer n.mu.Unlock()
		if len(n.asked) >= namesMax {
			n.forget()
		}
		if time.Since(n.asked[u]) > namesLife && chat.ValidUserID(string(u)) {
			n.asked[u], n.wanted = time.Now(), append(n.wanted, u)
			select {
			case n.wake <- struct{}{}:
			default:
			}
		}
		if label, ok := n.labels[u]; ok {
			return label
		}
	}
	return humanize.Printable(string(u))
}

// Read reads the names that [Names.Of] was asked for, and reports whether there were any. Without them the ids will do.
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
		n.set(p.User, p.Name, p.Address)
	}
	return len(profiles) > 0
}

// set takes what the service says of a user, and returns the label.
func (n *Names) set(u chat.UserID, name, address string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	label := humanize.Printable(string(u))
	if name = strings.NewReplacer("(", "[", ")", "]").Replace(chat.CleanName(name)); name != "" {
		handle := label
		if chat.OpaqueID(u) {
			tail := "…" + string(u[len(u)-tailBytes:])
			if address != "" {
				handle = Name(address)
			} else if first, ok := n.tails[tail]; !ok || first == u {
				n.tails[tail], handle = u, tail
			}
		}
		label = Name(ansi.Truncate(name, nameCells, "…")) + " (" + handle + ")"
	}
	n.labels[u], n.asked[u] = label, time.Now()
	return label
}

// Describe is [Describe] with names.
func (n *Names) Describe(e *chat.Entry) string {
	named := *e
	named.Sender, named.Body.Changes = chat.UserID(n.Of(e.Sender)), slices.Clone(e.Body.Changes)
	for i, ch := range e.Body.Changes {
		named.Body.Changes[i].User = chat.UserID(n.Of(ch.User))
	}
	return Describe(&named)
}

type (
	namesMsg struct{} // some were read
	foundMsg struct {
		text string
		rows []row
	}
)

// watchNames reads the names that the screen lacks.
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

// titleOf names a direct conversation after the other user, and marks a private one.
func (m *model) titleOf(conv chat.ConvID, title string) string {
	if peer := chat.DirectPeer(conv, m.me); peer != "" && peer != m.me {
		title = m.names.Of(peer)
	}
	return marked(conv, title)
}

// rename shows the names that are known now.
func (m *model) rename() {
	for i, r := range m.list.rows {
		m.list.rows[i].title = m.titleOf(r.conv, r.title)
	}
	if t := m.open; t != nil {
		t.keepPlace(func() { t.title = m.titleOf(t.conv, t.title) })
	}
}

// findPeople looks for those whom the text above the list may mean.
func (m *model) findPeople() tea.Cmd {
	text := m.list.filter
	if strings.TrimSpace(text) == "" {
		return nil
	}
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(m.ctx, namesWait)
		defer cancel()
		found, _ := m.o.Client.FindPeople(ctx, client.PeopleQuery{Text: text, Limit: foundMax}) // an id can still be typed
		msg := foundMsg{text: text}
		for _, p := range found.People {
			if p.User != m.me {
				msg.rows = append(msg.rows, row{conv: m.direct(p.User), to: p.User, title: m.names.set(p.User, p.Name, p.Address)})
			}
		}
		return msg
	}
}
