//go:build e2e

package compat

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// level6Flags make a single node store the daily email quota and a list index in which conversations soon become dormant.
var level6Flags = []string{"--email-per-day", "1000", "--list-index-nodes", "1", "--list-index-quiet", "1s"}

// level6Content writes the entries and rows of level 6 that never expire.
var level6Content = []request{
	{operator, "POST", "/v1/admin/workspace", `{"name":"Tea House","logo":"` + pixelPNG + `"}`},
	{operator, "POST", "/v1/admin/emoji", `{"name":"gaiwan","image":"` + pixelPNG + `"}`},
	{operator, "POST", "/v1/admin/emoji", `{"name":"samovar","image":"` + pixelPNG + `"}`},
	{operator, "POST", "/v1/admin/emoji/remove", `{"name":"samovar"}`},
	{operator, "POST", "/v1/admin/users", `{"user":"pat","password":"correct horse","admin":true}`},
	{operator, "POST", "/v1/admin/users", `{"user":"gil","password":"correct horse","guest":true}`},

	{"pat", "POST", convPath, `{"conv":"studio","kind":"channel","title":"Studio","pin_messages":"members",
		"members":[{"user":"gil","role":"writer"},{"user":"wes","role":"writer"}]}`},
	{"gil", "POST", studioPath + "/messages", `{"text":"The first sketch"}`}, // seq 3; the settings are an entry too
	{"pat", "PATCH", studioPath, `{"set_topic":"members"}`},
	{"wes", "PUT", studioPath + "/messages/3/pin", ""},
	{"wes", "PATCH", studioPath, `{"topic":"Sketches"}`},
	{"wes", "PUT", studioPath + "/messages/3/reaction", `{"text":":gaiwan:","action":"add"}`},
}

// writeLevel6 writes level6Content. Like [writeLevel5], it must be called before a default channel exists.
func writeLevel6(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	for _, r := range level6Content {
		r.must(t, c, n)
	}
	if t.Failed() {
		t.FailNow()
	}
}

// writeLevel6 adds to the function of that name what expires, needs an SMTP server or is changed by a job: scheduled items in every lasting
// state, an invite link for guests, and a password reset that waits in an outbox.
func (r recorder) writeLevel6(smtp *emailtest.Server) {
	writeLevel6(r.t, r.c, r.n)
	must := func(req request) string { return req.must(r.t, r.c, r.n) }
	must(request{"wes", "POST", convPath, `{"conv":"annex","kind":"channel","members":[{"user":"pat","role":"admin"},{"user":"gil","role":"writer"}]}`})
	must(request{"wes", "POST", annexPath + "/invitations", `{"role":"writer","uses":5,"guest":true,"code":"` + inviteCode + `"}`})
	must(request{"pat", "POST", annexPath + "/incoming", `{"name":"Door bell"}`})
	must(request{"", "POST", "/v1/login", `{"user":"pat","password":"correct horse"}`}) // changing a password that was never used revokes nothing

	schedule := func(user chat.UserID, in time.Duration, fields string) (path string) {
		var item struct{ ID string }
		body := fmt.Sprintf(`{"due_ms":%d,%s}`, time.Now().Add(in).UnixMilli(), fields)
		noError(r.t, json.Unmarshal([]byte(must(request{user, "POST", "/v1/scheduled", body})), &item))
		return "/v1/scheduled/" + item.ID
	}
	const soon, year = 3 * time.Second, 365 * 24 * time.Hour
	schedule("wes", year, `"kind":"message","conv":"annex","text":"Happy anniversary"`)
	schedule("wes", year, `"kind":"reminder","text":"Renew the lease"`)
	must(request{"wes", "DELETE", schedule("wes", year, `"kind":"reminder","text":"Never mind"`), ""})
	fired := []featureRead{
		{"wes", schedule("wes", soon, `"kind":"message","conv":"studio","text":"Right on time"`), `"state":"sent"`},
		{"gil", schedule("gil", 3*soon, `"kind":"reminder","conv":"studio","target":3,"text":"Add color"`), `"state":"due"`}, // studio is dormant by then
		{"gil", schedule("gil", soon, `"kind":"message","conv":"annex","text":"Too late"`), `"state":"failed"`},
	}
	must(request{"wes", "POST", annexPath + "/members", `{"changes":[{"user":"gil","role":"reader"}]}`})
	for _, read := range fired {
		read.await(r.t, r.c, r.n)
	}

	smtp.Refuse(umaAddress, "451 4.7.1 Try again later")
	noError(r.t, (&client.Account{Addresses: r.c.Addrs()}).RequestPasswordReset(r.t.Context(), umaAddress))
}

// leaveWorkPending revokes pat's links and wakes a dormant conversation. The node must stop within a second, before its jobs delete the
// rows of that work. [TestStoredRowKinds] fails if it was too slow.
func (r recorder) leaveWorkPending(level fsm.Level) {
	change := `"password":"correct horse","new_password":"battery staple"`
	if level >= fsm.Level7 {
		change += `,"revoke_webhooks":true` // level 6 always revokes them
	}
	request{"pat", "POST", "/v1/password", "{" + change + "}"}.must(r.t, r.c, r.n)
	request{"wes", "POST", annexPath + "/messages", `{"text":"Closing time"}`}.must(r.t, r.c, r.n)
}
