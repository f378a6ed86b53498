package described

import (
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/push"
)

// emailNotices uses the address that single sign-on has verified.
func (w *world) emailNotices() {
	link := push.Unsubscription{User: chat.UserID(w.get("sue.user")), Address: "sue@example.org"}
	w.vars["unsubscribe"] = link.Token(must(auth.NewHS256([]byte(secret), "")))
	w.run(`
		ann PUT email-notices {"enabled":false}
		ann GET email-notices until "enabled":false
		- GET unsubscribe/$unsubscribe
		- POST unsubscribe/$unsubscribe`)
}
