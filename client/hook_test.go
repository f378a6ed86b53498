package client_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/service/push/provider"
)

func TestReadHook(t *testing.T) {
	const secret = "0123456789abcdef"
	const body = `{"conv":"tea","head":9,"more":true,"entries":[{"seq":3,"msg_no":2,"time":1,"sender":"ann","type":"message","text":"hello"}]}`
	for name, c := range map[string]struct {
		body, header string
		want         chat.Code
	}{
		"signed":  {body, provider.Sign(secret, time.Now(), []byte(body)), chat.OK},
		"changed": {strings.Replace(body, "hello", "hullo", 1), provider.Sign(secret, time.Now(), []byte(body)), chat.Unauthenticated},
		"other":   {body, provider.Sign("another secret..", time.Now(), []byte(body)), chat.Unauthenticated},
		"old":     {body, provider.Sign(secret, time.Now().Add(-time.Hour), []byte(body)), chat.Unauthenticated},
		"none":    {body, "", chat.Unauthenticated},
		"no page": {"[]", provider.Sign(secret, time.Now(), []byte("[]")), chat.Invalid},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(c.body))
		r.Header.Set(provider.SignatureHeader, c.header)
		h, err := client.ReadHook(r, secret)
		if chat.CodeOf(err) != c.want {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
		if err == nil && (h.Conv != "tea" || h.Head != 9 || !h.More || len(h.Entries) != 1 || h.Entries[0].Body.Text != "hello") {
			t.Errorf("%s: %+v", name, h)
		}
	}
}
