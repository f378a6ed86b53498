// Package authz describes the callers that a route or a frame accepts, and checks credentials against those rules. It lists the rule of
// every frame. A route names its rule where it is declared, in api/routes.go or node/admin/routes.go.
//
// The HTTP API, the WebSocket API and the admin API all ask this package before they run a handler. A route without a rule is rejected, and
// keeps the server from starting. What a caller may do inside a conversation depends on their role there, and is decided by the state
// machine (fsm/conv/rows/allowed.go).
package authz

import (
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
)

// Rule describes the callers that a route or a frame accepts. The zero value accepts none.
type Rule struct {
	callers
	Guests GuestAccess
}

// callers describes the credentials that a [Rule] accepts.
type callers struct {
	kind  kind
	roles auth.Roles  // for operators: the roles that are accepted in addition to a full administrator
	needs auth.Scopes // the permission that an API key or a restricted token must have
	also  auth.Scopes // a second permission, for a request that sets up later reading or sending

	unrestricted bool // a restricted token is rejected, because it could use the request to escape its restrictions
	notAdmin     bool // a full administrator needs the role too
	orDirect     bool // the permission `direct` of a restricted token can replace `needs`; [CheckRequest] decides whether it does
}

type kind uint8

const (
	nobody    kind = iota
	everybody      // no bearer token is required; the handler checks any password, signature or secret in the request
	users          // every valid token, including those of operators and of the application
	operators
)

// GuestAccess is what a guest can reach through a route or a frame.
type GuestAccess uint8

// The kinds of access. Package guest enforces [Reads] and [Writes].
const (
	Denied   GuestAccess = iota
	Allowed              // the request reveals nothing about other conversations or people
	Filtered             // the handler omits the conversations and people that the guest may not see
	Reads                // the guest must be a member of the conversation, if the request names one; otherwise like Filtered
	Writes               // like Reads, but the state machine decides about a former member, whose request may be a retry
)

// Classified reports whether the rule names any callers.
func (r Rule) Classified() bool { return r.kind != nobody }

// Public reports whether the route needs no bearer token.
func (r Rule) Public() bool { return r.kind == everybody }

// Check returns an error if the rule does not accept the caller.
func (r Rule) Check(who *auth.Principal) error {
	switch {
	case r.kind == nobody:
		return forbidden("this request is not available")
	case r.kind == operators && !who.Has(r.roles) && (!who.Admin || r.notAdmin):
		return forbidden(r.missingRole(who))
	case who.Guest && r.Guests == Denied:
		return guestError(who, "do this")
	case r.unrestricted && who.Restricted:
		return forbidden("a restricted token cannot make this request: use a token without the chatnode_can claim")
	case r.orDirect && who.Restricted && who.Allows(auth.Direct):
		return nil
	case !who.Allows(r.needs):
		return missingScope(who, r.needs)
	}
	return require(who, r.also)
}

// Admit is like [Rule.Check], and also counts a write against the user's rate limits. The application writes on behalf of all its users, so
// they do not apply to it.
func (r Rule) Admit(who *auth.Principal, writes, guestWrites *ratelimit.Rate) error {
	if err := r.Check(who); err != nil || r.needs&^auth.Read == 0 || who.IsApp() {
		return err
	}
	if who.Guest && !who.Provisional {
		if err := takeWrite(who.User, guestWrites, "limits.guest_writes"); err != nil {
			return err
		}
	}
	return takeWrite(who.User, writes, "limits.writes")
}

func takeWrite(u chat.UserID, limit *ratelimit.Rate, setting string) error {
	if wait := limit.Take(string(u)); wait > 0 {
		return &chat.Error{Code: chat.RateLimited, Msg: "too many writes by this user; the rate limit (" + setting + ") is " + limit.String(), RetryAfter: wait}
	}
	return nil
}

func (c callers) missingRole(who *auth.Principal) string {
	switch {
	case c.notAdmin, who.Roles == 0 && c.roles == auth.RoleApp:
		return "this operation requires the application role (admin:app): create a token with chatnode token USER --role app"
	case who.Roles == 0:
		return "the token has no admin scope: create an admin token with chatnode token --admin"
	case c.roles == 0:
		return "this operation requires full administrator rights, but the token has only " + who.Roles.Scope()
	}
	return fmt.Sprintf("this operation requires the role %s, but the token has only %s", strings.ReplaceAll(c.roles.Scope(), " ", " or "), who.Roles.Scope())
}

// require returns an error unless the caller has all of the given permissions.
func require(who *auth.Principal, scopes auth.Scopes) error {
	if who.Allows(scopes) {
		return nil
	}
	return missingScope(who, scopes)
}

func missingScope(who *auth.Principal, scope auth.Scopes) error {
	if who.Restricted {
		return forbidden(`this token does not have the permission "` + (scope &^ who.Scopes).Names()[0] + `": add it to the token's chatnode_can claim`)
	}
	if scope&(auth.Profile|auth.Push) != 0 {
		scope = auth.Manage // the scope of an API key that includes the permission
	}
	return forbidden("this API key does not have the required scope " + scope.Names()[0])
}

func forbidden(why string) error { return chat.E("authorize", chat.Forbidden, why, nil) }

// ErrProvisional replaces the rejection of a caller who may not be a guest after all; see [auth.Principal.Provisional].
var ErrProvisional = chat.E("authorize", chat.Unavailable, "your account cannot be read right now, so only your own conversations work; try again", nil)

// guestError returns the error for an action that guests cannot perform.
func guestError(who *auth.Principal, action string) error {
	if who.Provisional {
		return ErrProvisional
	}
	if who.Confined {
		return chat.E("authorize", chat.Forbidden, "a confined token cannot "+action+": let the application's backend do it", nil).WithReason(chat.ReasonGuest)
	}
	return chat.E("authorize", chat.Forbidden, "guests cannot "+action+": ask a member to do it, or an administrator to make you a member", nil).
		WithReason(chat.ReasonGuest)
}
