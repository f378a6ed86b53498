package access

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

func TestThreadsAreMergedAndHidden(t *testing.T) {
	t.Parallel()
	c := start(t)
	ann, bob := c.sdk(t, "ann"), c.sdk(t, "bob")
	want := func(what, expected string) {
		t.Helper()
		var got []string
		for cursor, more := "", true; more; more = cursor != "" {
			page, err := ann.Threads(t.Context(), cursor, 2)
			if err != nil || page.Partial {
				t.Fatalf("%s: %+v, %v", what, page, err)
			}
			for _, thread := range page.Threads {
				got = append(got, string(thread.Conv)+thread.Latest.Text)
			}
			cursor = page.Next
		}
		if strings.Join(got, " ") != expected {
			t.Errorf("%s: got %q, want %s", what, got, expected)
		}
	}
	want("at first", "")
	for _, conv := range []string{"e", "d", "c", "b", "a"} {
		c.must(t, "bob", conv, creating(`"kind":"channel","members":[{"user":"ann","role":"writer"}]`))
		c.must(t, "bob", conv, sending(`"text":"@ann","mentions":["ann"]`))
		c.must(t, "bob", conv, sending(`"text":"!","target":2,"only":"thread"`))
	}
	c.plainRequest(t, "ann", "POST", "/v1/conversations/b/answers/read", `{"read":3}`)
	want("with one thread read", "a! c! d! e! b!")
	if err := bob.Ban(t.Context(), "c", "ann", ""); err != nil {
		t.Fatal(err)
	}
	want("after a ban", "a! d! e! b!")
	c.must(t, "ann", "d~ann~bob", new(verbs["block"]))
	want("after a block", "a d e b")
	for i, expected := range []string{"a e b", "a d e b"} {
		if _, err := bob.Alter(t.Context(), "d", client.Changes{Archived: new(i == 0)}); err != nil {
			t.Fatal(err)
		}
		want("after archiving or restoring", expected)
	}
	if _, err := bob.EraseAll(t.Context(), "a", "bob"); err != nil {
		t.Fatal(err)
	}
	wait.True(t, "the erased thread is gone", func() bool {
		page, err := ann.Threads(t.Context(), "", 0)
		return err == nil && len(page.Threads) == 3
	})
	for _, query := range []string{"page=x", "page=CAE", "limit=0", "limit=101"} {
		if got := c.plainRequest(t, "ann", "GET", "/v1/threads?"+query, ""); !strings.HasPrefix(got, "400") {
			t.Errorf("%s: %s", query, got)
		}
	}
}

func TestDoNotDisturbIsAsPrivateAsPresence(t *testing.T) {
	t.Parallel()
	c := start(t)
	c.plainRequest(t, "ann", "POST", "/v1/conversations/d~ann~bob/messages", `{"to":"bob","text":"hi"}`)
	c.plainRequest(t, "bob", "POST", "/v1/conversations/d~ann~bob/messages", `{"text":"hi"}`)
	sees := func(what, viewer string, asks, want bool) {
		t.Helper()
		wait.True(t, what, func() bool {
			got := c.plainRequest(t, viewer, "GET", fmt.Sprint("/v1/presence?users=ann&do_not_disturb=", asks), "")
			return strings.HasPrefix(got, "200") && strings.Contains(got, `"do_not_disturb":true`) == want
		})
	}
	sees("it is off", "bob", true, false)
	c.plainRequest(t, "ann", "PUT", "/v1/do-not-disturb", `{"schedule":{"zone":"Asia/Kolkata","days":[0,1,2,3,4,5,6],"start":"09:00","end":"09:00"}}`)
	sees("it is on", "bob", true, true)
	sees("it is sent only on request", "bob", false, false)
	sees("it is hidden from a stranger", "cy", true, false)
	for _, reach := range []string{"nobody", "everyone", "contacts", "everyone"} {
		c.plainRequest(t, "ann", "PUT", "/v1/settings/presence", `"`+reach+`"`)
		sees("it is shown to "+reach, "bob", true, reach == "everyone")
	}
	c.must(t, "ann", "d~ann~bob", new(verbs["block"]))
	sees("it is hidden from a blocked user", "bob", true, false)
}
