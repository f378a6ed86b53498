//go:build e2e

package imports

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// permits checks the permissions of a conversation, in the order post, invite, everyone, pin_messages and set_topic.
func (c cluster) permits(t *testing.T, conv, want string) {
	t.Helper()
	info, err := c.app.Conversation(t.Context(), chat.ConvID(conv))
	must(t, err)
	contains(t, fmt.Sprint(info.Permissions), want)
}

func TestMissingInformationMakesNoMember(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	run := func(gus, old string) {
		c.run(t, 0, "import", "slack", "--latest", folder(t, map[string]string{
			"users.json": fmt.Sprintf(`[{"id":"ann","team_id":"T1"},{"id":"bob","team_id":"T1"},{"id":"partner","team_id":"T2","is_restricted":false},
				{"id":"gus"%s},{"id":"old"%s}]`, gus, old),
			"channels.json": `[{"id":"inner"},{"id":"mixed","creator":"gus","members":["gus","ann","bob"]},{"id":"outer","members":["partner","stranger"]}]`,
		}))
	}
	reads := func(want string, users ...chat.UserID) {
		t.Helper()
		for _, u := range users {
			contains(t, string(u)+" "+c.get(t, u, "/v1/conversations/inner"), want)
		}
	}
	const guest, member = `,"is_restricted":true`, `,"is_restricted":false`
	run(guest, `,"deleted":true`)
	c.shows(t, "mixed", `mixed "" public=true archived=false ann=owner bob=writer gus=writer`)
	c.shows(t, "outer", `outer "" public=true archived=false partner=writer stranger=writer`)
	c.run(t, 0, "user", "enable", "stranger")
	c.run(t, 0, "user", "guest", "ann")
	run(`,"deleted":true`+member, "")
	run("", "")
	reads("not_found", "ann", "gus", "old", "partner", "stranger")
	c.shows(t, "mixed", `mixed "" public=true archived=false ann=writer bob=owner gus=writer`)
	c.run(t, 0, "user", "guest", "partner", "--off")
	run(member, member)
	reads("inner", "bob", "gus", "old", "partner")
}

func TestTeamKeepsItsRightsAndDefaultChannels(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	general := append(room(t, "general", `,"is_general":true`, "ann bob", said(1, "ann", "one")), "--latest")
	c.run(t, 0, general...)
	c.permits(t, "general", "{ members members members members}")
	contains(t, c.run(t, 0, "channel", "list", "--default"), "general")
	must(t, c.app.SetDefaultChannel(t.Context(), "general", false))
	must(t, failure(c.app.UpdateConversation(t.Context(), "general", client.Changes{Invite: new(chat.PermitAdmins)})))
	contains(t, c.run(t, 0, general...), "New in this run: no changes")

	const roles = `{"type":"role","role":{"name":"channel_user","permissions":["create_post","use_channel_mentions","manage_public_channel_properties"]}}
		{"type":"scheme","scheme":{"name":"quiet","default_channel_user_role":{"permissions":[]}}}`
	for _, start := range []string{roles, ""} {
		c.run(t, 0, "import", "mattermost", "--latest", folder(t, map[string]string{"import.jsonl": start + `
			{"type":"channel","channel":{"team":"t","name":"town-square","type":"O"}}
			{"type":"channel","channel":{"team":"t","name":"news","type":"O","scheme":"quiet"}}
			{"type":"user","user":{"username":"gus","teams":[{"name":"t","channels":[{"name":"news","roles":"channel_guest channel_admin"}]}]}}`}))
		c.permits(t, "town-square", "{ admins members members members}")
		c.permits(t, "news", "{admins admins admins members members}")
	}
	c.shows(t, "news", `news "" public=true archived=false gus=writer`)
	if list := c.run(t, 0, "channel", "list", "--default"); strings.Contains(list, "general") || !strings.Contains(list, "town-square") {
		t.Errorf("the default channels are:\n%s", list)
	}
	c.check(t)
}

func TestGroupMessageFollowsItsMembers(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	group := func(name, address string) string {
		return fmt.Sprintf(`{"type":"user","user":{"username":%q,"email":"%s@example.org"}}
			{"type":"direct_post","direct_post":{"channel_members":["mo","zo",%[1]q],"user":"mo","message":"to %[2]s","create_at":1}}`+"\n", name, address)
	}
	both := group("bo.lund", "first") + group("bo", "newcomer")
	for _, lines := range []string{group("bo", "first"), group("bo.lund", "first"), both, both} {
		c.run(t, 0, "import", "mattermost", folder(t, map[string]string{"import.jsonl": lines}), userMap(t, "first@example.org,first"))
	}
	for user, text := range map[chat.UserID]string{"first": "to first", "bo": "to newcomer"} {
		feed := c.get(t, user, "/v1/feed")
		ids := regexp.MustCompile(`group-[\w-]+`).FindAllString(feed, -1)
		if len(ids) != 1 {
			t.Fatalf("%s has the conversations %s", user, feed)
		}
		if shown := c.visible(t, ids[0]); len(shown) != 2 || !strings.HasPrefix(shown[0], ` ""`) || !strings.HasSuffix(shown[1], text) {
			t.Errorf("%s sees %q, want no title and only %q", user, shown, text)
		}
		c.permits(t, ids[0], "{   members members}")
	}
}

func TestEmojiAreRecognized(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1}))
	var wide bytes.Buffer
	must(t, png.Encode(&wide, image.NewGray(image.Rect(0, 0, 2*chat.PictureSideMax, 1))))
	dir := folder(t, map[string]string{"wide.apng": wide.String(), "import.jsonl": `{"type":"emoji","emoji":{"name":"Blob","image":"wide.apng"}}
		{"type":"post","post":{"channel":"a","user":"zo","message":"hi :Blob: :Other:","create_at":1,"reactions":[{"user":"zo","emoji_name":"Blob"}]}}`})
	c.run(t, 0, "import", "mattermost", dir)
	contains(t, fmt.Sprint(c.entries(t, "a")), "hi :blob: :Other:", "zo :blob:")
	contains(t, c.run(t, 0, "workspace", "emoji", "add", dir), "added 1 ", "import.jsonl, which")
	contains(t, c.run(t, 0, "workspace", "emoji", "list"), "blob\nwide\n")
}
