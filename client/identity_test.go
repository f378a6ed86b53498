package client_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

func TestClientKeepsItsUser(t *testing.T) {
	jwt := func(claims string) string { return "h." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + ".s" }
	for name, next := range map[string]struct {
		token string
		user  chat.UserID
		want  chat.Code
	}{
		"renewed JWT":          {jwt(`{"sub":"ann"}`), "ann", chat.OK},
		"renewed by an issuer": {jwt(`{"iss":"id","sub":"17"}`), "ann", chat.OK},
		"another user's JWT":   {jwt(`{"sub":"ben"}`), "ben", chat.Invalid},
		"another issuer":       {jwt(`{"iss":"id","sub":"ann"}`), "id:ann", chat.Invalid},
		"another user's key":   {"opaque", "ben", chat.Invalid},
	} {
		t.Run(name, func(t *testing.T) {
			cl, _ := newCluster(t, 1)
			var dialed, changed atomic.Bool
			mux := http.NewServeMux()
			mux.Handle("/v1/ws", &scripted{cl: cl})
			mux.HandleFunc("/v1/me", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"user":%q}`, next.user) })
			mux.HandleFunc("/v1/devices/", func(http.ResponseWriter, *http.Request) { changed.Store(true) })
			srv := httptest.NewServer(mux)
			defer srv.Close()
			c, err := client.Dial(within(t), []string{srv.URL}, func(context.Context) (string, error) {
				if dialed.Load() {
					return next.token, nil
				}
				return "first", nil
			}, config())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			dialed.Store(true)
			if err := c.DeletePushSubscription(within(t)); chat.CodeOf(err) != next.want || changed.Load() != (err == nil) {
				t.Errorf("HTTP request = %v, reached the server = %v, want %q", err, changed.Load(), next.want)
			}
			cl.setScript(func(p *peer, req *request) bool {
				if req.Type == wire.Hello {
					p.reply(&wire.Reply{Type: wire.Welcome, Ref: req.Ref, Hello: wire.WelcomeBody{User: next.user, Version: 1, Limits: wire.DefaultLimits()}})
				}
				return req.Type == wire.Hello
			})
			cl.cut(nil)
			if _, err := c.Send(within(t), client.Message{Conv: "c", Text: "0"}); (err == nil) != (next.want == chat.OK) {
				t.Errorf("Send after a reconnect as %s = %v", next.user, err)
			}
		})
	}
}
