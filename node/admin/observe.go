package admin

import (
	"context"
	"net/http"
	"slices"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/shard"
)

// ObserveRequest contains an administrator's name and password, or a refresh token.
type ObserveRequest struct {
	User     string `json:"user"`
	Password string `json:"password"`
	Refresh  string `json:"refresh_token"`
}

// ObserveAnswer contains a pass, which is a token that gives read-only access to the status and series endpoints. The
// pass is empty while normal sign-in works.
type ObserveAnswer struct {
	Pass string `json:"pass,omitempty"`
}

func (a *admin) observe(r *http.Request) (any, error) {
	r = api.WithClient(r, "")
	var req ObserveRequest
	var out ObserveAnswer
	valid := func() bool { return (req.User == "") != (req.Refresh == "") }
	err := a.decode(r, &req, bodyShape{example: `{"user": "NAME", "password": "…"} or {"refresh_token": "…"}`, valid: valid})
	switch {
	case err != nil:
	case req.Refresh != "":
		out.Pass, err = a.Accounts.PassBySession(r.Context(), req.Refresh, a.trust)
	default:
		out.Pass, err = a.Accounts.PassByPassword(r.Context(), req.User, req.Password, ratelimit.Network(ratelimit.Host(r)), a.trust)
	}
	return out, err
}

// trust implements [account.Trust]. It allows credentials to be checked against the local replica only if the replica
// has received a commit index from a leader since the replica started. Any other replica may be months out of date, or
// may have lost its unflushed state in a crash.
func (a *admin) trust(ctx context.Context, u chat.UserID) error {
	m, err := a.known("observe")
	if err != nil {
		return err
	}
	g, _ := m.Group(m.GroupOfKey(string(u)))
	hosts := slices.DeleteFunc(slices.Clone(m.Nodes), func(n shard.Node) bool { return !g.Has(n.ID) })
	current := false
	for _, p := range groupReport(g, 0, a.statusOf(ctx, hosts)).Replicas {
		if p.Role == unreachable || g.Has(a.Self) && p.Node != a.Self { // a node reads its own replica if it has one
			continue
		}
		current = p.Commit > 0 && p.Lag == 0
		if !current {
			break
		}
	}
	if !current {
		return chat.E("observe", chat.Unavailable,
			"cannot verify the account because no up-to-date replica is available: try another node, or use an admin token", nil)
	}
	return nil
}

// observable is like [admin.read], but also accepts the read-only pass from an [ObserveAnswer]. Use observable only
// for endpoints that change nothing and expose no user names.
func (a *admin) observable(path string, rule authz.Rule, h handler) api.Route {
	next := asJSON(http.StatusOK, h)
	return a.unguarded(api.ReadMethods(), path, rule, func(w http.ResponseWriter, r *http.Request) error {
		token := auth.Bearer(r.Header.Get("Authorization"))
		if !account.IsPass(token) {
			return a.guard(rule, next)(w, r)
		}
		if err := a.Accounts.CheckPass(r.Context(), token); err != nil {
			return err
		}
		return next(w, r)
	})
}
