package backend_test

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
)

// vectors are shared with the TypeScript and Python SDKs. Their time is the one at which the clock of synctest starts.
type vectors struct {
	Tokens []struct {
		User    chat.UserID
		Options struct {
			TTL      int
			Device   chat.DeviceID
			Can      []string
			Confined bool
		}
		Header, Claims map[string]any
	}
	Webhooks []struct {
		Name, Timestamp, Signature, Body, Code string
		Secrets                                []string
	}
}

func readVectors(t *testing.T) (v vectors) {
	t.Helper()
	text, err := os.ReadFile("../testdata/backend.json")
	if err == nil {
		err = json.Unmarshal(text, &v)
	}
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func tokenPart(t *testing.T, token string, index int) (part map[string]any) {
	t.Helper()
	text, err := base64.RawURLEncoding.DecodeString(strings.Split(token, ".")[index])
	if err == nil {
		err = json.Unmarshal(text, &part)
	}
	if err != nil {
		t.Fatal(err)
	}
	return part
}

func TestTokenVectors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app, err := backend.New(backend.Config{Addresses: []string{"127.0.0.1:7400"}, Secret: []byte(strings.Repeat("s", 32))})
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range readVectors(t).Tokens {
			options := backend.TokenOptions{TTL: time.Duration(v.Options.TTL) * time.Second, Device: v.Options.Device, Confined: v.Options.Confined}
			if v.Options.Can != nil {
				options.Can = []auth.Scopes{}
			}
			for _, name := range v.Options.Can {
				options.Can = append(options.Can, map[string]auth.Scopes{"read": auth.Read, "send": auth.Send}[name])
			}
			token, err := app.Token(v.User, options)
			if (err != nil) != (v.Claims == nil) {
				t.Errorf("%q with %+v: got the error %v, want the claims %v", v.User, v.Options, err, v.Claims)
			}
			if err != nil {
				continue
			}
			if diff := cmp.Diff([]any{v.Header, v.Claims}, []any{tokenPart(t, token, 0), tokenPart(t, token, 1)}); diff != "" {
				t.Errorf("%+v (-want +got):\n%s", v.Options, diff)
			}
		}
	})
}

func TestWebhookVectors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		codes := map[string]chat.Code{"": chat.OK, "invalid": chat.Invalid, "unauthenticated": chat.Unauthenticated}
		for _, v := range readVectors(t).Webhooks {
			r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(v.Body))
			r.Header = http.Header{"Webhook-Id": {"msg_1"}, "Webhook-Timestamp": {v.Timestamp}, "Webhook-Signature": {v.Signature}}
			if _, err := backend.VerifyWebhook(r, v.Secrets...); chat.CodeOf(err) != codes[v.Code] {
				t.Errorf("%s: got %v, want the code %q", v.Name, err, v.Code)
			}
		}
	})
}
