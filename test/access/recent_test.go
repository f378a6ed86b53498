package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node"
)

func TestOldBrowserSessionCannotChangeCredentials(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	c := startOn(t, node.Machine{WallClock: func(now time.Time) time.Time { return now.Add(time.Duration(ahead.Load())) }})
	type response struct {
		Token   string
		Refresh string `json:"refresh_token"`
		Reason  chat.Reason
	}
	post := func(token, origin, path, body string, want chat.Reason) (got response) {
		t.Helper()
		req, _ := http.NewRequestWithContext(t.Context(), "POST", c.url+"/v1/"+path, strings.NewReader(body))
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Authorization", "Bearer "+token)
		if origin != "" {
			req.Header.Set("Origin", origin)
		}
		resp, err := c.http.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if err := json.NewDecoder(resp.Body).Decode(&got); err != nil || got.Reason != want || (resp.StatusCode < 300) != (want == "") {
			t.Fatalf("%s returns %d and the reason %q, want %q: %v", path, resp.StatusCode, got.Reason, want, err)
		}
		return got
	}
	operator, _ := c.scheme.Mint(auth.Principal{User: "operator", Admin: true}, time.Now(), time.Hour)
	const credentials = `{"user":"ann","password":"correct horse"}`
	post(operator, "", "admin/users", credentials, "")
	browser, script := post("", c.url, "login", credentials, ""), post("", "", "login", credentials, "")
	post(browser.Token, c.url, "admin/two-factor", `{"require":"off"}`, "")

	ahead.Store(int64(11 * time.Minute))
	for _, session := range []*response{&browser, &script} {
		*session = post("", "", "refresh", fmt.Sprintf(`{"refresh_token":%q}`, session.Refresh), "")
	}
	for _, change := range [][2]string{
		{"two-factor", `{"require":"off"}`}, {"users", `{"user":"bob","ticket":true}`}, {"users/reset", `{"user":"bob","ticket":true}`},
		{"users/link", `{"user":"bob"}`}, {"users/two-factor/reset", `{"user":"bob"}`}, {"users/admin", `{"user":"bob","admin":true}`},
	} {
		post(browser.Token, "", "admin/"+change[0], change[1], chat.ReasonRecentSignInRequired)
		post(script.Token, "", "admin/"+change[0], change[1], "")
	}
}
