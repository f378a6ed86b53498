//go:build e2e

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// quietConvs returns how many conversations [fillQuiet] creates in a cluster at the given level.
func quietConvs(level fsm.Level) int {
	if os.Getenv("CHATNODE_SLOW") != "" {
		return 30_000
	}
	if level >= fsm.Level3 {
		return 100 // finalizing does not rewrite them, so there is no backfill to interrupt
	}
	return 2000
}

func quiet(i int) chat.ConvID { return chat.ConvID(fmt.Sprintf("quiet-%d", i)) }

// fillQuiet makes conversations with a message each. Nothing happens in them later, so they
// get their rows for feeds by Backfill only, which takes a second or two for so many.
func fillQuiet(t *testing.T, c *clustertest.Cluster, level fsm.Level) {
	t.Helper()
	sdk := dial(t, c, today, c.Addrs()...)
	const parts = 50
	var all sync.WaitGroup
	failed := make(chan error, parts)
	for part := range parts {
		all.Go(func() {
			for i := part; i < quietConvs(level); i += parts {
				_, err := sdk.Create(t.Context(), client.Conversation{Conv: quiet(i), Members: []chat.Change{{User: silent, Role: chat.Reader}}})
				if err == nil {
					_, err = sdk.Send(t.Context(), client.Message{Conv: quiet(i), Text: "old"})
				}
				if err != nil {
					failed <- err
					return
				}
			}
		})
	}
	all.Wait()
	close(failed)
	if err := <-failed; err != nil {
		t.Fatal(err)
	}
}

// refusesNews asks a node of the current version for features above the cluster's feature level. Each rejection must say how to
// enable the feature, and the older nodes must keep running.
func refusesNews(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, level fsm.Level) {
	t.Helper()
	if level >= fsm.Level9 {
		return // no request needs level 10
	}
	expectation{request{operator, "GET", "/v1/admin/users?filter=unlinked", ""}, http.StatusBadRequest, "level 9"}.check(t, c, n)
	if level >= fsm.Level8 {
		return
	}
	poll := request{today, "POST", "/v1/conversations/tea/messages", `{"text":"Which tea?","poll":{"options":["Green","Black"]}}`}
	expectation{poll, http.StatusBadRequest, "level 8"}.check(t, c, n)
	if level >= fsm.Level7 {
		return
	}
	if level >= fsm.Level4 {
		status, answer, err := ask(t, c, n, today, "POST", "/v1/conversations/tea/incoming/5f0c2a9e41b7/takeover", "")
		if status != http.StatusBadRequest || !strings.Contains(answer, "level 7") {
			t.Errorf("taking over a webhook on %s at level %d returned %d %s %v, want 400 and the required level", n.ID, level, status, answer, err)
		}
	}
	if level >= fsm.Level6 {
		return
	}
	for _, r := range []request{
		{today, "PATCH", "/v1/conversations/tea", `{"pin_messages":"members"}`},
		{operator, "POST", "/v1/admin/workspace", `{"name":"Tea House"}`},
	} {
		if status, answer, err := ask(t, c, n, r.user, r.method, r.path, r.body); status != http.StatusBadRequest || !strings.Contains(answer, "level 6") {
			t.Errorf("%v on %s at level %d returned %d %s %v, want 400 and the required level", r, n.ID, level, status, answer, err)
		}
	}
	if level >= fsm.Level5 {
		return
	}
	status, answer, err := ask(t, c, n, today, "PATCH", "/v1/conversations/tea", `{"members_max":200}`)
	if status != http.StatusBadRequest || !strings.Contains(answer, "level 5") {
		t.Errorf("changing members_max on %s at level %d returned %d %s %v, want 400 and the required level", n.ID, level, status, answer, err)
	}
	if level >= fsm.Level4 {
		return
	}
	status, answer, err = ask(t, c, n, today, "PATCH", "/v1/conversations/tea", `{"post":"admins"}`)
	if status != http.StatusBadRequest || !strings.Contains(answer, "level 4") {
		t.Errorf("setting post on %s at level %d returned %d %s %v, want 400 and the required level", n.ID, level, status, answer, err)
	}
	if level >= fsm.Level3 {
		return
	}
	refusesFiles(t, c, n)
	if level >= fsm.Level2 {
		return
	}
	for _, tt := range []struct {
		user         chat.UserID
		method, path string
		body         string
		status       int
	}{
		{today, "GET", "/v1/feed", "", http.StatusServiceUnavailable},
		{today, "POST", "/v1/marks", `{"marks":[{"conv":"tea","read":1},{"conv":"work","read":1}]}`, http.StatusServiceUnavailable},
		{today, "PATCH", "/v1/feed/tea", `{"pinned":true}`, http.StatusServiceUnavailable},
		{today, "PATCH", "/v1/feed/work", `{"pinned":true}`, http.StatusServiceUnavailable},
		{today, "POST", "/v1/conversations/tea/members", fmt.Sprintf(`{"changes":[{"user":%q,"role":"writer"}]}`, foreign), http.StatusBadRequest},
		{foreign, "GET", "/v1/conversations/tea", "", http.StatusForbidden},
		{"", "POST", "/v1/login", `{"user":"today","password":"correct horse"}`, http.StatusServiceUnavailable},
		{today, "PUT", "/v1/profile", `{"name":"Today"}`, http.StatusServiceUnavailable},
	} {
		status, answer, err := ask(t, c, n, tt.user, tt.method, tt.path, tt.body)
		if err != nil || status != tt.status || !strings.Contains(answer, "chatnode upgrade") && !strings.Contains(answer, "update it") {
			t.Errorf("%s %s at level 1, asked %s: %d %s %v, want %d and what helps", tt.method, tt.path, n.ID, status, answer, err, tt.status)
		}
	}
}

