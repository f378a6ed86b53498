package admin

import (
	"net/http"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/push"
)

// SessionAnswer describes a user's session on one device, or a bot's API key.
type SessionAnswer struct {
	Device    chat.DeviceID `json:"device"`
	Name      string        `json:"device_name,omitempty"`
	OpenedMS  int64         `json:"opened_ms"`
	RenewedMS int64         `json:"renewed_ms"`
	Scopes    []string      `json:"scopes,omitempty"` // set only for API keys
}

// SubscriptionAnswer describes a device's push subscription or webhook, without anything that would let the reader send to it.
type SubscriptionAnswer struct {
	Device    chat.DeviceID `json:"device"`
	Kind      string        `json:"kind"`
	Host      string        `json:"host,omitempty"` // of the endpoint
	State     push.State    `json:"state"`
	SetMS     int64         `json:"set_ms"`
	ExpiresMS int64         `json:"expires_ms,omitempty"` // unless it is renewed
}

// SessionsAnswer lists the sessions of a user, and what receives the user's messages without a connection.
type SessionsAnswer struct {
	Sessions      []SessionAnswer      `json:"sessions"`
	Subscriptions []SubscriptionAnswer `json:"subscriptions,omitempty"`
}

func (a *admin) sessions(r *http.Request) (any, error) {
	u, err := a.queriedAccount(r)
	if err != nil {
		return nil, err
	}
	k, err := a.Accounts.Known(r.Context(), u)
	if err != nil {
		return nil, err
	}
	answer := SessionsAnswer{Sessions: make([]SessionAnswer, len(k.Sessions))}
	for i, s := range k.Sessions {
		answer.Sessions[i] = SessionAnswer{Device: s.Device, Name: s.Name, OpenedMS: s.OpenedMS, RenewedMS: s.RenewedMS}
		if k.Flags&user.Bot != 0 {
			answer.Sessions[i].Scopes = auth.Scopes(s.Scopes).Names()
		}
	}
	all, err := a.Accounts.Subscriptions(r.Context(), u)
	for i := range all {
		s := &all[i]
		one := SubscriptionAnswer{Device: s.Device, Kind: s.Kind, State: s.State, SetMS: s.SetMS, ExpiresMS: s.ExpiresMS}
		if s.Endpoint != "" {
			one.Host = s.Host()
		}
		answer.Subscriptions = append(answer.Subscriptions, one)
	}
	return answer, err
}

func (a *admin) endSession(r *http.Request, req UserRequest) (any, error) {
	return UserAnswer{User: req.User}, a.Accounts.EndOne(r.Context(), req.User, chat.DeviceID(req.Device))
}

func (a *admin) makeAdmin(r *http.Request, req UserRequest) (any, error) {
	full := req.Admin != nil && *req.Admin
	roles, err := auth.ParseRoles(req.Roles)
	switch {
	case err != nil:
		return nil, chat.E("user", chat.Invalid, err.Error(), nil)
	case roles == 0:
		return UserAnswer{User: req.User, Admin: full}, a.provisioning(r, req.User).MakeAdmin(r.Context(), req.User, full)
	case full:
		return nil, chat.E("user", chat.Invalid, "set either admin or roles, not both: a full administrator already has all roles", nil)
	}
	return UserAnswer{User: req.User, Roles: roles.Names()}, a.provisioning(r, req.User).SetRoles(r.Context(), req.User, roles)
}
