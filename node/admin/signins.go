package admin

import (
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// SignInsAnswer is a user's sign-in history, newest event first.
type SignInsAnswer struct {
	Events []user.SignInEvent `json:"events"`
}

func (a *admin) signIns(r *http.Request) (any, error) {
	u, err := a.queriedAccount(r)
	if err != nil {
		return nil, err
	}
	if !chat.ValidUserID(string(u)) {
		return nil, chat.E("user", chat.Invalid, "user must be a user ID of "+chat.UserIDRule, nil)
	}
	if _, err := a.Accounts.Known(r.Context(), u); err != nil {
		return nil, err
	}
	events, err := a.Accounts.SignInHistory(r.Context(), u)
	return SignInsAnswer{Events: append([]user.SignInEvent{}, events...)}, err
}

// recent makes a route require a recent sign-in from a browser's session. Use it for routes that give out or weaken credentials.
func (a *admin) recent(h handler) handler {
	return func(r *http.Request) (any, error) {
		if err := a.Accounts.RequireRecent(r.Context(), callerOf(r)); err != nil {
			return nil, err
		}
		return h(r)
	}
}
