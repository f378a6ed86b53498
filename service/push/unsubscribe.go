package push

import (
	"encoding/base64"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

// UnsubscribePath is the path of an unsubscribe link without its token.
const UnsubscribePath = "/v1/unsubscribe/"

// unsubscribePurpose omits the cluster ID, so that links keep working after a restore.
const unsubscribePurpose = "unsubscribe"

// Unsubscription is the content of an unsubscribe link. It lets the reader of a mailbox stop the email notices that go there.
type Unsubscription struct {
	User    chat.UserID
	Address string
}

// Token returns the token of the link. It is encrypted, because URLs reach link scanners and browser histories.
func (u Unsubscription) Token(secret *auth.HS256) string {
	return base64.RawURLEncoding.EncodeToString(secret.Encrypt(unsubscribePurpose, []byte(string(u.User)+"\x00"+u.Address)))
}

// ParseUnsubscription reverses [Unsubscription.Token].
func ParseUnsubscription(secret *auth.HS256, token string) (Unsubscription, bool) {
	encrypted, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil {
		return Unsubscription{}, false
	}
	plain, ok := secret.Decrypt(unsubscribePurpose, encrypted)
	u, address, _ := strings.Cut(string(plain), "\x00")
	return Unsubscription{chat.UserID(u), address}, ok
}
