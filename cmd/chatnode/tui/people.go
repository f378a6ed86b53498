package tui

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

// people holds the presence and typing state of the other members of the open conversation.
type people struct {
	names  *Names
	states map[chat.UserID]wire.Presence
	typing map[chat.UserID]time.Time // when each typing indicator expires
}

type peopleMsg struct {
	conv chat.ConvID
	client.Presence
}

// watchPeople sends a conversation's presence updates to the event loop until ctx is canceled.
func (m *model) watchPeople(ctx context.Context, conv chat.ConvID) {
	var users []chat.UserID
	if peer := chat.DirectPeer(conv, m.me); peer != "" {
		users = append(users, peer)
	} else if info, err := m.o.Client.Info(ctx, conv); err == nil {
		for _, u := range info.Members {
			if u.User != m.me && len(users) < wire.WatchedMax {
				users = append(users, u.User)
			}
		}
	}
	for p, err := range m.o.Client.WatchPresence(ctx, conv, users...) {
		if err != nil {
			return // presence is optional
		}
		m.tell(peopleMsg{conv, p})
	}
}

// learn applies a presence update.
func (p *people) learn(news client.Presence) {
	if p.states == nil {
		p.states, p.typing = make(map[chat.UserID]wire.Presence), make(map[chat.UserID]time.Time)
	}
	for _, u := range news.Users {
		p.states[u.User] = u
	}
	for _, u := range news.Typing {
		p.typing[u] = time.Now().Add(client.TypingLife)
	}
}

// describe returns the header text that shows who is typing or online.
func (p *people) describe(direct bool, now time.Time) string {
	var writing []string
	for u, until := range p.typing {
		if now.Before(until) {
			writing = append(writing, p.names.Of(u))
		}
	}
	slices.Sort(writing)
	switch {
	case len(writing) == 1:
		return writing[0] + " is typing…"
	case len(writing) > 1:
		return strings.Join(writing, ", ") + " are typing…"
	case !direct:
		if n := p.online(); n > 0 {
			return fmt.Sprintf("%d online", n)
		}
		return ""
	}
	for _, u := range p.states {
		return Seen(u, now)
	}
	return ""
}

func (p *people) online() (n int) {
	for _, u := range p.states {
		if u.State >= wire.StateIdle {
			n++
		}
	}
	return n
}

// Seen describes a user's presence, such as "last seen 15:04". It returns "" if the presence is unknown.
func Seen(u wire.Presence, now time.Time) string {
	at := time.UnixMilli(u.SeenMS)
	switch {
	case u.State == wire.StateUnknown:
		return ""
	case u.State != wire.StateOffline:
		return u.State.String()
	case u.SeenMS == 0:
		return "offline"
	case at.Format(time.DateOnly) == now.Format(time.DateOnly):
		return "last seen " + at.Format("15:04")
	case at.Year() != now.Year():
		return "last seen " + at.Format("2 January 2006")
	}
	return "last seen " + at.Format("2 January 15:04")
}
