package beforesend

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/internal/net/webhooksig"
	"github.com/chatnode/chatnode/service/writes"
)

func newWebhook(t *testing.T, onFailure string, handler http.HandlerFunc) *Webhook {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	w := New(Config{URL: server.URL, Timeout: time.Minute, OnFailure: onFailure, MaxCalls: 1}, nil, nil, slog.New(slog.DiscardHandler))
	t.Cleanup(w.Close)
	if err := w.SetSecrets([]byte("\ufeff" + webhooksig.NewSecret() + "\r\n" + webhooksig.NewSecret())); err != nil {
		t.Fatal(err)
	}
	return w
}

func respond(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

func TestVerdicts(t *testing.T) {
	plain, forward := writes.Candidate{Text: "hi"}, writes.Candidate{Text: "hi", Forward: new(chat.Origin)}
	for _, c := range []struct {
		message  writes.Candidate
		response string
		want     writes.Verdict
	}{
		{plain, `{"allow":true,"text":null,"other":1}`, writes.Verdict{}},
		{plain, `{"allow":true,"text":"**"}`, writes.Verdict{Rewritten: true, Text: "**"}},
		{plain, `{"allow":false,"reason":"No\n\u001bway"}`, writes.Verdict{Rejected: true, Reason: "No way"}},
		{plain, `{"allow":false,"reason":"` + strings.Repeat("é", 300) + `"}`, writes.Verdict{Rejected: true, Reason: strings.Repeat("é", 200)}},
		{forward, `{"allow":true,"text":"hi"}`, writes.Verdict{}},
		{forward, `{"allow":true,"text":"**"}`, writes.Verdict{Rejected: true, Reason: "This message cannot be forwarded.", BuiltIn: true}},
	} {
		if got, err := newWebhook(t, Retry, respond(200, c.response)).Check(t.Context(), &c.message); got != c.want || err != nil {
			t.Errorf("%s: got %+v, %v, want %+v", c.response, got, err, c.want)
		}
	}
}

func TestFailures(t *testing.T) {
	const allow = `{"allow":true}`
	for name, handler := range map[string]http.HandlerFunc{
		"server error":   respond(500, allow),
		"redirect":       respond(307, allow),
		"no decision":    respond(200, `{}`),
		"not JSON":       respond(200, `ok`),
		"large response": respond(200, allow+strings.Repeat(" ", responseBytesMax)),
	} {
		for onFailure, want := range map[string]chat.Code{Retry: chat.Busy, Allow: chat.OK} {
			got, err := newWebhook(t, onFailure, handler).Check(t.Context(), &writes.Candidate{Text: "hi"})
			if got != (writes.Verdict{Unchecked: onFailure == Allow}) || chat.CodeOf(err) != want {
				t.Errorf("%s with on_failure %s: got %+v, %v, want the code %q", name, onFailure, got, err, want)
			}
		}
	}
}

func TestSenderCannotForceAllow(t *testing.T) {
	ctx, disconnect := context.WithCancel(t.Context())
	w := newWebhook(t, Allow, func(http.ResponseWriter, *http.Request) { disconnect() })
	if _, err := w.Check(ctx, new(writes.Candidate)); chat.CodeOf(err) != chat.Canceled {
		t.Errorf("after a disconnect: %v, want canceled", err)
	}
	w.cfg.Timeout = time.Millisecond
	w.slots <- struct{}{}
	if _, err := w.Check(t.Context(), new(writes.Candidate)); chat.CodeOf(err) != chat.Busy {
		t.Errorf("at the limit of calls: %v, want busy", err)
	}
}

func TestUnusableVerdictsReject(t *testing.T) {
	for response, m := range map[string]writes.Candidate{
		`{"allow":true,"text":""}`:          {Text: "hi"},
		`{"allow":true,"text":["x"]}`:       {Text: "hi"},
		`{"allow":false,"reason":{"id":1}}`: {Text: "hi"},
		`{"allow":true,"text":"x"}`:         {Encrypted: true},
		`{"allow":true,"text":"**"}`:        {Text: "hi", Reaction: true},

		`{"allow":true,"text":"` + strings.Repeat("x", 100_000) + `"}`: {Text: "hi"},
	} {
		for _, onFailure := range []string{Retry, Allow} {
			if got, err := newWebhook(t, onFailure, respond(200, response)).Check(t.Context(), &m); !got.Rejected || err != nil {
				t.Errorf("%.40s with on_failure %s: got %+v, %v", response, onFailure, got, err)
			}
		}
	}
}

// Only a failure that does not depend on the message lets the message through.
func TestContentCannotForceAllow(t *testing.T) {
	const closes, hangs = 0, 1
	for _, status := range []int{closes, hangs, 200, 302, 400, 401, 403, 404, 405, 408, 410, 413, 422, 429, 500, 502, 503} {
		for _, always := range []bool{false, true} {
			t.Run(fmt.Sprint(status, always), func(t *testing.T) {
				t.Parallel()
				w := newWebhook(t, Allow, func(w http.ResponseWriter, r *http.Request) {
					var m writes.Candidate
					body, _ := io.ReadAll(r.Body)
					_ = json.Unmarshal(body, &m)
					switch fails := always || len(body) > 1000 || (status == 403 || status == 429) && m.User == "eve"; {
					case !fails:
						respond(200, `{"allow":true}`)(w, r)
					case status == closes:
						panic(http.ErrAbortHandler)
					case status == hangs:
						<-r.Context().Done()
					default:
						respond(status, "not JSON")(w, r)
					}
				})
				if status == hangs {
					w.cfg.Timeout = time.Second
				}
				got, err := w.Check(t.Context(), &writes.Candidate{User: "eve", Text: strings.Repeat("x", 1000)})
				rejected := endpoint.Classify(status) == endpoint.Rejection
				if got.Rejected != rejected || (chat.CodeOf(err) == chat.Busy) != (!rejected && !always) {
					t.Errorf("got %+v, %v", got, err)
				}
			})
		}
	}
}
