package admin

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/session"
)

type roleKey struct{}

// allow gives callers with one of the given roles access to a route. Routes that do not use allow require a full administrator.
// Never use allow on a route that grants a sign-in, a role or cluster membership, because a caller with the role could
// then escalate their own privileges.
func allow(role auth.Roles, route api.Route) api.Route {
	next := route.Handler
	route.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), roleKey{}, role)))
	})
	return route
}

// permitted returns an error if the caller does not have the role that the route requires.
func permitted(r *http.Request, p auth.Principal) error {
	need, _ := r.Context().Value(roleKey{}).(auth.Roles)
	var why string
	switch {
	case p.Admin && p.Restricted && need == 0 && r.URL.Path != "/v1/admin/app-token": // the exchange keeps the restrictions
		why = "this operation requires a token without the chatnode_can claim" // it could create an unrestricted administrator
	case p.Admin || p.Has(need):
		if r.Method == http.MethodGet || r.Method == http.MethodHead {
			return session.Authorize(&p, auth.Read, nil)
		}
		return session.Authorize(&p, auth.Manage, nil)
	case p.Roles == 0 && need == auth.RoleApp:
		why = "this operation requires the application role: create a token with chatnode token USER --role app"
	case p.Roles == 0:
		why = "the token has no admin scope: create an admin token with chatnode token --admin"
	case need == 0:
		why = fmt.Sprintf("this operation requires full administrator rights, but the token has only %s", p.Roles.Scope())
	default:
		why = fmt.Sprintf("this operation requires the role %s, but the token has only %s", strings.ReplaceAll(need.Scope(), " ", " or "), p.Roles.Scope())
	}
	return chat.E("control", chat.Forbidden, why, nil)
}
