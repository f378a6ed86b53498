package admin

import (
	"net/http"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// WorkspaceRequest is the body of POST /v1/admin/workspace. A missing field changes nothing, and an empty one removes the value.
type WorkspaceRequest struct {
	Name *string `json:"name,omitempty"`
	Logo *[]byte `json:"logo,omitempty"`
}

func (a *admin) setWorkspace(r *http.Request) (any, error) {
	var req WorkspaceRequest
	if err := decodeStrict(r, &req, `{"name":"Acme","logo":"BASE64"}`); err != nil {
		return nil, err
	}
	var c user.SetWorkspace
	if req.Name != nil {
		c.Name, c.SetName = *req.Name, true
	}
	if req.Logo != nil {
		c.Logo, c.SetLogo = *req.Logo, true
	}
	if !c.SetName && !c.SetLogo {
		return nil, chat.E("workspace", chat.Invalid, "specify name, logo or both", nil)
	}
	if err := a.Accounts.SetWorkspace(r.Context(), c); err != nil {
		return nil, err
	}
	w, err := a.Accounts.Workspace(r.Context())
	return api.WorkspaceOf(w), err
}
