package authz

import (
	"fmt"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// CheckCaller returns an error if the caller's token cannot be used at the cluster's feature level. Nodes of older releases ignore the
// application role and the permissions of a restricted token, so such tokens are accepted only when no such node can be in the cluster.
func CheckCaller(level fsm.Level, who *auth.Principal) error {
	switch {
	case who.Confined && level < fsm.Level7: // older nodes would not confine its download links and scheduled messages
		return level.RequireAs(chat.Forbidden, fsm.Level7, "authenticate", "a confined token")
	case level >= fsm.Level4:
	case who.IsApp():
		return level.RequireAs(chat.Forbidden, fsm.Level4, "authenticate", "the application role (admin:app)")
	case who.Restricted:
		return level.RequireAs(chat.Forbidden, fsm.Level4, "authenticate", "a restricted token (chatnode_can)")
	}
	return checkUser(level, who.User)
}

// checkUser returns an error if the user's ID is not valid at the cluster's feature level.
func checkUser(level fsm.Level, user chat.UserID) error {
	if level.ValidUserID(string(user)) {
		return nil
	}
	return chat.E("authenticate", chat.Forbidden, fsm.Level2.RequiredBy(fmt.Sprintf("user ID %.160q", user)), nil)
}
