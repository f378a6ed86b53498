package backend

import (
	"context"
	"net/http"

	"github.com/chatnode/chatnode/chat"
)

const userGroupsPath = "/v1/admin/user-groups"

// UserGroups returns all user groups without their members.
func (c *Client) UserGroups(ctx context.Context) ([]chat.UserGroup, error) {
	var list struct {
		UserGroups []chat.UserGroup `json:"user_groups"`
	}
	err := c.Do(ctx, Request{Path: userGroupsPath}, &list)
	return list.UserGroups, err
}

// UserGroup returns a user group with its members.
func (c *Client) UserGroup(ctx context.Context, handle string) (g chat.UserGroup, err error) {
	err = c.Do(ctx, Request{Path: Path(userGroupsPath, handle)}, &g)
	return g, err
}

// CreateUserGroup creates a user group. Only the handle is required.
func (c *Client) CreateUserGroup(ctx context.Context, fields chat.UserGroupChange) (g chat.UserGroup, err error) {
	err = c.Do(ctx, Request{Method: http.MethodPost, Path: userGroupsPath, Body: fields, Idempotent: true}, &g)
	return g, err
}

// ChangeUserGroup changes a user group, entirely or not at all, and returns the result.
func (c *Client) ChangeUserGroup(ctx context.Context, handle string, change chat.UserGroupChange) (g chat.UserGroup, err error) {
	err = c.Do(ctx, Request{Method: http.MethodPatch, Path: Path(userGroupsPath, handle), Body: change, Idempotent: true}, &g)
	return g, err
}

// DeleteUserGroup deletes a user group. Earlier mentions of it remain.
func (c *Client) DeleteUserGroup(ctx context.Context, handle string) error {
	return c.Do(ctx, Request{Method: http.MethodDelete, Path: Path(userGroupsPath, handle), Idempotent: true}, nil)
}
