package admin

import (
	"net/http"

	"github.com/chatnode/chatnode/wire/twofactor"
)

func (a *admin) factorPolicy(r *http.Request) (any, error) {
	return a.Accounts.FactorPolicy(r.Context())
}

// PolicyPreview describes what a two-factor policy would do.
type PolicyPreview struct {
	SignedOut int `json:"signed_out"` // the number of users
}

func (a *admin) previewFactorPolicy(r *http.Request) (any, error) {
	users, err := a.Accounts.CountSignedOutBy(r.Context(), twofactor.Policy{Require: r.URL.Query().Get("require")})
	return PolicyPreview{SignedOut: users}, err
}

func (a *admin) setFactorPolicy(r *http.Request) (any, error) {
	var req twofactor.Policy
	if err := decodeStrict(r, &req, `{"require":"admins"}`); err != nil {
		return nil, err
	}
	if err := a.Accounts.SetFactorPolicy(r.Context(), callerOf(r), req); err != nil {
		return nil, err
	}
	a.by(r).Info("changed who must use two-factor sign-in", "require", req.Require)
	return req, nil
}

func (a *admin) resetFactors(r *http.Request, req UserRequest) (any, error) {
	if err := a.Accounts.ResetFactors(r.Context(), callerOf(r), req.User); err != nil {
		return nil, err
	}
	a.by(r).Info("reset a user's second factors", "user", string(req.User))
	return UserAnswer{User: req.User}, nil
}
