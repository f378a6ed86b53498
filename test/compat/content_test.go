//go:build e2e

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// level2Content writes the entries and rows that came with level 2. No retention may fall due
// later, since the directories are kept for years.
var level2Content = []request{
	{"ann", "POST", convPath, `{"conv":"club","kind":"group","title":"Club","members":[{"user":"eve","role":"admin"},{"user":"helper","role":"writer"}]}`},
	{"ann", "POST", convPath + "/club/messages", `{"text":"Which pot?"}`}, // seq 2
	{"eve", "POST", convPath + "/club/messages", `{"text":"the red one","target":2}`},
	{"ann", "POST", convPath + "/club/messages", `{"text":"@eve this?","target":3,"mentions":["eve"]}`},
	{"ann", "POST", convPath + "/club/messages", `{"text":"a mistake"}`},
	{"ann", "POST", convPath + "/club/messages", `{"attachments":[{"name":"pot.png","type":"image/png","size":9,"url":"https://example.org/pot.png"}]}`},
	{"ann", "PATCH", convPath + "/club/messages/2", `{"text":"Which teapot?"}`},
	{"ann", "DELETE", convPath + "/club/messages/5", ""},
	{"eve", "PUT", convPath + "/club/messages/2/reaction", `{"text":"🍵"}`},
	{"ann", "PUT", convPath + "/club/messages/2/reaction", `{"text":"❤️"}`},
	{"ann", "PUT", convPath + "/club/messages/3/pin", ""},
	{"ann", "POST", convPath + "/club/invitations", `{"role":"writer","uses":5,"code":"` + inviteCode + `"}`},
	{foreign, "POST", convPath + "/club/accept", `{"code":"` + inviteCode + `"}`},
	{"gus", "POST", convPath + "/club/accept", `{"code":"` + inviteCode + `"}`},
	{"ann", "PATCH", convPath + "/club", `{"topic":"Pots","avatar":"https://example.org/club.png","slow_ms":1000}`},
	{"eve", "POST", "/v1/marks", `{"marks":[{"conv":"club","read":3}]}`},
	{"ann", "PATCH", "/v1/feed/club", `{"pinned":true,"marked_unread":true,"muted_until":` + farFuture + `}`},
	{"ann", "POST", convPath + "/d~ann~eve/messages", `{"to":"eve","text":"between us"}`},
	{"ann", "PATCH", "/v1/feed/d~ann~eve", `{"archived":true,"blocked":true}`},
	{"ann", "POST", convPath, `{"conv":"gone","kind":"group"}`},
	{"ann", "DELETE", convPath + "/gone", ""},
	{"ann", "POST", convPath, `{"conv":"brief","kind":"channel"}`},
	{"ann", "POST", convPath + "/brief/messages", `{"text":"fleeting"}`},
	{"ann", "PATCH", convPath + "/brief", `{"retention_ms":1000,"open":true}`},

	{operator, "POST", "/v1/admin/users", `{"user":"dan","password":"correct horse"}`},
	{operator, "POST", "/v1/admin/users", `{"user":"fay","ticket":true}`},
	{operator, "POST", "/v1/admin/users", `{"user":"robot","bot":true,"key_name":"first","scopes":["read"]}`},
	{operator, "POST", "/v1/admin/users/disable", `{"user":"fay","disabled":true}`},
	{operator, "POST", "/v1/admin/users/delete", `{"user":"gus"}`},
	{"dan", "PUT", "/v1/addresses/dan@example.org", ""},
	{"", "POST", "/v1/login", login},
	{"dan", "PUT", "/v1/profile", `{"name":"Dan","about":"Likes tea"}`},
	{"dan", "PUT", "/v1/settings/presence", `"contacts"`},
	{"dan", "PUT", "/v1/contacts/ann", `{"name":"Annie"}`},
}

// writeLevel2 gives a node level2Content, and waits for what the node makes of it in the background.
func writeLevel2(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, service *pushtest.Server) {
	t.Helper()
	const push = "/v1/devices/laptop/push"
	var known struct{ Key string }
	if err := json.Unmarshal([]byte(request{"eve", "GET", push, ""}.must(t, c, n)), &known); err != nil {
		t.Fatal(err)
	}
	subscribe := func(user chat.UserID) {
		target := service.Hook(string(user), "0123456789abcdef")
		if user != "helper" {
			target = service.Subscribe(t, string(user), known.Key)
		}
		target.Site = ""
		body, _ := json.Marshal(target)
		request{user, "PUT", push, string(body)}.must(t, c, n)
	}
	subscribe("eve")
	subscribe("helper")
	for _, r := range level2Content {
		r.must(t, c, n)
	}
	subscribe("dan")
	for _, path := range []string{"/eve", "/helper"} {
		service.Await(t, path, func(d pushtest.Delivery) bool { return d.Path == path })
	}
	for path, gone := range map[string]string{"/brief/entries?after=0": "fleeting", "/club/marks": "gus"} {
		clustertest.Until(t, gone+" is gone", func() error {
			if answer := (request{"ann", "GET", convPath + path, ""}).must(t, c, n); strings.Contains(answer, gone) {
				return errors.New(answer)
			}
			return nil
		})
	}
	const century = 100 * 365 * 24 * 3600 * 1000
	request{"ann", "PATCH", convPath + "/brief", fmt.Sprintf(`{"retention_ms":%d}`, century)}.must(t, c, n)
}

// TestReleasedContent asks a release and today's version about copies of one directory. They answer
// alike, and all is still there, and works, once the newest level is in use.
func TestReleasedContent(t *testing.T) {
	t.Parallel()
	old := previousRelease(t)
	open := func(binary string) (*clustertest.Cluster, *clustertest.Node) {
		c, n := single(t, "segment", binary)
		unpack(t, stored(old, "segment-stopped.tgz"), n.Dir)
		n.Start(t, "--push-enabled") // it reaches no target: they are on loopback, which is not allowed
		return c, n
	}
	accept := func(c *clustertest.Cluster, n *clustertest.Node) int { // the invitation expires one day, for both
		status, _, _ := ask(t, c, n, "hal", "POST", convPath+"/club/accept", `{"code":"`+inviteCode+`"}`)
		return status
	}
	c, n := open(old.binary)
	want, accepted := readLevel2(t, c, n), accept(c, n)
	c, n = open(now)
	got := readLevel2(t, c, n)
	dropNewFields(got, want)
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("the answers differ (-%s +today):\n%s", old.version, d)
	}
	raise(t, c)
	readLevel2(t, c, n)
	if got := accept(c, n); got != accepted {
		t.Errorf("accepting the invitation: %d, and with %s %d", got, old.version, accepted)
	}
	for _, r := range []request{
		{"", "POST", "/v1/login", login},
		{"ann", "PATCH", convPath + "/club/messages/2", `{"text":"Which kettle?"}`},
		{"ann", "PUT", convPath + "/club/messages/2/reaction", `{"text":""}`},
		{"ann", "DELETE", convPath + "/club/messages/4", ""},
		{"eve", "DELETE", convPath + "/club/messages/3", ""},
	} {
		r.must(t, c, n)
	}
	n.Stop(t)
	check(t, n)
}
