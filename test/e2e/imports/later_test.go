//go:build e2e

package imports

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"uuid"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire/imports"
)

// room returns the arguments that import one Slack channel. The ID of each user is their name.
func room(t *testing.T, id, listing, members string, messages ...string) []string {
	t.Helper()
	return []string{"import", "slack", folder(t, map[string]string{
		"users.json":            `[{"id":"ann","name":"ann"},{"id":"bob","name":"bob"},{"id":"cy","name":"cy"},{"id":"dee","name":"dee"}]`,
		"channels.json":         fmt.Sprintf(`[{"id":%q,"members":%s%s}]`, id, encode(strings.Fields(members)), listing),
		id + "/2020-09-13.json": "[" + strings.Join(messages, ",") + "]",
	})}
}

// said returns a Slack message. Its time is in milliseconds after the start of the test exports.
func said(ms float64, user, text string, fields ...string) string {
	return fmt.Sprintf(`{"ts":%q,"user":%q,"text":%q%s}`, ts(1_600_000_000e6+int64(ms*1000)), user, text, strings.Join(fields, ""))
}

const (
	edited   = `,"edited":{"ts":"1600000000.001000"}`
	liked    = `,"reactions":[{"name":"+1","users":["bob"],"count":1}]`
	pinned   = `,"pinned_to":["C"]`
	inThread = `,"thread_ts":"1600000000.001000"`
	private  = `,"is_private":true`
)

func (c cluster) shows(t *testing.T, conv string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, c.visible(t, conv)); diff != "" {
		t.Errorf("%s (-want +got):\n%s", conv, diff)
	}
}

// change sends a user's request about the message with the given text.
func (c cluster) change(t *testing.T, user chat.UserID, method, conv, text, suffix string, body any) {
	t.Helper()
	var seq int64
	for _, e := range c.entries(t, conv) {
		if e.Type == "message" && e.Text == text {
			seq = e.Seq
		}
	}
	path := fmt.Sprintf("/v1/conversations/%s/messages/%d%s", conv, seq, suffix)
	must(t, c.app.Do(t.Context(), backend.Request{Method: method, Path: path, Body: body, User: user, Key: uuid.NewV4().String()}, nil))
}

func failure(_ chat.Ack, err error) error { return err }

