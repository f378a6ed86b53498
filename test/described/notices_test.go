package described

import (
	"strings"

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
	w.visitorEmail()
}

func (w *world) visitorEmail() {
	w.mint(auth.Principal{User: "visitor", Restricted: true, Confined: true, Scopes: auth.Read | auth.Email})
	w.run(`
		ann POST conversations {"conv":"ticket","kind":"group","members":[{"user":"visitor","role":"writer"}]}
		visitor POST conversations/ticket/email {"to":"visitor@example.org","page":"https://shop.example/help"}
		- GET email/visitor`)
	_, token, _ := strings.Cut(w.smtp.Next(w, "visitor@example.org").Links[0], "#")
	w.run(`- POST email/visitor token=`+token, "Content-Type", "application/x-www-form-urlencoded")
	w.run(`visitor GET conversations/ticket/email until "visitor@example.org"`)
}
