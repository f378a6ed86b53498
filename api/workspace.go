package api

import (
	"context"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

const logoPath = "/v1/workspace/logo"

// Workspace is the response of GET /v1/workspace.
type Workspace struct {
	Name string `json:"name,omitempty"`
	Logo string `json:"logo,omitempty"` // a URL path
}

// WorkspaceOf converts the stored name and logo to their public form.
func WorkspaceOf(w user.Workspace) Workspace {
	if len(w.Logo) == 0 {
		return Workspace{Name: w.Name}
	}
	return Workspace{w.Name, logoPath + "?v=" + chat.PictureVersion(w.Logo)}
}

func (s *Server) workspace(c *call) error {
	w, err := timed(c, s.deps.Accounts.Workspace)
	if err != nil {
		return err
	}
	return c.json(http.StatusOK, WorkspaceOf(w))
}

func (s *Server) logo(c *call) error {
	return c.picture(func(ctx context.Context) ([]byte, error) {
		w, err := s.deps.Accounts.Workspace(ctx)
		if err == nil && len(w.Logo) == 0 {
			err = chat.E("logo", chat.NotFound, "the workspace has no logo", nil)
		}
		return w.Logo, err
	})
}