func TestLaterExportRespectsChangesHere(t *testing.T) {
	t.Parallel()
	c, ctx := connect(t, clustertest.Start(t, clustertest.Config{Groups: 2})), t.Context()
	t.Run("messages", func(t *testing.T) {
		kept := said(3, "ann", "three", liked, pinned)
		c.run(t, 0, room(t, "talk", private, "ann bob", said(1, "ann", "one"), said(2, "ann", "two"), kept)...)
		c.change(t, "ann", http.MethodDelete, "talk", "one", "", nil)
		c.change(t, "ann", http.MethodPatch, "talk", "two", "", object{"text": "mine"})
		c.change(t, "ann", http.MethodDelete, "talk", "three", "/pin", nil)
		c.change(t, "bob", http.MethodPut, "talk", "three", "/reaction", object{"text": ""})
		must(t, failure(c.app.SendAs(ctx, "ann", client.Message{Conv: "talk", Text: "trial"})))
		must(t, failure(c.app.UpdateConversation(ctx, "talk", client.Changes{Topic: new("ours")})))
		before := c.entries(t, "talk")
		later := room(t, "talk", `,"topic":{"value":"theirs"}`, "ann bob", said(1, "ann", "One", edited, liked), said(2, "ann", "Two", edited), kept,
			said(4, "bob", "reply", inThread), said(5, "bob", "five"))
		dry := c.run(t, 0, append(later, "--dry-run")...)
		contains(t, dry, "New in this run: 2 messages.", "2  messages: older than entries", "1  messages: deleted or expired here", "1  edits: changed here")
		contains(t, c.run(t, 0, later...), strings.TrimPrefix(dry, "Would import:"))
		contains(t, c.get(t, "bob", "/v1/feed"), `"unread":1`)
		if diff := cmp.Diff(before, c.entries(t, "talk")[:len(before)]); diff != "" {
			t.Errorf("existing entries have changed:\n%s", diff)
		}
		c.change(t, "bob", http.MethodDelete, "talk", "five", "", nil)
		contains(t, c.get(t, "bob", "/v1/feed"), `"unread":1`)
		c.run(t, 0, append(later, "--latest")...)
		c.shows(t, "talk", `talk "ours" public=false archived=false ann=owner bob=writer`,
			"deleted", "2 ann: mine", "3 ann: three", "ann: trial", "4 bob: reply ->1", "deleted")
	})
	t.Run("a change during the import", func(t *testing.T) {
		c.run(t, 0, room(t, "race", "", "ann", said(1, "ann", "one"), said(2, "ann", "two"))...)
		var once sync.Once
		output, err := c.runThrough(t, room(t, "race", "", "ann bob", said(1, "ann", "One", edited), said(2, "ann", "Two", edited), said(3, "ann", "three")),
			func(_ string, forward, _ func()) bool {
				once.Do(func() {
					c.change(t, "ann", http.MethodPatch, "race", "one", "", object{"text": "mine"})
					c.change(t, "ann", http.MethodDelete, "race", "two", "", nil)
				})
				forward()
				return true
			})
		contains(t, fmt.Sprint(err, output), "<nil>", "New in this run: 1 message, 1 membership change.")
		c.shows(t, "race", `race "" public=true archived=false ann=owner bob=writer`, "1 ann: mine", "deleted", "3 ann: three")
	})
	t.Run("members", func(t *testing.T) {
		first := room(t, "board", private, "ann bob cy", said(1, "ann", "one"))
		c.run(t, 0, first...)
		must(t, failure(c.app.ChangeMembers(ctx, "board", chat.Change{User: "bob"})))
		must(t, c.app.Ban(ctx, "board", "dee", ""))
		contains(t, c.run(t, 0, room(t, "board", private, "ann bob dee", said(2, "ann", "secret"))...), "2  memberships: the users have left")
		contains(t, c.run(t, 0, first...), "1  memberships: an earlier import seems to have newer data")
		c.shows(t, "board", `board "" public=false archived=false ann=owner`, "1 ann: one", "2 ann: secret")
		if page := c.get(t, "cy", "/v1/conversations/board/messages"); strings.Contains(page, "secret") {
			t.Errorf("a user who has left in Slack reads %s", page)
		}
		contains(t, c.run(t, 0, append(first, "--latest")...), "New in this run: 1 membership change.")
	})
	t.Run("access", func(t *testing.T) {
		c.run(t, 0, room(t, "closed", "", "ann bob", said(1, "ann", "one"))...)
		must(t, failure(c.app.ChangeMembers(ctx, "closed", chat.Change{User: "cy", Role: chat.Writer})))
		later := room(t, "closed", private, "ann", said(2, "ann", "secret"))
		contains(t, c.run(t, 1, later...), "New in this run: no changes", "other members here, such as cy")
		must(t, failure(c.app.UpdateConversation(ctx, "closed", client.Changes{Open: new(false)})))
		must(t, failure(c.app.ChangeMembers(ctx, "closed", chat.Change{User: "bob", Role: chat.Admin})))
		contains(t, c.run(t, 0, later...), "New in this run: 1 message.", "1  memberships: ended in the export, but changed here")
		must(t, failure(c.app.UpdateConversation(ctx, "closed", client.Changes{Open: new(true)})))
		contains(t, c.run(t, 1, later...), "make it private here, and repeat")

		c.run(t, 0, room(t, "opened", private, "ann", said(1, "ann", "one"))...)
		c.change(t, "ann", http.MethodPatch, "opened", "one", "", object{"text": "secret"})
		contains(t, c.run(t, 0, room(t, "opened", "", "ann", said(2, "ann", "two"))...), "people have written in the private channel")
	})
	t.Run("split message", func(t *testing.T) {
		long, short := said(1, "ann", strings.Repeat("x", 99_000)), said(1, "ann", "short", `,"edited":{"ts":"1600000009"}`)
		for id, versions := range map[string][]string{"shrunk": {long, short, short}, "outdated": {short, long}} {
			for _, m := range versions {
				c.run(t, 0, room(t, id, "", "ann", m)...)
			}
		}
		c.shows(t, "shrunk", `shrunk "" public=true archived=false ann=owner`, "1 ann: short", "1 ann: [empty message]")
		c.shows(t, "outdated", `outdated "" public=true archived=false ann=owner`, "1 ann: short")
	})
	t.Run("deleted conversation", func(t *testing.T) {
		c.run(t, 0, room(t, "gone", "", "ann", said(1, "ann", "one"))...)
		must(t, failure(c.app.DeleteConversation(ctx, "gone")))
		renamed := room(t, "gone", `,"name":"back"`, "ann", said(1, "ann", "one"), said(2, "ann", "two"))
		contains(t, c.run(t, 0, renamed...), "0  messages", "1  conversations: deleted here")
		contains(t, c.get(t, "ann", "/v1/conversations/back"), "not_found")
		c.run(t, 0, append(renamed, "--include-deleted")...)
		contains(t, c.run(t, 0, renamed...), "already imported 1 of the 1")
	})
	t.Run("retention", func(t *testing.T) {
		c.run(t, 0, room(t, "brief", "", "ann", said(1, "ann", "one"))...)
		must(t, failure(c.app.UpdateConversation(ctx, "brief", client.Changes{RetentionMS: new(int64(24 * 3600e3))})))
		later := room(t, "brief", "", "ann", said(1, "ann", "One", edited), said(2, "ann", "two", inThread))
		contains(t, c.run(t, 0, later...), "New in this run: no changes", "1  messages: older than the retention period")
	})
	t.Run("erased user", func(t *testing.T) {
		c.run(t, 0, room(t, "erased", "", "dee ann", said(1, "dee", "one"), said(2, "ann", "two", inThread))...)
		must(t, c.app.EraseUser(ctx, "dee"))
		c.run(t, 0, room(t, "erased", "", "dee ann", said(1, "dee", "one"), said(2, "ann", "two", inThread), said(3, "dee", "3"), said(4, "ann", "4", inThread))...)
		clustertest.Until(t, "the erasure", func() error {
			const want = `[erased "" public=true archived=false ann=owner deleted 2 ann: two ->1 4 ann: 4 ->1]`
			if got := fmt.Sprint(c.visible(t, "erased")); got != want {
				return fmt.Errorf("the channel has %s", got)
			}
			return nil
		})
	})
	c.check(t)
}

