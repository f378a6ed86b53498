package client

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// userIn returns the user that a token names, or "" if only the server can tell. The server maps an issuer's claims to user IDs.
func userIn(token string) chat.UserID {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return ""
	}
	var claims map[string]any
	b, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil || json.Unmarshal(b, &claims) != nil || claims["iss"] != nil {
		return ""
	}
	sub, _ := claims["sub"].(string)
	return chat.UserID(sub)
}

// checkUser returns an error if a token's user is known, and is not the user of the client's first connection.
func (c *Client) checkUser(op string, u chat.UserID) error {
	if own := c.Welcome().User; own != "" && u != "" && u != own {
		return fault(op, chat.Invalid, fmt.Sprintf("the token belongs to %s, not to %s; use a new client for another user", u, own), nil)
	}
	return nil
}

// checkToken verifies that a token belongs to the client's user, and asks the server if necessary.
func (t *transfer) checkToken(ctx context.Context, token string) error {
	me := struct{ User chat.UserID }{userIn(token)}
	if greeted := t.c.greeted.Load(); me.User == "" && (greeted == nil || *greeted != token) {
		if err := t.call(ctx, request{method: http.MethodGet, path: "/v1/me", token: &token}, answerBytesMax, &me); err != nil {
			return err
		}
	}
	return t.c.checkUser(t.op, me.User)
}
