package api

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/usergroup"
)

// UserGroupList is the response of the routes that list user groups.
type UserGroupList struct {
	UserGroups []chat.UserGroup `json:"user_groups"`
}

func (s *Server) userGroups(c *call) error {
	if c.who.Provisional { // clients would cache the empty list
		return authz.ErrProvisional
	}
	if c.who.Guest {
		return c.ok(UserGroupList{[]chat.UserGroup{}}, nil)
	}
	all, err := timed(c, func(ctx context.Context) ([]chat.UserGroup, error) {
		return usergroup.List(ctx, s.deps.Backend, c.who.User)
	})
	all = slices.DeleteFunc(all, func(g chat.UserGroup) bool { return g.SCIMGroup != nil && g.SCIMGroup.Deleted })
	for i := range all {
		all[i].SCIMGroup = nil
	}
	s.deps.Sender.UserGroups().DiscountDisabled(c.ctx(), all)
	return c.ok(UserGroupList{all}, err)
}

func (s *Server) userGroup(c *call) error {
	return c.ok(timed(c, func(ctx context.Context) (chat.UserGroup, error) {
		g, err := usergroup.Get(ctx, s.deps.Backend, c.name, c.who.User)
		if err != nil {
			return g, err
		}
		g.SCIMGroup = nil
		listed := len(g.Members)
		g.Members, err = usergroup.Enabled(ctx, s.deps.Backend, g.Members)
		g.MemberCount -= listed - len(g.Members)
		return g, err
	}))
}

func (s *Server) userGroupReach(c *call) error {
	return c.ok(timed(c, func(ctx context.Context) (chat.UserGroupReach, error) {
		return usergroup.Reach(ctx, s.deps.Backend, c.name, c.conv, c.who.User, queries.ReaderOf(&c.who))
	}))
}
