package auth_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

func TestConfinedTokens(t *testing.T) {
	key := []byte("a secret for tests only, of 32 bytes and more")
	scheme, err := auth.NewHS256(key, "")
	if err != nil {
		t.Fatal(err)
	}
	v := auth.NewVerifier(scheme, time.Now, nil)
	v.IsGuest = func(auth.Principal) bool { return false }
	v.Confine = func(context.Context, chat.UserID) error {
		t.Error("a confined token converted its user's account")
		return nil
	}
	for _, tt := range []struct {
		can, crit, scope string
		valid            bool
	}{
		{can: `{"confined":["read"]}`, valid: true},
		{can: `{"confined":["read"]}`, crit: `["chatnode_confined"]`, valid: true},
		{can: `{"confined":["read"]}`, crit: `["chatnode_confined","other"]`},
		{can: `{"confined":["read"]}`, crit: `[{}]`},
		{can: `{"confined":["read"]}`, scope: "admin"},
		{can: `{"confined":["read"]}`, scope: "admin:app"},
		{can: `["read"]`, crit: `["chatnode_confined"]`},
		{can: `{"confined":["read"],"later":true}`},
		{can: `{"Confined":["read"]}`},
		{can: `{"confined":true}`},
		{can: `{"confined":null}`},
		{can: `{}`},
	} {
		claims := jwt.MapClaims{"sub": "ann", "exp": time.Now().Add(time.Hour).Unix(), "scope": tt.scope, "chatnode_can": json.RawMessage(tt.can)}
		unsigned := jwt.NewWithClaims(jwt.SigningMethodHS256, claims)
		if tt.crit != "" {
			unsigned.Header["crit"] = json.RawMessage(tt.crit)
		}
		token, _ := unsigned.SignedString(key)
		for range 2 { // the second result is cached
			if p, err := v.Verify(token); (err == nil) != tt.valid || tt.valid && (!p.Guest || !p.Confined || permissionsOf(p) != auth.Read) {
				t.Errorf("%+v: got %+v, %v", tt, p, err)
			}
		}
	}

	token, _ := scheme.Mint(auth.Principal{User: "ann", Confined: true}, time.Now(), time.Hour)
	if p, err := v.Verify(token); err != nil || !p.Guest || !p.Restricted || !p.Allows(auth.Manage|auth.Push) {
		t.Errorf("a confined token without a list of permissions: %+v, %v", p, err)
	}
	if parsed, _, err := jwt.NewParser().ParseUnverified(token, jwt.MapClaims{}); err != nil || parsed.Header["crit"] == nil {
		t.Errorf("the token lacks the header that every older release rejects: %v", err)
	}
	if _, err := scheme.Mint(auth.Principal{User: "ann", Confined: true, Admin: true}, time.Now(), time.Hour); chat.CodeOf(err) != chat.Invalid {
		t.Errorf("minting a confined administrator: %v", err)
	}
}

// An application means to restrict a token, but gets the claim wrong. The token must not have all rights.
func TestMisspelledRestrictions(t *testing.T) {
	key := []byte("a secret for tests only, of 32 bytes and more")
	scheme, err := auth.NewHS256(key, "")
	if err != nil {
		t.Fatal(err)
	}
	v := auth.NewVerifier(scheme, time.Now, nil)
	for claim, valid := range map[string]bool{
		"chatnode_cann": false, "chatnodeCan": false, "chatnode-can": false, "chatnod_can": false, "chatnode_confined": false,
		"can": false, "confined": false, "chatnode_guest": false, "chatnode_plan": true, "company": true,
	} {
		token, _ := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "ann", "exp": time.Now().Add(time.Hour).Unix(), claim: true}).SignedString(key)
		if _, err := v.Verify(token); (err == nil) != valid || !valid && !strings.Contains(err.Error(), `use "chatnode_can"`) {
			t.Errorf("a token with the claim %s: %v", claim, err)
		}
	}
}
