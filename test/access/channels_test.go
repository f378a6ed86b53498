package access

import (
	"errors"
	"fmt"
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

// sdk connects as a user with the Go SDK.
func (c *cluster) sdk(t *testing.T, user string) *client.Client {
	t.Helper()
	sdk, err := client.Dial(t.Context(), []string{c.url}, client.StaticToken(c.token(t, user)), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { sdk.Close() })
	return sdk
}

// directory returns the titles on each page of a search, with the pages separated by a vertical bar.
func directory(t *testing.T, sdk *client.Client, q client.ChannelQuery) string {
	t.Helper()
	var pages []string
	for {
		page, err := sdk.Channels(t.Context(), q)
		if err != nil || page.Partial {
			t.Fatalf("Channels(%+v) = %+v, %v", q, page, err)
		}
		var titles []string
		for _, ch := range page.Channels {
			titles = append(titles, ch.Title)
		}
		pages = append(pages, strings.Join(titles, ", "))
		if q.Page = page.Next; q.Page == "" {
			return strings.Join(pages, " | ")
		}
	}
}

func TestChannelDirectory(t *testing.T) {
	t.Parallel()
	c := start(t)
	eve := c.sdk(t, "eve")
	for i, title := range []string{"Sales", "Café", "design", "Release planning", "Design reviews", "製品サポート"} {
		c.must(t, "ann", fmt.Sprint("c", i), creating(`"kind":"channel","listed":true,"title":"`+title+`"`))
	}
	c.must(t, "ann", "c1", new(alter(`"topic":"Coffee for the design team"`)))
	c.must(t, "ann", "private", creating(`"kind":"channel","title":"Design secrets"`))
	c.must(t, "ann", "unlisted", creating(`"kind":"channel","title":"Design archive"`))
	c.must(t, "ann", "unlisted", new(verbs["open"]))
	finds := func(text string, limit int, want string) {
		t.Helper()
		if got := directory(t, eve, client.ChannelQuery{Text: text, Limit: limit}); got != want {
			t.Errorf("search for %q: got %q, want %q", text, got, want)
		}
	}
	finds("", 3, "Café, design, Design reviews | Release planning, Sales, 製品サポート")
	finds("#DESIGN", 1, "design | Design reviews | Café")
	finds("cafe team", 0, "Café")
	finds("re", 0, "Design reviews, Release planning")
	finds("サポート", 0, "製品サポート")
	finds("100% .* '", 0, "")

	c.must(t, "ann", "c0", new(alter(`"title":"Designers"`)))
	c.must(t, "ann", "c2", new(verbs["close"]))
	c.must(t, "ann", "c4", new(verbs["delete"]))
	finds("design", 0, "Designers, Café")

	if _, err := eve.Join(t.Context(), "c0"); err != nil {
		t.Fatal(err)
	}
	page, err := eve.Channels(t.Context(), client.ChannelQuery{Text: "designers"})
	if want := (chat.ListedChannel{Conv: "c0", Title: "Designers", MemberCount: 2, Joined: true}); err != nil || page.Channels[0] != want {
		t.Errorf("after joining: %+v, %v, want %+v", page, err, want)
	}
	for _, query := range []string{"page=%25", "page=BQAA", "limit=101", "q=%ff", "q=" + strings.Repeat("x", 201)} {
		if status := c.statusOf(t, c.token(t, "eve"), http.MethodGet, "/v1/channels?"+query, "", nil); status != http.StatusBadRequest {
			t.Errorf("GET /v1/channels?%.20s returns %d, want 400", query, status)
		}
	}
}

func TestDefaultChannels(t *testing.T) {
	t.Parallel()
	c := start(t, func(cfg *node.Config) { cfg.Auth.Registration = account.Open })
	admin := withScope(t, "admin")
	post := func(token, path, body string, want int) {
		t.Helper()
		if status := c.statusOf(t, token, http.MethodPost, path, body, nil); status != want {
			t.Fatalf("POST %s %s returns %d, want %d", path, body, status, want)
		}
	}
	isMember := func(user string) bool {
		return strings.Contains(c.must(t, "ann", "general", new(verbs["info"])).raw, `{"user":"`+user+`"`)
	}
	const password = `"password":"a long enough password"`
	c.must(t, "ann", "general", creating(`"kind":"channel","title":"General"`))
	c.must(t, "ann", "team", creating(`"kind":"group"`))
	c.must(t, "ann", "team", &verb{"POST", verbs["invite"].path, "", "{" + invitation + `,"guest":false}`, ""})
	post("", "/v1/register", `{"user":"veteran",`+password+`}`, http.StatusCreated)
	post(admin, "/v1/admin/channels/default", `{"conv":"general","default":true}`, http.StatusNotFound)
	post(admin, "/v1/admin/channels/listed", `{"conv":"general","listed":true}`, http.StatusOK)
	post(admin, "/v1/admin/channels/default", `{"conv":"general"}`, http.StatusBadRequest)
	post(admin, "/v1/admin/channels/default", `{"conv":"general","default":true}`, http.StatusOK)

	post("", "/v1/register", `{"user":"registered",`+password+`}`, http.StatusCreated)
	post("", "/v1/register", `{"user":"invited","join":"team/an-invitation-of-these-tests",`+password+`}`, http.StatusCreated)
	post("", "/v1/login", `{"user":"veteran",`+password+`}`, http.StatusOK)
	post(admin, "/v1/admin/users", `{"user":"robot","bot":true}`, http.StatusCreated)
	post(admin, "/v1/admin/users", `{"user":"added",`+password+`}`, http.StatusCreated)
	for _, user := range []string{"registered", "invited", "added"} {
		wait.True(t, user+" is a member", func() bool { return isMember(user) })
	}
	c.must(t, "added", "general", new(verbs["leave"]))
	post("", "/v1/login", `{"user":"added",`+password+`}`, http.StatusOK)
	for _, user := range []string{"veteran", "robot", "added"} {
		if isMember(user) {
			t.Errorf("%s is a member of the default channel", user)
		}
	}

	var defaults chat.ChannelPage
	c.must(t, "ann", "other", creating(`"kind":"channel","listed":true`))
	c.statusOf(t, withScope(t, "admin:read"), http.MethodGet, "/v1/admin/channels?default=true", "", &defaults)
	if len(defaults.Channels) != 1 || !defaults.Channels[0].Default {
		t.Errorf("default channels = %+v, want general", defaults)
	}
	audit, _ := io.ReadAll(c.asOperator(t, http.MethodGet, "/v1/admin/audit", "", "").Body)
	if !strings.Contains(string(audit), "conv=general default=true") {
		t.Errorf("the audit log lacks the change: %s", audit)
	}
	for i := range chat.DefaultChannelsMax {
		conv, want := fmt.Sprint("default", i), http.StatusOK
		if i == chat.DefaultChannelsMax-1 {
			want = http.StatusRequestEntityTooLarge
		}
		c.must(t, "ann", conv, creating(`"kind":"channel","listed":true`))
		post(admin, "/v1/admin/channels/default", `{"conv":"`+conv+`","default":true}`, want)
	}
}

// TestSharedHistory follows a member's history, search results and open subscription while the history visibility changes.
func TestSharedHistory(t *testing.T) {
	t.Parallel()
	c := start(t)
	bob := c.sdk(t, "bob")
	c.must(t, "ann", "team", creating(`"kind":"group"`))
	c.must(t, "ann", "team", sending(`"text":"tea before"`))             // 2
	c.must(t, "ann", "team", new(alter(`"policy":"all"`)))               // 3
	c.must(t, "ann", "team", sending(`"text":"tea after"`))              // 4
	c.must(t, "ann", "team", changing(`{"user":"bob","role":"writer"}`)) // 5
	sees := func(user, entries string, hits int) {
		t.Helper()
		if got := c.must(t, user, "team", new(verbs["history"])).outcome; got != entries {
			t.Errorf("%s reads %s, want %s", user, got, entries)
		}
		found := c.must(t, user, "team", &verb{"GET", "/v1/search", "", `{"q":"tea"}`, ""}).raw
		if got := strings.Count(found, `"conv":"team"`); got != hits {
			t.Errorf("%s finds %d messages, want %d: %s", user, got, hits, found)
		}
	}
	sees("bob", "3-5", 1)
	sub, err := bob.Subscribe("team", 5)
	if err != nil {
		t.Fatal(err)
	}
	defer sub.Close()
	next := func(seq chat.Seq) chat.Entry {
		t.Helper()
		e, err := sub.Next(t.Context())
		if err != nil || e.Seq != seq {
			t.Fatalf("the subscription delivers %+v, %v, want the entry %d", e, err, seq)
		}
		return e
	}
	next(5)
	edit := &verb{"PATCH", "/v1/conversations/{conv}/messages/2", "", `{"text":"tea, edited"}`, ""}
	c.must(t, "ann", "team", edit) // 6
	if e := next(6); !e.Erased() {
		t.Errorf("the edit of a hidden message has the text %q", e.Body.Text)
	}
	c.must(t, "ann", "team", new(verbs["share history"])) // 7
	if change, _ := client.ChangesOf(new(next(7))); !change.ShareHistory || *change.Policy != chat.AllHistory {
		t.Errorf("ChangesOf = %+v", change)
	}
	c.must(t, "ann", "team", edit) // 8
	if e := next(8); e.Body.Text != "tea, edited" {
		t.Errorf("the edit of a shared message has the text %q", e.Body.Text)
	}
	c.must(t, "ann", "team", new(verbs["hide history"]))                // 9
	c.must(t, "ann", "team", changing(`{"user":"cy","role":"writer"}`)) // 10
	c.must(t, "ann", "team", changing(`{"user":"bob","role":"none"}`))  // 11
	c.must(t, "ann", "team", sending(`"text":"tea without bob"`))       // 12
	next(9)
	next(10)
	next(11)
	if e, err := sub.Next(t.Context()); err == nil || errors.Is(err, t.Context().Err()) {
		t.Errorf("after the removal, the subscription delivers %+v, %v", e, err)
	}
	sees("cy", "10-12", 1)
	if got := c.must(t, "bob", "team", new(verbs["history"])).outcome; got != "11-11" {
		t.Errorf("the former member reads %s, want only their removal", got)
	}
}
