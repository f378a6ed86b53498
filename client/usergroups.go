package client

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
)

const (
	userGroupsWait  = 3 * time.Second  // the longest delay of an encrypted message
	userGroupsPause = 10 * time.Second // after a failure, the old list is used for this long
)

// knownUserGroups is the last list that was read for an encrypted message. It is immutable.
type knownUserGroups struct {
	list    []chat.UserGroup
	retryAt time.Time
}

// UserGroups returns all user groups without their members, or none to a guest. To mention one, put its handle into [Message.Mentions],
// as [MentionedUsers] does.
func (c *Client) UserGroups(ctx context.Context) ([]chat.UserGroup, error) {
	var list struct {
		UserGroups []chat.UserGroup `json:"user_groups"`
	}
	err := c.getUserGroups(ctx, "/v1/user-groups", &list)
	return list.UserGroups, err
}

// UserGroup returns a user group with its enabled members. Guests cannot call it.
func (c *Client) UserGroup(ctx context.Context, handle string) (g chat.UserGroup, err error) {
	err = c.getUserGroups(ctx, "/v1/user-groups/"+url.PathEscape(handle), &g)
	return g, err
}

// UserGroupReach reports which members of a user group are missing from a conversation, and so are not notified. Guests cannot call it.
func (c *Client) UserGroupReach(ctx context.Context, conv chat.ConvID, handle string) (reach chat.UserGroupReach, err error) {
	err = c.getUserGroups(ctx, "/v1/conversations/"+url.PathEscape(string(conv))+"/user-groups/"+url.PathEscape(handle), &reach)
	return reach, err
}

func (c *Client) getUserGroups(ctx context.Context, path string, into any) error {
	return c.getPeople(ctx, "user groups", path, into)
}

// revealedMentions returns the mentions of an encrypted message that the server may see: those of members and of user groups.
func (r *room) revealedMentions(ctx context.Context, mentions []chat.UserID) []chat.UserID {
	members := r.membersAmong(mentions)
	if len(members) == len(mentions) {
		return members
	}
	groups := r.c.latestUserGroups(ctx) // without the list, the other words stay secret
	return slices.DeleteFunc(slices.Clone(mentions), func(u chat.UserID) bool {
		return !slices.Contains(members, u) && !slices.ContainsFunc(groups, func(g chat.UserGroup) bool { return strings.EqualFold(g.Handle, string(u)) })
	})
}

// latestUserGroups returns the current user groups, or the last known ones if they cannot be read.
func (c *Client) latestUserGroups(ctx context.Context) []chat.UserGroup {
	old := cmp.Or(c.groups.Load(), new(knownUserGroups))
	if time.Now().Before(old.retryAt) {
		return old.list
	}
	limited, cancel := context.WithTimeout(ctx, userGroupsWait)
	defer cancel()
	list, err := c.UserGroups(limited)
	if err == nil {
		c.groups.Store(&knownUserGroups{list: list})
		return list
	}
	if ctx.Err() == nil {
		c.groups.Store(&knownUserGroups{old.list, time.Now().Add(userGroupsPause)})
	}
	return old.list
}
