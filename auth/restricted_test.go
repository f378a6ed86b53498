package auth_test

import (
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

// permissionsOf returns every permission that the principal has.
func permissionsOf(p auth.Principal) (all auth.Scopes) {
	for s := auth.Read; s <= auth.Profile; s <<= 1 {
		if p.Allows(s) {
			all |= s
		}
	}
	return all
}

func TestRestrictedTokens(t *testing.T) {
	const secret = "a secret for tests only, of 32 bytes and more"
	now := time.Now()
	scheme, err := auth.NewHS256([]byte(secret), "")
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		claim any
		want  auth.Scopes
		code  chat.Code
	}{
		{claim: []string{}},
		{claim: []string{"send"}, want: auth.Send},
		{claim: []string{"manage", "read", "read"}, want: auth.Read | auth.Manage},
		{claim: []string{"direct", "profile", "of a later version", "Read"}, want: auth.Direct | auth.Profile},
		{claim: "read", code: chat.Unauthenticated},
		{claim: nil, code: chat.Unauthenticated},
		{claim: []any{"read", 1}, code: chat.Unauthenticated},
	} {
		claims := jwt.MapClaims{"sub": "ann", "exp": now.Add(time.Hour).Unix(), "chatnode_can": tt.claim}
		token, _ := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(secret))
		p, err := scheme.Verify(token, now)
		if chat.CodeOf(err) != tt.code || err == nil && permissionsOf(p) != tt.want {
			t.Errorf("chatnode_can %v: permissions %b, error %v; want %b, %q", tt.claim, permissionsOf(p), err, tt.want, tt.code)
		}
		if err != nil {
			continue
		}
		token, _ = scheme.Mint(p, now, time.Hour)
		if again, err := scheme.Verify(token, now); err != nil || permissionsOf(again) != tt.want {
			t.Errorf("chatnode_can %v after Mint: permissions %b, error %v; want %b", tt.claim, permissionsOf(again), err, tt.want)
		}
	}
}

func TestAPIKeysKeepTheirRights(t *testing.T) {
	for scopes, want := range map[auth.Scopes]auth.Scopes{
		0:           auth.Read | auth.Send | auth.Manage | auth.Direct | auth.Profile,
		auth.Read:   auth.Read,
		auth.Send:   auth.Send | auth.Direct,
		auth.Manage: auth.Manage | auth.Direct | auth.Profile,
	} {
		if got := permissionsOf(auth.Principal{Key: true, Scopes: scopes}); got != want {
			t.Errorf("a key with the scopes %v has the permissions %v, want %v", scopes.Names(), got.Names(), want.Names())
		}
	}
}