func TestLaterExportIdentifiesMessagesAndChannels(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	c.run(t, 0, room(t, "a", `,"name":"old"`, "ann", said(1, "ann", "root"), said(2.25, "ann", "same"), said(3, "ann", "see <#a>"), said(4, "ann", "50%"))...)
	c.run(t, 0, room(t, "a", `,"name":"new"`, "ann", said(1, "USLACKBOT", "This message was deleted.", `,"subtype":"tombstone"`),
		said(2.5, "ann", "same"), said(3, "ann", "see <#a>"), said(4, "ann", "100%"), said(5, "ann", "reply", inThread))...)
	c.shows(t, "old", `new "" public=true archived=false ann=owner`,
		"deleted", "2 ann: same", "3 ann: see #old", "4 ann: 100%", "2 ann: same", "5 ann: reply ->1")

	// Mattermost has no channel IDs. The members of a channel that takes over a name must not get the history of its predecessor.
	w := newTeam(0)
	c.run(t, 0, "import", "mattermost", folder(t, w.mattermost(0)))
	w.channels[1].name = "renamed"
	w.channels = append(w.channels, &channel{name: "room1", private: true, members: []int{3}, posts: []*post{{timeUS: w.nowUS + 1e6, text: "new"}}})
	c.run(t, 0, "import", "mattermost", folder(t, w.mattermost(0)))
	contains(t, c.run(t, 0, "import", "mattermost", folder(t, w.mattermost(0))), "already imported 4 of the 4")
	c.shows(t, "room1", `renamed "" public=false archived=false user0=owner user1=writer`, "3000 user0: first", "4000 user0: first")
	w.channels[3].members, w.channels[3].posts = []int{2, 3}, []*post{{timeUS: w.nowUS + 2e6, text: "created again"}}
	contains(t, c.run(t, 1, "import", "mattermost", folder(t, w.mattermost(0))), "New in this run: no changes", "taken over its name")
	for _, name := range []string{"before", "after"} {
		c.run(t, 0, "import", "mattermost", folder(t, map[string]string{"import.jsonl": fmt.Sprintf(`{"type":"user","user":{"username":%q,"email":"x@example.org"}}
			{"type":"direct_post","direct_post":{"channel_members":[%[1]q],"user":%[1]q,"message":"note","create_at":1600000000000}}`, name)}))
	}
	if feed := c.get(t, "before", "/v1/feed"); strings.Contains(feed, "group-") || !strings.Contains(feed, "d~before~before") {
		t.Errorf("a new username has duplicated a direct conversation: %s", feed)
	}
	otherServer := strings.NewReplacer(`"user0`, `"other0`, `"user1`, `"other1`, "1600000", "1700000").Replace(w.mattermost(0)["import.jsonl"])
	contains(t, c.run(t, 1, "import", "mattermost", folder(t, map[string]string{"import.jsonl": otherServer})), "room0 was not imported", "another workspace")
}

