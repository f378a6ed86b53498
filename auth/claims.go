package auth

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/chat"
)

// minted are the claims of a token that this service makes.
type minted struct {
	jwt.RegisteredClaims
	Device string `json:"dev,omitempty"`
	Epoch  uint64 `json:"chatnode_session,omitempty"` // a name that no other issuer has
	Scope  string `json:"scope,omitempty"`
}

// claims are those that the service goes by, under their exact names. Issuers put others
// beside them, of any form.
type claims struct {
	raw map[string]json.RawMessage
}

var (
	errUser   = errors.New("the sub claim is not a valid user ID (" + chat.UserIDRule + ")")
	errIssuer = errors.New("the iss claim is not a string")
	errDevice = errors.New("the dev claim is not a valid device ID (1 to 64 characters from A-Z a-z 0-9 - _ . : @ ~ +)")
	errCrit   = errors.New("the crit header lists an unsupported extension")
	errDate   = errors.New("the exp, nbf or iat claim is not a number of seconds")
	errAud    = errors.New("the aud claim is neither a string nor an array of strings")
)

// parse gives the claims of a token that one of the keys has signed, and that holds now by
// the options.
func parse(token string, now time.Time, keys jwt.Keyfunc, options ...jwt.ParserOption) (*claims, error) {
	options = append(options,
		jwt.WithExpirationRequired(), jwt.WithIssuedAt(), jwt.WithLeeway(Leeway),
		jwt.WithTimeFunc(func() time.Time { return now }),
		jwt.WithStrictDecoding(),
	)
	c := new(claims)
	parsed, err := jwt.NewParser(options...).ParseWithClaims(token, c, keys)
	if err != nil {
		return nil, fmt.Errorf("token: %w", err)
	}
	if _, ok := parsed.Header["crit"]; ok {
		return nil, errCrit
	}
	return c, nil
}

// UnmarshalJSON implements [json.Unmarshaler].
func (c *claims) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &c.raw) }

// text gives a claim that is text, "" for one that is absent.
func (c *claims) text(name string, wrong error) (string, error) {
	var s string
	if raw, ok := c.raw[name]; ok && json.Unmarshal(raw, &s) != nil {
		return "", wrong
	}
	return s, nil
}

// isTrue reads a boolean claim. Apple and Amazon Cognito may send it as text.
func (c *claims) isTrue(name string) bool {
	raw := string(c.raw[name])
	return raw == `true` || raw == `"true"`
}

func (c *claims) date(name string) (*jwt.NumericDate, error) {
	raw, ok := c.raw[name]
	if !ok || string(raw) == "null" {
		return nil, nil //nolint:nilnil // as the library wants an absent one
	}
	var d jwt.NumericDate
	if d.UnmarshalJSON(raw) != nil {
		return nil, errDate
	}
	return &d, nil
}

// GetExpirationTime implements [jwt.Claims].
func (c *claims) GetExpirationTime() (*jwt.NumericDate, error) { return c.date("exp") }

// GetIssuedAt implements [jwt.Claims].
func (c *claims) GetIssuedAt() (*jwt.NumericDate, error) { return c.date("iat") }

// GetNotBefore implements [jwt.Claims].
func (c *claims) GetNotBefore() (*jwt.NumericDate, error) { return c.date("nbf") }

// GetIssuer implements [jwt.Claims].
func (c *claims) GetIssuer() (string, error) { return c.text("iss", errIssuer) }

// GetSubject implements [jwt.Claims].
func (c *claims) GetSubject() (string, error) { return c.text("sub", errUser) }

// GetAudience implements [jwt.Claims].
func (c *claims) GetAudience() (jwt.ClaimStrings, error) {
	var aud jwt.ClaimStrings
	if raw, ok := c.raw["aud"]; ok && json.Unmarshal(raw, &aud) != nil {
		return nil, errAud
	}
	return aud, nil
}

// principal gives who the token is for. The scope of this service is one word alone, or only its roles:
// other services have lists, and an admin of theirs is none here.
func (c *claims) principal() (Principal, error) {
	user, err := c.user("sub", "")
	if err != nil {
		return Principal{}, err
	}
	device, err := c.text("dev", errDevice)
	if err != nil || device != "" && !chat.ValidID(device) {
		return Principal{}, errDevice
	}
	end, err := c.end()
	if err != nil {
		return Principal{}, err
	}
	var scope string
	admin := json.Unmarshal(c.raw["scope"], &scope) == nil && scope == scopeAdmin
	var epoch uint64
	if raw, ok := c.raw["chatnode_session"]; ok && json.Unmarshal(raw, &epoch) != nil {
		return Principal{}, errDevice
	}
	return Principal{User: user, Device: chat.DeviceID(device), Admin: admin, Roles: rolesOf(scope), Epoch: epoch, Expires: end}, nil
}

func (c *claims) end() (time.Time, error) {
	end, err := c.GetExpirationTime()
	if err != nil || end == nil {
		return time.Time{}, errDate
	}
	return end.Time, nil
}

// user gives the user that a claim names, behind the prefix. One that cannot be a user here
// is told by name: its token is good, and nobody would find out from a plain refusal.
func (c *claims) user(claim, prefix string) (chat.UserID, error) {
	name, err := c.text(claim, errUser)
	if err != nil || name == "" {
		return "", fmt.Errorf("%w: %s", errUser, claim)
	}
	if user := prefix + name; chat.ValidUserID(user) {
		return chat.UserID(user), nil
	}
	msg := fmt.Sprintf("the token is correctly signed, but its %s claim is not a valid user ID (%s): %.160q", claim, chat.UserIDRule, prefix+name)
	return "", chat.E("authenticate", chat.Unauthenticated, msg, errUser)
}
