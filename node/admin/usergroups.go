package admin

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/usergroup"
)

// UserGroupsPath is the prefix of the routes that manage user groups.
const UserGroupsPath = "/v1/admin/user-groups"

// userGroupBodyMax has room for the longest lists of the longest user IDs.
const userGroupBodyMax = 3 * chat.UserGroupChangesMax * chat.UserIDBytesMax

func (a *admin) userGroupRoutes() []api.Route {
	route := func(path string, rule authz.Rule, status int, h handler, methods ...string) api.Route {
		timed := func(r *http.Request) (any, error) {
			ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
			defer cancel()
			return h(r.WithContext(ctx))
		}
		serve := a.serveUpTo(userGroupBodyMax, a.guard(rule, asJSON(status, timed)))
		return api.Route{Methods: methods, Path: UserGroupsPath + path, Rule: rule, Handler: serve}
	}
	read, write := authz.Role(auth.RoleRead|auth.RoleApp), authz.Role(auth.RoleApp)
	return []api.Route{
		route("", read, http.StatusOK, a.userGroups, api.ReadMethods()...),
		route("", write, http.StatusCreated, a.changeUserGroup, http.MethodPost),
		route("/:handle", read, http.StatusOK, a.userGroup, api.ReadMethods()...),
		route("/:handle", write, http.StatusOK, a.changeUserGroup, http.MethodPatch),
		route("/:handle", write, http.StatusOK, a.deleteUserGroup, http.MethodDelete),
	}
}

func handleOf(r *http.Request) string {
	return chat.UserGroupHandle(strings.TrimPrefix(r.URL.Path, UserGroupsPath+"/"))
}

func (a *admin) userGroups(r *http.Request) (any, error) {
	all, err := usergroup.List(r.Context(), a.Router, callerOf(r).User)
	return api.UserGroupList{UserGroups: all}, err
}

func (a *admin) userGroup(r *http.Request) (any, error) {
	return usergroup.Get(r.Context(), a.Router, handleOf(r), callerOf(r).User)
}

// changeUserGroup creates a user group for POST, and changes one for PATCH.
func (a *admin) changeUserGroup(r *http.Request) (any, error) {
	var req chat.UserGroupChange
	if err := decodeStrict(r, &req, `{"handle":"support","name":"Support team","add":["ann"]}`); err != nil {
		return nil, err
	}
	checkRemoved, err := a.resolveUserGroupChange(r, &req)
	if err != nil {
		return nil, err
	}
	c := user.ChangeUserGroup{Handle: chat.UserGroupHandle(req.Handle), Create: r.Method == http.MethodPost, Add: req.Add, Remove: req.Remove}
	if !c.Create {
		c.Handle, c.To.Handle = handleOf(r), c.Handle
	}
	if req.Name != nil {
		c.SetsName, c.To.Name = true, chat.CleanName(*req.Name)
	}
	if req.AnyoneCanMention != nil {
		c.SetsAnyoneCanMention, c.To.AnyoneCanMention = true, *req.AnyoneCanMention
	}
	if c.SetsSource = req.SCIMGroup != nil; c.SetsSource && *req.SCIMGroup != "" {
		source, err := a.namedGroup(r.Context(), *req.SCIMGroup)
		if err != nil {
			return nil, err
		}
		c.To.Source = user.GroupSource{Roster: user.RosterName(source.provider), ID: source.ID}
	}
	unknown, err := a.Accounts.ChangeUserGroup(r.Context(), c)
	if err != nil {
		return nil, err
	}
	g, err := usergroup.Get(r.Context(), a.Router, cmp.Or(c.To.Handle, c.Handle), callerOf(r).User)
	g.Unknown = unknown
	return g, cmp.Or(err, checkRemoved(g.Members))
}

func (a *admin) deleteUserGroup(r *http.Request) (any, error) {
	_, err := a.Accounts.ChangeUserGroup(r.Context(), user.ChangeUserGroup{Handle: handleOf(r), Delete: true})
	return struct{}{}, err
}
