package conform

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestResponse(t *testing.T) {
	for _, tt := range []struct {
		status      int
		media, body string
		valid       bool
	}{
		{200, "application/json", `{"addresses":[]}`, true},
		{200, "application/json", `{"addresses":null}`, false},
		{200, "application/json", `{"addresses":[],"extra":1}`, false},
		{200, "application/json", `{}`, false},
		{200, "text/plain", `{"addresses":[]}`, false},
		{201, "application/json", `{"addresses":[]}`, false},
		{400, "application/problem+json", `{}`, false},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v1/addresses", nil)
		res := &http.Response{StatusCode: tt.status, Header: http.Header{"Content-Type": {tt.media}}}
		if err := Response(r, res, []byte(tt.body)); (err == nil) != tt.valid {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}

func TestFrame(t *testing.T) {
	for frame, valid := range map[string]bool{
		`{"type":"ping","ref":1}`: true, `{"type":"ping","ref":"1"}`: false, `{"type":"ping","extra":1}`: false, `[{"type":"ping"},{"type":"pong"}]`: false,
	} {
		if err := Frame("client", []byte(frame)); (err == nil) != valid {
			t.Errorf("%s: %v", frame, err)
		}
	}
}
