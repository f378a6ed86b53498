package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/service/writes"
)

const (
	profilesMax    = 100 // per request
	membersDefault = 60
	membersMax     = chat.ChannelMembersMax // sorting by name reads all members, however short the page is
	foundDefault   = 20
)

// person is a user with their profile.
type person struct {
	User chat.UserID `json:"user"`
	storedProfile
	profileData
	Status   chat.CustomStatus `json:"status,omitzero"`
	Address  string            `json:"address,omitempty"`
	Unknown  bool              `json:"unknown,omitempty"`
	Disabled bool              `json:"disabled,omitempty"`
	Guest    bool              `json:"guest,omitempty"`
	Bot      bool              `json:"bot,omitempty"`
}

func personOf(u chat.UserID, stored []byte) (person, error) {
	p := person{User: u}
	if len(stored) > 0 {
		if err := json.Unmarshal(stored, &p.storedProfile); err != nil {
			return p, chat.E("profile", chat.Internal, "", err)
		}
	}
	p.Name = chat.CleanName(p.Name) // older releases stored names without normalizing them
	if name := chat.WebhookDisplayName(u); name != "" && len(stored) == 0 {
		p.Name, p.About = name, "Incoming webhook"
	}
	return p, nil
}

// personFor adds to a user's card what depends on the viewer or on the time, and therefore cannot be cached.
func (s *Server) personFor(viewer *auth.Principal, u chat.UserID, card account.Card) (person, error) {
	p, err := personOf(u, card.Profile)
	p.Address, p.Disabled, p.Data, p.Status = card.Address, card.Disabled, card.Data, card.Status.At(s.deps.Clock.Now())
	p.Guest, p.Bot = card.Guest, card.Bot || chat.WebhookDisplayName(u) != ""
	if isFree := !card.Known && p.Name == "" && user.ValidName(u); isFree && u != viewer.User && !viewer.Guest {
		p.Unknown = viewer.Admin || s.deps.Accounts.MayTellUnknown(viewer.User, u) // an administrator can list all users anyway
	}
	return p, err
}

// profiles returns the profiles of several users, in the order of the request.
func (s *Server) profiles(c *call) error {
	var users []chat.UserID
	for u := range strings.SplitSeq(c.query.Get("ids"), ",") {
		if users = append(users, chat.UserID(u)); !chat.ValidUserID(u) || len(users) > profilesMax {
			c.query.fault("ids", fmt.Sprintf("a comma-separated list of 1 to %d user IDs", profilesMax))
		}
	}
	var links writes.Links
	cards, err := timed(c, func(ctx context.Context) (map[chat.UserID]account.Card, error) {
		links = c.resolver().Cached(ctx, users...)
		return s.deps.Accounts.Cards(ctx, &c.who, links.Accounts(users))
	})
	if err != nil {
		return err
	}
	list := make([]person, len(users))
	for i, u := range users {
		if list[i], err = s.personFor(&c.who, u, cards[links.Account(u)]); err != nil {
			return err
		}
	}
	return c.ok(map[string]any{"users": list}, nil)
}

func (s *Server) inCommon(c *call) error {
	all, err := timed(c, func(ctx context.Context) ([]reads.Common, error) {
		return s.deps.Accounts.InCommon(ctx, c.who.User, c.account)
	})
	type conversation struct {
		Conv    chat.ConvID `json:"conv"`
		Kind    string      `json:"kind"`
		Title   string      `json:"title,omitempty"`
		Members int         `json:"member_count"`
	}
	list := make([]conversation, len(all))
	for i, one := range all {
		list[i] = conversation{one.Conv, one.Kind.String(), one.Title, one.Members}
	}
	return c.ok(map[string]any{"conversations": list}, err)
}

// nameText reads the q parameter of a user search.
func (q *query) nameText() string {
	text := q.Get("q")
	if !utf8.ValidString(text) || utf8.RuneCountInString(text) > usersearch.TextRunesMax {
		q.fault("q", fmt.Sprintf("valid UTF-8 of at most %d characters", usersearch.TextRunesMax))
	}
	return text
}

func (s *Server) findPeople(c *call) error {
	q := &c.query
	search := account.Search{
		Asker: c.who.User, Guest: c.who.Guest, Text: q.nameText(), Conv: chat.ConvID(q.Get("conv")),
		Limit: cmp.Or(int(q.number("limit", 1, usersearch.FoundMax)), foundDefault),
	}
	if search.Conv != "" && !chat.ValidConvID(search.Conv) {
		q.fault("conv", "a valid conversation ID")
	}
	partial := false
	found, err := timed(c, func(ctx context.Context) (found []usersearch.Person, err error) {
		found, partial, err = s.deps.Accounts.FindPeople(ctx, search)
		return found, err
	})
	type match struct {
		User    chat.UserID `json:"user"`
		Name    string      `json:"name,omitempty"`
		Address string      `json:"address,omitempty"`
		Bot     bool        `json:"bot,omitempty"`
		Shared  bool        `json:"shared,omitempty"`
	}
	list := make([]match, len(found))
	for i, p := range found {
		list[i] = match{p.User, p.Name, p.Address, p.Bot, p.Shared}
	}
	return c.ok(map[string]any{"people": list, "partial": partial}, err)
}

func (s *Server) findMembers(c *call) error {
	q := &c.query
	search := account.MemberSearch{
		Conv: c.conv, Asker: c.reader(), Guest: c.who.Guest, Text: q.nameText(), Page: q.Get("page"),
		Offset: int(q.number("offset", 0, chat.LargeChannelMembersMax)), Limit: cmp.Or(int(q.number("limit", 1, membersMax)), membersDefault),
	}
	page, err := timed(c, func(ctx context.Context) (account.MemberPage, error) { return s.deps.Accounts.FindMembers(ctx, search) })
	type member struct {
		User     chat.UserID `json:"user"`
		Role     string      `json:"role"`
		Name     string      `json:"name,omitempty"`
		Invited  bool        `json:"invited,omitempty"`
		Disabled bool        `json:"disabled,omitempty"`
		Guest    bool        `json:"guest,omitempty"`
		Bot      bool        `json:"bot,omitempty"`
	}
	list := make([]member, 0, len(page.Members))
	for _, m := range page.Members {
		list = append(list, member{m.User, m.Role.String(), m.Name, m.Invited, m.Status == user.StatusRevoked, m.Status == user.StatusGuest, m.Bot})
	}
	body := map[string]any{"members": list, "matches": page.Matches, "member_count": page.Count}
	if page.Next != "" {
		body["next"] = page.Next
	}
	if page.Guests > 0 {
		body["guest_count"] = page.Guests
	}
	if page.GuestsUnknown {
		body["guests_unknown"] = true
	}
	if page.Partial {
		body["partial"] = true
	}
	return c.ok(body, err)
}

func (s *Server) hasPassword(c *call) error {
	set, err := s.deps.Accounts.HasPassword(c.ctx(), c.who.User)
	if err != nil {
		return err
	}
	allowed, err := s.deps.Accounts.MayHavePassword(c.ctx(), c.who.User)
	return c.ok(map[string]bool{"set": set, "allowed": allowed}, err)
}

// firstProfile returns the initial profile for a new user's display name, or nil if the name is empty.
func firstProfile(given string) ([]byte, error) {
	name, err := account.DisplayName(given)
	if err != nil || name == "" {
		return nil, err
	}
	return json.Marshal(profile{Name: name})
}
