package access

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
)

// plainRequest sends a request without interpreting its path or body. It returns the status, followed by the response body.
func (c *cluster) plainRequest(t *testing.T, user, method, path, body string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, c.url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header = http.Header{"Authorization": {"Bearer " + c.token(t, user)}, "Idempotency-Key": {newID()}}
	res, err := c.http.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	return statusAndBody(t, res)
}

func statusAndBody(t *testing.T, res *http.Response) string {
	t.Helper()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%d %s", res.StatusCode, b)
}

const teaPath = "/v1/conversations/tea"

// editedMessage sends a message as entry 3, edits it, and brings it into the given state for bob. All its content has the word "zebra".
func (c *cluster) editedMessage(t *testing.T, state string) {
	t.Helper()
	do := func(method, path, body string) {
		c.must(t, "ann", "tea", &verb{method: method, path: teaPath + path, fields: body})
	}
	early, late, file := "bob", "cy", newID()
	if state == "before joining" {
		early, late = late, early
	}
	c.must(t, "ann", "tea", creating(`"kind":"group"`))
	c.must(t, "ann", "tea", changing(`{"user":"`+early+`","role":"writer"}`))
	c.fileRequest(t, "ann", "POST", "tea", file, "stripes")
	do("POST", "/messages", `{"text":"zebra old","data":{"k":"zebra old"},"attachments":[{"name":"zebra file","file":"`+file+`"}]}`)
	sent := time.Now()
	c.must(t, "ann", "tea", changing(`{"user":"`+late+`","role":"writer"}`))
	if state == "expired" {
		wait.True(t, "the edit would outlive the message", func() bool { return time.Since(sent) > 3*time.Second })
	}
	do("POST", "/messages", `{"text":"a reply","target":3}`)
	do("PUT", "/messages/3/pin", `{}`)
	do("PATCH", "/messages/3", `{"text":"zebra text","data":{"k":"zebra data"},"mentions":["bob"]}`)
	switch state {
	case "deleted":
		do("DELETE", "/messages/3", `{}`)
	case "conversation deleted":
		do("DELETE", "", `{}`)
	case "expired":
		do("PATCH", "", `{"retention_ms":3000}`)
		wait.True(t, "the message has expired", func() bool {
			return !strings.Contains(c.plainRequest(t, "ann", "GET", teaPath+"/entries", ""), "zebra file")
		})
	}
}

// Package service/push has the same test for notifications and bot webhooks.
func TestEveryConsumerShowsOnlyVisibleContent(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"edited", "deleted", "expired", "before joining", "conversation deleted"} {
		t.Run(state, func(t *testing.T) {
			c := start(t, func(cfg *node.Config) { cfg.Storage.EraseWithin = time.Second })
			c.asOperator(t, "POST", "/v1/admin/changes/enable", "", "")
			var stream struct{ Cursor string }
			if err := json.Unmarshal([]byte(c.plainRequest(t, appUser, "POST", "/v1/changes", "")[4:]), &stream); err != nil {
				t.Fatal(err)
			}
			c.editedMessage(t, state)
			check := func(consumer, got string, visible bool, parts string) {
				if !visible && strings.Contains(got, "zebra") {
					t.Errorf("%s reveals the message: %s", consumer, got)
				}
				for _, part := range []string{"old", "text", "data", "file"} {
					if visible && strings.Contains(got, "zebra "+part) != strings.Contains(parts, part) {
						t.Errorf("%s must have exactly the parts %q: %s", consumer, parts, got)
					}
				}
			}
			const log, current = "old text data file", "text data file"
			toBob, toApp := state == "edited", state == "edited" || state == "before joining"
			check("the change stream", c.plainRequest(t, appUser, "POST", "/v1/changes", `{"cursor":"`+stream.Cursor+`"}`), toApp, log)
			if !toApp {
				check("the stream of current messages", c.plainRequest(t, appUser, "POST", "/v1/changes", `{"current":true,"cursor":"`+stream.Cursor+`"}`), false, "")
				check("the application's history", c.plainRequest(t, appUser, "GET", teaPath+"/entries?after=0&current=true", ""), false, "")
			}
			c.plainRequest(t, "bob", "POST", "/v1/conversations/d~bob~bob/messages", `{"to":"bob","forward":{"conv":"tea","seq":3}}`)
			c.plainRequest(t, "bob", "PUT", teaPath+"/messages/5/follow", `{}`)
			c.plainRequest(t, "bob", "POST", teaPath+"/messages/3/report", `{}`)
			for path, parts := range map[string]string{
				teaPath + "/entries":                  current,
				teaPath + "/messages":                 current,
				teaPath + "/timeline":                 current,
				teaPath + "/pins":                     current,
				teaPath + "/messages/5/thread":        current,
				teaPath + "/messages?view=files":      current,
				"/v1/feed?first=2&entries=10":         current,
				"/v1/search?q=zebra&conv=tea":         "text file",
				"/v1/threads":                         "text",
				"/v1/mentions":                        "text",
				"/v1/conversations/d~bob~bob/entries": current,
			} {
				check(path, c.plainRequest(t, "bob", "GET", path, ""), toBob, parts)
			}
			check("the report", statusAndBody(t, c.asOperator(t, "GET", "/v1/admin/reports", "", "")), toBob, current)
			exports := []string{"user=ann"}
			if state != "conversation deleted" {
				exports = append(exports, "conv=tea")
			}
			for _, query := range exports {
				got := statusAndBody(t, c.asOperator(t, "GET", "/v1/admin/export?"+query, "", ""))
				check("the export with "+query, got, toApp, log)
				if _, err := export.Verify(strings.NewReader(strings.TrimPrefix(got, "200 "))); err != nil {
					t.Errorf("the export with %s does not verify: %v", query, err)
				}
			}
		})
	}
}
