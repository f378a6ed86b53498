package webhooksig

import (
	"encoding/base64"
	"net/http"
	"strings"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

func TestEachSecretVerifies(t *testing.T) {
	current, previous, other := NewSecret(), NewSecret(), NewSecret()
	signer, err := New(current, previous)
	if err != nil {
		t.Fatal(err)
	}
	body, header := []byte(`{"text":"hello"}`), make(http.Header)
	signer.Sign(header, "msg_1", time.Now(), body)
	for secret, want := range map[string]bool{current: true, previous: true, other: false} {
		receiver, err := standardwebhooks.NewWebhook(secret)
		if err != nil {
			t.Fatal(err)
		}
		if err := receiver.Verify(body, header); (err == nil) != want {
			t.Errorf("Verify returned %v, want success: %v", err, want)
		}
		if receiver.Verify([]byte(`{"text":"changed"}`), header) == nil {
			t.Error("a changed body was accepted")
		}
	}
}

func TestInvalidSecrets(t *testing.T) {
	key := func(n int) string { return base64.StdEncoding.EncodeToString([]byte(strings.Repeat("k", n))) }
	for _, secret := range []string{key(32), "whsec_" + key(23), "whsec_" + key(65), "whsec_" + strings.Repeat("!", 44)} {
		if _, err := New(NewSecret(), secret); err == nil || strings.Contains(err.Error(), secret) {
			t.Errorf("New(%q) returned %v, want an error without the secret", secret, err)
		}
	}
	if _, err := New(); err == nil {
		t.Error("New accepted an empty list")
	}
}
