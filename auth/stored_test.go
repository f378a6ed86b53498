package auth_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
)

var nextSecret = []byte("the secret after a rotation")

func schemeOf(t *testing.T, audience string, signing []byte, accepted ...[]byte) *auth.HS256 {
	t.Helper()
	s, err := auth.NewHS256(signing, audience, accepted...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// A cluster without an audience rejects every token that names one, and says what to change.
func TestTokenForAnotherAudience(t *testing.T) {
	v, _ := verifier(t, "")
	for aud, accepted := range map[string]bool{`"billing"`: false, `["", "billing"]`: false, `7`: false, `""`: true, `[]`: true, `null`: true} {
		_, err := v.Verify(signed(hs256, `{"sub":"ann","exp":1760000100,"aud":`+aud+`}`, secret))
		if accepted != (err == nil) || err != nil && !strings.Contains(err.Error(), "set auth.audience") {
			t.Errorf("aud %s: %v", aud, err)
		}
	}
}

// A sealed secret opens with the same auth secret under any audience, during a rotation, and with a remembered key, but not otherwise.
func TestStoredSecrets(t *testing.T) {
	const plain = "the secret of a webhook"
	first, replaced := schemeOf(t, "", secret), schemeOf(t, "", nextSecret)
	sealed, remembering := first.SealStored("hook", plain), replaced.WithFormerKeys([]auth.StorageKey{first.StorageKey()})
	if strings.Contains(sealed, plain) || sealed != first.SealStored("hook", plain) {
		t.Fatalf("the sealed form %q must hide the secret, and be repeatable", sealed)
	}
	for _, s := range []*auth.HS256{schemeOf(t, "chat", secret), schemeOf(t, "", nextSecret, secret), remembering} {
		if got, ok := s.OpenStored("hook", sealed); got != plain || !ok {
			t.Errorf("OpenStored = %q, %v", got, ok)
		}
	}
	for _, damaged := range []string{sealed[:len(sealed)-2], sealed[:20], "sealed:", first.SealStored("another purpose", plain)} {
		if _, ok := first.OpenStored("hook", damaged); ok {
			t.Errorf("%q was opened", damaged)
		}
	}
	if kept, ok := replaced.ResealStored("hook", sealed); ok || kept != sealed {
		t.Errorf("without the key, ResealStored = %q, %v", kept, ok)
	}
	if !remembering.Withdrawn(first.Fingerprint()) || remembering.Adopt(first.Fingerprint()) != first.Fingerprint() {
		t.Error("a remembered key makes its secret accepted")
	}
}

// A credential lasts as long as the secret that signed it. Only an API key that the cluster has issued outlives that.
func TestWithdrawnSecret(t *testing.T) {
	first := schemeOf(t, "", secret)
	token, err := first.Mint(auth.Principal{User: "ann"}, at, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	session := auth.SessionToken{User: "bot", Device: "key", Epoch: 1}
	issued, forged := first.NewKey("c", session), first.NewKey("c", session)
	for credential, survives := range map[string]bool{token: false, forged: false, issued: true} {
		v := auth.NewVerifier(&auth.Schemes{Own: schemeOf(t, "", nextSecret, secret), Cluster: "c"}, func() time.Time { return at }, nil)
		v.Kept = func(key string) (bool, error) { return key == issued, nil }
		p, err := v.Verify(credential)
		if err != nil {
			t.Fatal(err)
		}
		v.Use(&auth.Schemes{Own: schemeOf(t, "", nextSecret), Cluster: "c"})
		var want error = auth.ErrWithdrawn
		if survives {
			want = nil
		}
		if _, err = v.Recheck(p); !errors.Is(err, want) {
			t.Errorf("Recheck(%+v) = %v", p, err)
		}
	}
}
