//go:build e2e

package imports

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire/imports"
)

func TestExtensionWorksWithOtherFeatures(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), connect(t, clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 2}))
	send := func(after chat.Seq, entries ...imports.Entry) string {
		for i := range entries {
			entries[i].TimeMS, entries[i].Sender, entries[i].Ref = 1000, "eve", uint64(i)
		}
		return fmt.Sprint(c.app.Import(ctx, "old", imports.Batch{Source: "irc", After: after, Extend: true, Last: true, Entries: entries}))
	}
	send(0, imports.Entry{Type: imports.Create, Kind: "channel", Members: []imports.Member{{User: "ann", Role: "owner"}, {User: "bob", Role: "writer"}}})
	must(t, c.app.Do(ctx, backend.Request{
		Method: http.MethodPost, Path: "/v1/conversations/old/messages", Body: map[string]string{"text": "live"}, User: "ann", Idempotent: true,
	}, nil))
	send(1, imports.Entry{Type: imports.Settings, Archived: true})
	must(t, c.app.EnableChanges(ctx))
	start, err := c.app.ReadChanges(ctx, backend.ChangesOptions{})
	must(t, err)

	file := chat.ClientID{15: 1}
	must(t, c.app.Do(ctx, backend.Request{Method: http.MethodPut, Path: imports.FilePath("old", file), Query: url.Values{"user": {"eve"}}, Body: "plan"}, nil))
	for _, applied := range []bool{true, false} {
		contains(t, send(3, imports.Entry{Type: imports.Message, Text: "typo", Attachments: []chat.Attachment{{File: file.String(), Name: "plan.txt"}}},
			imports.Entry{Type: imports.Edit, Target: 4, Text: "corrected"}, imports.Entry{Type: imports.Settings, Set: []imports.Setting{imports.SetArchived}},
		), fmt.Sprintf("{%t irc 6 true}", applied))
	}
	contains(t, send(6, imports.Entry{Type: imports.Message, Attachments: []chat.Attachment{{File: chat.ClientID{15: 2}.String(), Name: "missing"}}}), "upload")
	contains(t, send(6, imports.Entry{Type: imports.Settings, Set: []imports.Setting{"color"}}), "set can contain only")
	clustertest.Until(t, "the edit is in the change stream and the search index", func() error {
		page, err := c.app.ReadChanges(ctx, backend.ChangesOptions{Cursor: start.Cursor})
		if found := c.get(t, "bob", "/v1/search?q=corrected"); !strings.Contains(found, `"seq":4`) || !strings.Contains(fmt.Sprint(page), "corrected") {
			return fmt.Errorf("found %s and %v: %w", found, page, err)
		}
		return nil
	})
	for after := chat.Seq(6); after < 9; after++ { // more than one page
		send(after, imports.Entry{Type: imports.Message, Text: strings.Repeat("🍵", 87_300)})
	}
	send(9, imports.Entry{Type: imports.Message, Text: strings.Repeat("x", 9000)})

	c.run(t, 0, "groups", "isolate", "old", "--wait")
	frontend := c.AddFrontend(t)
	frontend.Start(t)
	page, err := c.Get(frontend.URL()+imports.BatchPath("old"), c.AdminToken(t))
	must(t, err)
	frontend.Stop(t)
	var before imports.Log
	must(t, json.Unmarshal(page, &before))
	contains(t, c.run(t, 0, "cluster", "audit"), "import/old/get")

	c.Nodes[0].Restore(t, c.Backup(t), func() {}) // into another number of Raft groups
	after, err := c.app.ImportLog(ctx, "old", 0)
	if err != nil || before.Next != 9 || fmt.Sprint(before) != fmt.Sprint(after) || len(c.entries(t, "old")) != 10 {
		t.Errorf("the first page ends at %d, and at %d after the restore: %v", before.Next, after.Next, err)
	}
	contains(t, fmt.Sprint(c.app.Imports(ctx, "")), "[{old irc false}]")
	contains(t, c.get(t, "bob", "/v1/feed"), `"unread":1`)
	contains(t, c.get(t, "bob", "/v1/files/old/"+file.String()), "plan")
	c.Nodes[0].Stop(t)
	if stdout, stderr, code := clustertest.Run(t, "check", c.Nodes[0].Dir); code != 0 {
		t.Errorf("chatnode check: %s%s", stdout, stderr)
	}
}
