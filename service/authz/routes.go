package authz

import (
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/wire"
)

// The callers of the tables. An operator's API key or restricted token needs the permission `read` for GET, and `manage` otherwise.
var (
	signedIn = callers{kind: users}
	read     = callers{kind: users, needs: auth.Read}
	send     = callers{kind: users, needs: auth.Send}
	manage   = callers{kind: users, needs: auth.Manage}
	create   = callers{kind: users, needs: auth.Manage, orDirect: true}
	profile  = callers{kind: users, needs: auth.Profile}
	account  = callers{kind: users, needs: auth.Manage, unrestricted: true} // whoever sets a password signs in without restrictions

	application = callers{kind: operators, roles: auth.RoleApp, needs: auth.Read, notAdmin: true}

	anyone    = Rule{callers{kind: everybody}, Allowed}
	fullAdmin = Rule{callers{kind: operators, unrestricted: true}, Denied}
)

// role accepts a full administrator and the given roles. Never use it for a route that grants a sign-in, a role or cluster membership, or
// that sets up a webhook, which outlives the token. A caller with the role could then escalate their own privileges.
func role(roles auth.Roles) Rule { return Rule{callers{kind: operators, roles: roles}, Denied} }

const (
	conv    = "/v1/conversations/:conv"
	message = conv + "/messages/:seq"
	file    = "/v1/files/:conv/:file"
	admin   = "/v1/admin/"
)

