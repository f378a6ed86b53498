package authz

import (
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

// ConnectionOwner returns the user against whose limit a caller's connections count. It returns "" for an application, which connects on
// behalf of all its users and is bounded only by the limits of the server.
func ConnectionOwner(who *auth.Principal) chat.UserID {
	if who.IsApp() {
		return ""
	}
	return who.User
}