func TestFailedDownloadsAreRetried(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	var allowed atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/a" && !allowed.Load() {
			w.WriteHeader(http.StatusForbidden)
		}
		fmt.Fprint(w, r.URL.Path[1:])
	}))
	defer server.Close()
	export := func(id, text string) []string {
		files := fmt.Sprintf(`,"files":[{"name":"x.txt","url_private":"%s/a"},{"name":"x.txt","url_private":"%[1]s/b"}]`, server.URL)
		return append(room(t, id, "", "ann", said(1, "ann", text, files, edited)), "--download-files", "--download-allow", "127.0.0.1")
	}
	contains(t, c.run(t, 1, export("stopped", "see")...), " 0  attachments\n", "cannot download x.txt", "--skip-failed-downloads")
	contains(t, c.run(t, 0, append(export("skipped", "see"), "--skip-failed-downloads")...), " 1  attachments\n", "1  attachments: ")
	contains(t, c.run(t, 1, export("skipped", "see")...), " 1  attachments\n", "cannot download x.txt")
	allowed.Store(true)
	for range 2 {
		contains(t, c.run(t, 0, export("stopped", "see")...), " 2  attachments\n")
		contains(t, c.run(t, 0, export("skipped", "look")...), " 2  attachments\n")
	}
	const a, b = " +x.txt/ca97", " +x.txt/3e23"
	c.shows(t, "stopped", `stopped "" public=true archived=false ann=owner`, "1 ann: see"+a+b)
	c.shows(t, "skipped", `skipped "" public=true archived=false ann=owner`, "1 ann: look\n[Attachment in a reply: x.txt]"+b, "1 ann:  ->1"+a)
	c.change(t, "ann", http.MethodDelete, "skipped", "", "", nil)
	contains(t, c.run(t, 0, export("skipped", "look")...), " 1  attachments\n", "New in this run: no changes")
	c.check(t)
}

func TestEditsThatSplitAMessageKeepItsAttachments(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "a") }))
	defer server.Close()
	file := fmt.Sprintf(`,"files":[{"name":"x.txt","url_private":%q}]`, server.URL)
	const short, long = 10, chat.TextRunesMax - 10
	for id, lengths := range map[string][]int{"grows": {short, long, short + 1, long + 1}, "shrinks": {long, short, long + 1}} {
		for _, length := range lengths {
			export := room(t, id, "", "ann", said(1, "ann", strings.Repeat("z", length), file, edited))
			export = append(export, "--latest", "--download-files", "--download-allow", "127.0.0.1")
			contains(t, c.run(t, 0, export...), " 1  attachments\n")
			contains(t, c.run(t, 0, export...), " 1  attachments\n", "New in this run: no changes")
			shown, want := strings.Join(c.visible(t, id), "\n"), min(length, 400) // visible shows 200 letters of each part
			if files, letters := strings.Count(shown, "x.txt"), strings.Count(shown, "z"); files != 1 || letters != want {
				t.Errorf("%s has %d files and %d letters, want 1 and %d", id, files, letters, want)
			}
		}
	}
	c.check(t)
}

func TestLaterExportRespectsSeveralPagesOfBans(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	c.run(t, 0, room(t, "a", "", "ann", said(1, "ann", "hello"))...)
	var banned []chat.UserID
	for i := range reads.RestrictionsPageMax {
		banned = append(banned, chat.UserID(fmt.Sprintf("banned%03d", i)))
	}
	banned = append(banned, "dee")
	for _, user := range banned {
		must(t, c.app.Ban(t.Context(), "a", user, ""))
	}
	c.run(t, 0, room(t, "a", "", "ann bob dee", said(2, "ann", "welcome"))...)
	c.shows(t, "a", `a "" public=true archived=false ann=owner bob=writer`, "1 ann: hello", "2 ann: welcome")
	must(t, c.app.Restrict(t.Context(), "a", "bob", time.Hour, ""))
	if log, err := c.app.ImportLog(t.Context(), "a", 0); err != nil || !cmp.Equal(banned, log.Banned) {
		t.Errorf("the log's bans, with error %v (-want +got):\n%s", err, cmp.Diff(banned, log.Banned))
	}
}

func TestImportIsFinishedAfterItsUserIsDeleted(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }))
	defer server.Close()
	day := "["
	for i := range imports.EntriesMax {
		day += said(float64(i), "eve", "secret") + ","
	}
	day += said(5000, "eve", "", fmt.Sprintf(`,"files":[{"name":"x.txt","url_private":%q}]`, server.URL))
	args := []string{"import", "slack", "--download-files", "--download-allow", "127.0.0.1", folder(t, map[string]string{
		"users.json":           `[{"id":"ann","name":"ann"},{"id":"eve","name":"eve"}]`,
		"channels.json":        `[{"id":"solo","members":["eve"]}]`,
		"dms.json":             `[{"id":"D1","members":["ann","eve"]}]`,
		"solo/2020-09-13.json": day + "]",
		"D1/2020-09-13.json":   day + "," + said(5001, "ann", "thanks") + "]",
	})}
	c.run(t, 1, args...)
	must(t, c.app.EraseUser(t.Context(), "eve"))
	contains(t, c.run(t, 0, args...), "1  public channels", "1  direct conversations", "New in this run: 1 message.")
	clustertest.Until(t, "the erasure", func() error {
		if strings.Contains(c.get(t, "ann", "/v1/conversations/d~ann~eve/messages"), "secret") {
			return errors.New("the messages are still readable")
		}
		return nil
	})
}