// routes has the rule of each HTTP route. GET includes HEAD.
var routes = []struct {
	methods, path string
	Rule
}{
	// Requests that carry their own proof, or need none.
	{"POST", "/v1/register", anyone},
	{"POST", "/v1/login", anyone},
	{"POST", "/v1/ticket", anyone},
	{"POST", "/v1/refresh", anyone},
	{"POST", "/v1/logout", anyone},
	{"POST", "/v1/invitation", anyone},
	{"POST", "/v1/email/reset", anyone},
	{"POST", "/v1/email/link", anyone},
	{"GET POST", "/v1/unsubscribe/:token", anyone},
	{"GET", "/v1/sign-in", anyone},
	{"GET", "/v1/sign-in/:provider", anyone},
	{"GET POST", "/v1/sign-in/:provider/callback", anyone},
	{"POST", "/v1/sign-in/:provider/device", anyone},
	{"POST", "/v1/sign-in/:provider/ticket", anyone},
	{"POST", "/v1/sign-in/:provider/logout", anyone},
	{"POST", "/hooks/:conv/:secret", anyone},
	{"GET POST PUT PATCH DELETE", "/scim/v2*", anyone}, // checks the identity provider's SCIM token
	{"GET", "/v1/ws", anyone},                          // see [frames]
	{"GET", "/v1/workspace", anyone},
	{"GET", "/v1/workspace/logo", anyone},
	{"GET", "/v1/openapi.json", anyone},
	{"GET", "/v1/asyncapi.json", anyone},
	{"GET", "/v1/frontends", anyone},
	{"POST", "/v1/frontends/moved", anyone},
	{"OPTIONS", "/v1/files/:conv", anyone},
	{"OPTIONS", file, anyone},
	{"DELETE", "/v1/files/cookie", anyone},
	{"POST", admin + "observe", anyone},

	// The caller's own account.
	{"GET", "/v1/me", Rule{signedIn, Allowed}},
	{"POST", "/v1/unregister", Rule{account, Allowed}},
	{"GET POST", "/v1/password", Rule{account, Allowed}},
	{"GET", "/v1/addresses", Rule{account, Allowed}},
	{"PUT", "/v1/addresses/:address", Rule{account, Denied}}, // it reports whether another user has the address
	{"DELETE", "/v1/addresses/:address", Rule{account, Allowed}},
	{"GET", "/v1/email/addresses", Rule{account, Allowed}},
	{"POST", "/v1/email/verification", Rule{account, Allowed}},
	{"POST", "/v1/email/confirm", Rule{account, Allowed}},
	{"GET", "/v1/sessions", Rule{account, Allowed}},
	{"DELETE", "/v1/sessions/:device", Rule{account, Allowed}},
	{"GET", "/v1/devices/:device/push", Rule{read, Allowed}},
	{"PUT", "/v1/devices/:device/push", Rule{callers{kind: users, needs: auth.Profile, also: auth.Read}, Allowed}}, // it receives messages
	{"DELETE", "/v1/devices/:device/push", Rule{profile, Allowed}},
	{"GET", "/v1/profile", Rule{read, Allowed}},
	{"PUT", "/v1/profile", Rule{profile, Allowed}},
	{"PUT", "/v1/profile/data", Rule{profile, Allowed}},
	{"PUT", "/v1/profile/status", Rule{profile, Allowed}},
	{"PUT DELETE", "/v1/profile/picture", Rule{profile, Allowed}},
	{"GET", "/v1/do-not-disturb", Rule{read, Allowed}},
	{"PUT", "/v1/do-not-disturb", Rule{profile, Allowed}},
	{"GET", "/v1/email-notices", Rule{read, Allowed}},
	{"PUT", "/v1/email-notices", Rule{profile, Allowed}},
	{"GET", "/v1/emoji", Rule{read, Allowed}},
	{"GET", "/v1/emoji/:emoji", Rule{read, Allowed}},
	{"GET", "/v1/settings", Rule{read, Allowed}},
	{"PUT DELETE", "/v1/settings/:name", Rule{profile, Allowed}},
	{"GET", "/v1/contacts", Rule{read, Allowed}},
	{"PUT DELETE", "/v1/contacts/:user", Rule{profile, Allowed}},
	{"GET", "/v1/drafts", frames[wire.Drafts]},
	{"PUT", "/v1/drafts/:conv", frames[wire.Draft]},
	{"GET", "/v1/scheduled", Rule{read, Allowed}},
	{"POST", "/v1/scheduled", Rule{send, Allowed}}, // a message is checked like any other when it is due
	{"GET", "/v1/scheduled/:id", Rule{read, Allowed}},
	{"PUT DELETE", "/v1/scheduled/:id", Rule{send, Allowed}},
	{"PUT", "/v1/files/cookie", Rule{read, Allowed}},
	{"GET", "/v1/account/files", Rule{read, Allowed}},

	// Other people, and lists of conversations.
	{"GET", "/v1/users", Rule{read, Filtered}},
	{"GET", "/v1/users/:user", Rule{read, Filtered}},
	{"GET", "/v1/users/:user/picture", Rule{read, Filtered}},
	{"GET", "/v1/users/:user/conversations", Rule{read, Allowed}}, // only those that the caller is a member of
	{"GET", "/v1/people", Rule{read, Reads}},
	{"GET", "/v1/presence", frames[wire.Watch]},
	{"POST", "/v1/keys", frames[wire.Keys]},
	{"GET", "/v1/channels", Rule{read, Denied}},
	{"GET", "/v1/feed", frames[wire.FeedType]},
	{"PATCH", "/v1/feed/:conv", frames[wire.Set]},
	{"POST", "/v1/marks", frames[wire.MarkType]},
	{"GET", "/v1/search", frames[wire.Search]},
	{"GET", "/v1/mentions", frames[wire.Search]},
	{"GET", "/v1/threads", Rule{read, Filtered}},
	{"POST", "/v1/previews", frames[wire.Preview]},
	{"POST", "/v1/changes", Rule{application, Denied}},

	// A conversation and its members.
	{"POST", "/v1/conversations", frames[wire.Create]},
	{"GET", conv, frames[wire.Info]},
	{"PATCH", conv, frames[wire.Alter]},
	{"DELETE", conv, frames[wire.Delete]},
	{"GET", conv + "/picture", frames[wire.Info]},
	{"PUT DELETE", conv + "/picture", frames[wire.Alter]},
	{"GET", conv + "/members", frames[wire.Info]},
	{"POST", conv + "/members", frames[wire.Members]},
	{"POST", conv + "/keys", frames[wire.Key]},
	{"GET POST", conv + "/invitations", frames[wire.Invite]},
	{"DELETE", conv + "/invitations/:invitation", frames[wire.Invite]},
	{"POST", "/v1/email/invitation", frames[wire.Invite]},
	{"POST", conv + "/accept", frames[wire.Accept]},
	{"POST", conv + "/join", Rule{manage, Denied}},
	{"PUT DELETE", conv + "/bans/:user", Rule{manage, Denied}},
	{"PUT DELETE", conv + "/restrictions/:user", Rule{manage, Denied}},
	{"GET", conv + "/restrictions", Rule{read, Reads}},
	{"POST", conv + "/erase", Rule{manage, Denied}},
	{"POST", conv + "/incoming", Rule{callers{kind: users, needs: auth.Manage, also: auth.Send}, Denied}}, // the URL sends messages
	{"POST", conv + "/incoming/:webhook/takeover", Rule{callers{kind: users, needs: auth.Manage, also: auth.Send}, Denied}},
	{"GET", "/v1/account/incoming", Rule{manage, Allowed}},
	{"GET", conv + "/incoming", Rule{manage, Denied}},
	{"DELETE", conv + "/incoming/:webhook", Rule{manage, Denied}},

	// Messages.
	{"GET", conv + "/entries", frames[wire.History]},
	{"GET", conv + "/messages", frames[wire.History]},
	{"GET", conv + "/timeline", frames[wire.History]},
	{"GET", conv + "/answers", frames[wire.History]},
	{"GET", conv + "/pins", frames[wire.History]},
	{"GET", conv + "/events", frames[wire.Subscribe]},
	{"GET", conv + "/proof", frames[wire.Proof]},
	{"GET", conv + "/marks", Rule{read, Reads}},
	{"POST", conv + "/answers/read", frames[wire.MarkThread]},
	{"POST", conv + "/messages", frames[wire.Send]},
	{"PATCH", message, frames[wire.Edit]},
	{"DELETE", message, frames[wire.Erase]},
	{"PUT", message + "/reaction", frames[wire.React]},
	{"GET", message + "/reactions", frames[wire.Reactions]},
	{"DELETE", message + "/preview", frames[wire.DropPreview]},
	{"PUT DELETE", message + "/pin", frames[wire.Pin]},
	{"GET", message + "/thread", frames[wire.History]},
	{"GET PUT DELETE", message + "/follow", frames[wire.Follow]},
	{"POST", message + "/report", Rule{read, Reads}},

	// Files.
	{"POST", "/v1/files/:conv", Rule{send, Reads}},
	{"PATCH POST DELETE", file, Rule{send, Reads}},
	{"PUT", file + "/preview", Rule{send, Reads}},
	{"GET", file, Rule{read, Reads}},
	{"GET", file + "/preview", Rule{read, Reads}},
	{"POST", file + "/link", Rule{read, Reads}},

	// The cluster.
	{"GET", admin + "status", role(auth.RoleRead)},
	{"GET", admin + "series", role(auth.RoleRead)},
	{"GET", admin + "events", role(auth.RoleRead)},
	{"GET", admin + "audit", role(auth.RoleRead)},
	{"GET", admin + "files", role(auth.RoleRead)},
	{"GET", admin + "debug", role(auth.RoleOperate)},
	{"POST", admin + "transfer", role(auth.RoleOperate)},
	{"POST", admin + "remove", role(auth.RoleOperate)},
	{"POST", admin + "upgrade", role(auth.RoleOperate)},
	{"POST", admin + "drain", role(auth.RoleOperate)},
	{"POST", admin + "email/test", role(auth.RoleOperate)},
	{"POST", admin + "groups/add", role(auth.RoleOperate)},
	{"POST", admin + "groups/isolate", role(auth.RoleOperate)},
	{"POST", admin + "groups/release", role(auth.RoleOperate)},
	{"POST", admin + "groups/move", role(auth.RoleOperate)},
	{"POST", admin + "groups/balance", role(auth.RoleOperate)},
	{"POST", admin + "groups/pause", role(auth.RoleOperate)},
	{"POST", admin + "groups/resume", role(auth.RoleOperate)},
	{"POST", admin + "groups/cancel", role(auth.RoleOperate)},
	{"POST", admin + "join-token", fullAdmin},
	{"GET", admin + "join-tokens", role(auth.RoleRead)},
	{"POST", admin + "join-tokens/create", fullAdmin},
	{"POST", admin + "join-tokens/revoke", fullAdmin},
	{"GET", admin + "certs", role(auth.RoleRead)},
	{"POST", admin + "certs/enable", fullAdmin},
	{"POST", admin + "certs/rotate-ca", fullAdmin},
	{"POST", admin + "probe", fullAdmin},
	{"GET", admin + "backup", role(auth.RoleBackup)},
	{"GET", admin + "backup/file", role(auth.RoleBackup)},
	{"GET", admin + "backup/log/:group", role(auth.RoleBackup)},
	{"GET", admin + "backup/:group", role(auth.RoleBackup)},
	{"POST", admin + "backup/progress", role(auth.RoleBackup)},

	// Administration of users.
	{"POST", admin + "workspace", fullAdmin},
	{"POST", admin + "app-token", role(0)}, // accepts a restricted administrator, because the new token keeps the restrictions
	{"GET", admin + "users", role(auth.RoleRead | auth.RoleApp)},
	{"POST", admin + "users", fullAdmin},
	{"POST", admin + "users/disable", role(auth.RoleApp)},
	{"POST", admin + "users/delete", role(auth.RoleApp)},
	{"POST", admin + "users/guest", role(auth.RoleApp)},
	{"POST", admin + "users/reset", fullAdmin},
	{"POST", admin + "users/link", fullAdmin},
	{"POST", admin + "users/admin", fullAdmin},
	{"GET", admin + "users/sessions", role(auth.RoleRead)},
	{"POST", admin + "users/sessions/end", fullAdmin},
	{"GET POST", admin + "users/import", role(auth.RoleApp)},
	{"POST", admin + "invitations", fullAdmin},
	{"POST", admin + "invitations/email", fullAdmin},
	{"GET", admin + "scim/groups", role(auth.RoleRead | auth.RoleApp)},
	{"POST", admin + "scim/map", role(auth.RoleApp)},
	{"POST", admin + "scim/unmap", role(auth.RoleApp)},

	// Administration of conversations.
	{"GET", admin + "conversations", role(auth.RoleApp)},
	{"GET", admin + "conversations/:conv", role(auth.RoleRead | auth.RoleApp)},
	{"GET", admin + "channels", role(auth.RoleRead | auth.RoleApp)},
	{"POST", admin + "channels/default", role(auth.RoleApp)},
	{"POST", admin + "channels/listed", role(auth.RoleApp)},
	{"POST", admin + "emoji", role(auth.RoleApp)},
	{"POST", admin + "emoji/remove", role(auth.RoleApp)},
	{"GET", admin + "reports", role(auth.RoleApp)},
	{"POST", admin + "reports/resolve", role(auth.RoleApp)},
	{"GET", admin + "export", fullAdmin},
	{"GET", admin + "import", role(auth.RoleApp)},
	{"GET POST", admin + "import/:conv", role(auth.RoleApp)},
	{"PUT", admin + "import/:conv/files/:file", role(auth.RoleApp)},
	{"GET", admin + "changes", role(auth.RoleRead | auth.RoleApp)},
	{"POST", admin + "changes/enable", fullAdmin},
	{"POST", admin + "changes/disable", fullAdmin},
	{"GET", admin + "webhooks", role(auth.RoleRead)},
	{"PUT DELETE", admin + "webhooks/:name", fullAdmin},
	{"POST", admin + "webhooks/:name/rotate-secret", fullAdmin},
	{"POST", admin + "webhooks/:name/resume", fullAdmin},
}

// endpoint is an HTTP method with a path pattern of the router.
type endpoint struct{ Method, Path string }

var byEndpoint = func() map[endpoint]Rule {
	all := make(map[endpoint]Rule)
	for _, r := range routes {
		for method := range strings.FieldsSeq(r.methods) {
			rule := r.Rule
			if rule.kind == operators && rule.needs == 0 {
				rule.needs = auth.Manage
				if method == http.MethodGet {
					rule.needs = auth.Read
				}
			}
			all[endpoint{method, r.path}] = rule
		}
	}
	return all
}()

// Route returns the rule of an HTTP route, and whether it has one. The path is the router's pattern, such as /v1/users/:user.
func Route(method, path string) (Rule, bool) {
	if method == http.MethodHead {
		method = http.MethodGet
	}
	rule, ok := byEndpoint[endpoint{method, path}]
	return rule, ok
}
