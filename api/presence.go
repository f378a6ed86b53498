package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

// presence returns the online status of the requested users.
func (s *Server) presence(c *call) error {
	q := &c.query
	conv, pauses := q.conv(), q.flag("do_not_disturb")
	var users []chat.UserID
	for u := range strings.SplitSeq(q.Get("users"), ",") {
		if !chat.ValidUserID(u) {
			q.fault("users", "a comma-separated list of user IDs")
		}
		users = append(users, chat.UserID(u))
	}
	q.err = cmp.Or(q.err, require(len(users) <= wire.PresenceUsersMax, fmt.Sprint("too many users in one request; the limit is ", wire.PresenceUsersMax)))
	found, err := timed(c, func(ctx context.Context) ([]wire.Presence, error) {
		seen, err := s.deps.Sharing.Visible(ctx, c.who.User, conv, c.resolver().Cached(ctx, users...).Accounts(users))
		if err != nil {
			return nil, err
		}
		return s.deps.Presence.Look(ctx, c.who.User, seen.Users, queries.Knows(s.deps.Backend), pauses), nil
	})
	return c.reply(&wire.Reply{Type: wire.PresenceType, Conv: conv, Presence: wire.PresenceBody{Users: found}}, err)
}

// typing shows the other members that the caller is typing.
func (s *Server) typing(c *call) error {
	if _, err := c.fetch(&wire.InfoRequest{Header: wire.Header{Conv: c.conv}, Level: wire.Leader}); err != nil {
		return err
	}
	if !s.deps.CPU.Overloaded() {
		s.deps.Typing(c.conv, c.who.User)
	}
	return c.NoContent(http.StatusNoContent)
}

// checkSetting validates the value of a setting that the server interprets. All other settings belong to clients and are
// not validated. The settings "notify" and "findable" are not validated either, because applications written for release
// 0.2.0 may store anything under those names.
func checkSetting(name string, value []byte) error {
	if name != presence.Setting {
		return nil
	}
	var text string
	if err := json.Unmarshal(value, &text); err == nil && text != "" {
		if _, ok := presence.ParseReach(text); ok {
			return nil
		}
	}
	return invalid(`the presence setting must be "everyone", "contacts" or "nobody"`)
}
