package auth

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/spelling"
)

// minted contains the claims of a token that this server issues.
type minted struct {
	jwt.RegisteredClaims
	Device string `json:"dev,omitempty"`
	Epoch  uint64 `json:"chatnode_session,omitempty"` // the name is prefixed so that it cannot collide with another issuer's claim
	Scope  string `json:"scope,omitempty"`
	Guest  bool   `json:"chatnode_guest,omitempty"` // only with a session; the account overrules it whenever it can be read

	Can any `json:"chatnode_can,omitzero"` // a list of permissions, which may be empty, or the object of a confined token
}

// claims holds the claims of a token, undecoded. Names are matched exactly, and other claims may have any type.
type claims struct {
	raw map[string]json.RawMessage
}

var (
	errUser   = errors.New("the sub claim is not a valid user ID (" + chat.UserIDRule + ")")
	errIssuer = errors.New("the iss claim is not a string")
	errDevice = errors.New("the dev claim is not a valid device ID (1 to 64 characters from A-Z a-z 0-9 - _ . : @ ~ +)")
	errCrit   = errors.New("the token's crit (critical) header lists an unsupported JWT extension")
	errDate   = errors.New("the exp, nbf or iat claim is not a number of seconds")
	errAud    = errors.New("the aud claim is neither a string nor an array of strings")
)

// parse verifies a token's signature, its times and the given options, and returns its claims.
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
	if crit, ok := parsed.Header["crit"]; ok && !c.satisfies(crit) {
		return nil, errCrit
	}
	return c, nil
}

// UnmarshalJSON implements [json.Unmarshaler].
func (c *claims) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &c.raw) }

// text returns a string claim, or "" if the claim is missing.
func (c *claims) text(name string, wrong error) (string, error) {
	var s string
	if raw, ok := c.raw[name]; ok && json.Unmarshal(raw, &s) != nil {
		return "", wrong
	}
	return s, nil
}

// isTrue reads a boolean claim. Apple and Amazon Cognito may send it as a string.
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

// namesAudience reports whether the aud claim restricts the token to someone. Some libraries write an empty claim instead of omitting it.
func (c *claims) namesAudience() bool {
	aud, err := c.GetAudience()
	return err != nil || slices.ContainsFunc(aud, func(name string) bool { return name != "" })
}

// principal returns the identity that the claims describe. The scope claim grants rights only if it is exactly "admin" or
// contains only chatnode roles. A list of other scopes is meant for another service, whose administrators have no rights here.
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
	guest := c.isTrue("chatnode_guest")
	if _, restricted := c.raw["chatnode_can"]; !restricted {
		// These are the names of the SDKs' options. Only here, because another issuer may use them for its own purposes.
		switch {
		case c.isTrue("confined"):
			return Principal{}, misplacedRestriction("confined")
		case c.raw["can"] != nil:
			return Principal{}, misplacedRestriction("can")
		case guest && epoch == 0:
			return Principal{}, misplacedRestriction("chatnode_guest")
		}
	}
	guest = guest && epoch != 0
	return c.restrict(Principal{User: user, Device: chat.DeviceID(device), Admin: admin, Roles: rolesOf(scope), Epoch: epoch, Expires: end, Guest: guest})
}

// misplacedRestriction is the error for a token that would have all rights, although one of its claims seems meant to restrict it.
func misplacedRestriction(claim string) error {
	msg := fmt.Sprintf(`the token is correctly signed, but its claim %.64q does not restrict it; use "chatnode_can", such as ["read","send"] `+
		`or {"confined":["read","send"]}`, claim)
	return chat.E("authenticate", chat.Unauthenticated, msg, nil)
}

// checkSpelling rejects a token whose issuer seems to have misspelled chatnode_can.
func (c *claims) checkSpelling() error {
	for name := range c.raw {
		if !strings.ContainsAny(name, "cC") { // spares the usual claims the comparison
			continue
		}
		if spelling.Resembles(name, "chatnode_can") || spelling.Resembles(name, "chatnode_confined") {
			return misplacedRestriction(name)
		}
	}
	return nil
}

// restrict applies the claim chatnode_can to p. It ignores unknown permissions, which a later version may define. A malformed claim
// invalidates the token, because its issuer meant to restrict it.
func (c *claims) restrict(p Principal) (Principal, error) {
	raw, ok := c.raw["chatnode_can"]
	if !ok {
		if err := c.checkSpelling(); err != nil {
			return Principal{}, err
		}
		return p, nil
	}
	if list := c.confinedPermissions(); list != nil {
		if p.Admin || p.Roles != 0 {
			return Principal{}, chat.E("authenticate", chat.Unauthenticated, "the token is correctly signed, but "+confinedHasNoRole, nil)
		}
		raw, p.Confined = list, true
	}
	var names []string
	if err := json.Unmarshal(raw, &names); err != nil || names == nil {
		const msg = `the token is correctly signed, but its chatnode_can claim is not an array of permissions, such as ["read","send"], ` +
			`or an object with only such an array in "confined"`
		return Principal{}, chat.E("authenticate", chat.Unauthenticated, msg, err)
	}
	p.Restricted = true
	for i, name := range permissionNames {
		if slices.Contains(names, name) {
			p.Scopes |= 1 << i
		}
	}
	return p, nil
}

func (c *claims) end() (time.Time, error) {
	end, err := c.GetExpirationTime()
	if err != nil || end == nil {
		return time.Time{}, errDate
	}
	return end.Time, nil
}

// user returns the value of a claim, with the prefix, as a user ID. If the result is not a valid ID, the error includes the
// value. The token itself is valid in that case, so the generic error would be very hard to diagnose.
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