// raise puts the newest level to use, as an operator does.
func raise(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	clustertest.Until(t, "the upgrade is finalized", func() error { // it is refused while a busy node is late with its status
		out, errs, code := clustertest.Run(t, "upgrade", "--finalize", "--addr", c.Nodes[0].URL(), "--token", c.AdminToken(t))
		if code != 0 {
			return fmt.Errorf("code %d: %s%s", code, out, errs)
		}
		return nil
	})
}

// finalize raises the cluster to the newest level and kills a leader while the old
// conversations get their new rows. What was written before there were marks counts as read; later
// messages stay unread.
func finalize(t *testing.T, c *clustertest.Cluster, talk *talk, from fsm.Level) {
	t.Helper()
	before, unread := talk.heads(t), uint64(0)
	if from >= fsm.Level2 {
		unread = 1
	}
	leader := c.Leader(t, 1)
	raise(t, c)
	status, answer, err := ask(t, c, leader, silent, "GET", "/v1/feed", "")
	leader.Kill(t)
	if err != nil || status == http.StatusOK {
		t.Logf("all conversations had their rows before the leader was killed: %d %.200s %v", status, answer, err)
	}
	leader.Start(t)
	c.WaitHealthy(t)
	talk.joinedBy(t, foreign)
	talk.goesOn(t)

	for _, n := range c.Nodes {
		rows := feedOf(t, c, n, silent)
		for i := range quietConvs(from) {
			if row, ok := rows[quiet(i)]; !ok || row.Unread != unread {
				t.Fatalf("the feed that %s gives has %+v for %s, want %d unread", n.ID, row, quiet(i), unread)
			}
		}
		for conv, head := range before {
			if row := rows[conv]; (row.Read >= head) != (from < fsm.Level2) {
				t.Errorf("the feed that %s gives has %+v for %s, which had %d entries at level %d", n.ID, row, conv, head, from)
			}
		}
	}
}

// staysOut starts a node of the released version on a directory of the newest level.
func staysOut(t *testing.T, n *clustertest.Node, old release) {
	t.Helper()
	if old.level == fsm.LevelMax {
		return // it knows that level
	}
	advice := "start the newer version"
	if old.level == fsm.Level1 {
		advice = "use the newer binary"
	}
	n.Binary = old.binary
	n.Launch(t)
	if code := n.Wait(t); code != 1 || !strings.Contains(n.Tail(1), advice) {
		t.Errorf("%s ended with %d: %s", old.version, code, n.Tail(1))
	}
}

// keepsName tries to register the name of a user who has come by tokens so far.
func keepsName(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, user chat.UserID) {
	t.Helper()
	invitation := strings.TrimSpace(command(t, n, "user", "invite", "--addr", n.URL(), "--token", c.AdminToken(t)))
	status, answer, err := ask(t, c, n, "", "POST", "/v1/register", fmt.Sprintf(`{"user":%q,"password":"correct horse","invitation":%q}`, user, invitation))
	if err != nil || status != http.StatusConflict || !strings.Contains(answer, "taken") {
		t.Errorf("somebody registers as %s: %d %s %v, want that the name is taken", user, status, answer, err)
	}
}

// feedRow is what counts of a conversation in a feed.
type feedRow struct {
	Conv   chat.ConvID `json:"conv"`
	Head   chat.Seq    `json:"head"`
	Read   chat.Seq    `json:"read"`
	Unread uint64      `json:"unread"`
}

// feedOf reads the whole feed of a user, as soon as the cluster has it.
func feedOf(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, user chat.UserID) map[chat.ConvID]feedRow {
	t.Helper()
	rows := map[chat.ConvID]feedRow{}
	before := ""
	clustertest.Until(t, "the whole feed of "+string(user), func() error {
		for {
			status, answer, err := ask(t, c, n, user, "GET", "/v1/feed?limit=200&before="+url.QueryEscape(before), "")
			if err != nil || status != http.StatusOK {
				return fmt.Errorf("%d %s %w", status, answer, err)
			}
			var page struct {
				Before  string    `json:"before"`
				Partial bool      `json:"partial"`
				Rows    []feedRow `json:"rows"`
			}
			if err := json.Unmarshal([]byte(answer), &page); err != nil {
				return err
			}
			if page.Partial {
				return errors.New("a part is missing")
			}
			for _, r := range page.Rows {
				rows[r.Conv] = r
			}
			if before = page.Before; before == "" {
				return nil
			}
		}
	})
	return rows
}
