package access

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/account"
)

func TestArchivedChannel(t *testing.T) {
	t.Parallel()
	c := start(t, func(cfg *node.Config) { cfg.Auth.Registration = account.Open })
	ann, eve := c.sdk(t, "ann"), c.sdk(t, "eve")
	post := func(token, path, body string) {
		t.Helper()
		if status := c.statusOf(t, token, http.MethodPost, path, body, nil); status >= 300 {
			t.Fatalf("POST %s returns %d", path, status)
		}
	}
	// set archives or restores the channel, checks the directory, and registers a user.
	set := func(archived bool, newcomer string, members int) {
		t.Helper()
		if _, err := ann.Alter(t.Context(), "old", client.Changes{Archived: &archived}); err != nil {
			t.Fatal(err)
		}
		if got := directory(t, eve, client.ChannelQuery{Archived: archived}) + "/" + directory(t, eve, client.ChannelQuery{Archived: !archived}); got != "Old/" {
			t.Errorf("with archived=%t, the directory has %q", archived, got)
		}
		post("", "/v1/register", `{"user":"`+newcomer+`","password":"a long enough password"}`)
		wait.True(t, "a non-member to see the state", func() bool {
			info, err := eve.Info(t.Context(), "old")
			return err == nil && info.Archived == archived && info.MemberCount == members
		})
	}
	c.must(t, "ann", "old", creating(`"kind":"channel","listed":true,"title":"Old"`))
	post(withScope(t, "admin"), "/v1/admin/channels/default", `{"conv":"old","default":true}`)
	if _, err := ann.Send(t.Context(), client.Message{Conv: "old", Text: "rocket"}); err != nil {
		t.Fatal(err)
	}
	hook, err := ann.CreateIncomingWebhook(t.Context(), "old", "Builds")
	if err != nil {
		t.Fatal(err)
	}

	set(true, "early", 1)
	for user, query := range map[string]string{"ann": `{"q":"rocket"}`, "eve": `{"q":"rocket","conv":"old"}`} {
		wait.True(t, "the search of "+user, func() bool {
			return strings.Contains(c.must(t, user, "", &verb{method: "GET", path: "/v1/search", fields: query}).raw, "rocket")
		})
	}
	if got := c.request(t, "ann", "old", newID(), new(verbs["upload"])); !strings.Contains(got.raw, string(chat.ReasonChannelArchived)) {
		t.Errorf("an upload returns %s", got.raw)
	}
	resp, err := http.Post(c.url+hook.Path, "application/json", strings.NewReader(`{"text":"passed"}`))
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, _ := io.ReadAll(resp.Body); resp.StatusCode != http.StatusGone || string(body) != "channel_is_archived" {
		t.Errorf("the webhook returns %d %s", resp.StatusCode, body)
	}
	set(false, "late", 2)
}
