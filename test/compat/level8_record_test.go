//go:build e2e

package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// level8Content writes a bot with a command, buttons, a click, two polls, nested custom data, and a device that two users share.
var level8Content = []request{
	{operator, "POST", "/v1/admin/users", `{"user":"barista","bot":true,"key_name":"till"}`},
	{"barista", "PUT", "/v1/profile/commands", `{"commands":[{"name":"brew","usage":"[tea]","about":"Brew a pot"}]}`},
	{"kai", "POST", convPath, `{"conv":"cafe","kind":"channel","data":{"table":{"number":4}},
		"members":[{"user":"barista","role":"writer"},{"user":"rex","role":"admin"}]}`},
	{"kai", "POST", cafePath + "/messages", `{"text":"@barista /brew sencha","mentions":["barista"]}`}, // seq 3; the settings are an entry too
	{"barista", "POST", cafePath + "/messages", `{"text":"Which size?","buttons":[{"label":"Cup","value":"cup"},{"label":"Pot","value":"pot"}]}`},
	{"kai", "POST", cafePath + "/messages", `{"text":"Cup","target":4,"click":"cup"}`},
	{"barista", "PATCH", cafePath + "/messages/4", `{"text":"One cup","buttons":[{"label":"Cancel","value":"cancel","style":"danger"}]}`},

	{"kai", "POST", cafePath + "/messages", `{"text":"Which cake?","poll":{"options":["Apple","Plum"]}}`}, // seq 7
	{"kai", "POST", cafePath + "/messages", `{"text":"Which days?","poll":{"options":["Monday","Friday"],"multiple":true}}`},
	{"kai", "PUT", cafePath + "/messages/7/reaction", `{"text":"1️⃣","action":"add"}`},
	{"kai", "PUT", cafePath + "/messages/8/reaction", `{"text":"1️⃣","action":"add"}`},
	{"kai", "PUT", cafePath + "/messages/8/reaction", `{"text":"2️⃣","action":"add"}`},
	{"kai", "POST", cafePath + "/messages/8/close", ""},

	{"mo", "PUT", sharedPushPath, sharedSubscription},
	{"nia", "PUT", sharedPushPath, sharedSubscription},
}

// writeLevel8 writes level8Content, and stops an incoming webhook by removing its creator. It returns that webhook.
// Like [writeLevel5], it must be called before a default channel exists.
func writeLevel8(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) incomingWebhook {
	t.Helper()
	for _, r := range level8Content {
		r.must(t, c, n)
	}
	var hook incomingWebhook
	noError(t, json.Unmarshal([]byte(request{"rex", "POST", cafePath + "/incoming", `{"name":"Oven"}`}.must(t, c, n)), &hook))
	request{"kai", "POST", cafePath + "/members", `{"changes":[{"user":"rex","role":"none"}]}`}.must(t, c, n)
	if t.Failed() {
		t.FailNow()
	}
	return hook
}

// writeLevel8 adds to the function of that name what needs an identity provider or falls due later: an account that is linked to SSO and has
// a sign-in history, an account that awaits its identity, and messages that are scheduled for the same time.
func (r recorder) writeLevel8() incomingWebhook {
	hook := writeLevel8(r.t, r.c, r.n)
	must := func(req request) string { return req.must(r.t, r.c, r.n) }
	must(request{operator, "POST", "/v1/admin/users", linLogin})
	must(request{operator, "POST", "/v1/admin/users", `{"user":"oli","password":"correct horse"}`})
	must(request{"", "POST", "/v1/login", linLogin})
	expectation{request{"", "POST", "/v1/login", `{"user":"lin","password":"wrong horse"}`}, http.StatusUnauthorized, "wrong_credentials"}.check(r.t, r.c, r.n)
	featureRead{operator, linSignInsPath, "sign_in_failed"}.await(r.t, r.c, r.n) // failures are stored in the background
	links := must(request{operator, "POST", "/v1/admin/users/link-sso",
		`{"users":[{"user":"lin","to":"staff:7a1"},{"user":"oli","to":"oli@example.org"}]}`})
	if !strings.Contains(links, `"state":"linked"`) || !strings.Contains(links, `"state":"waiting"`) {
		r.t.Fatalf("linking returned %s, want one linked and one waiting account", links)
	}

	must(request{"kai", "POST", convPath, `{"conv":"diary","kind":"group"}`}) // changes in a year, so no recorded response may show it
	due := time.Now().AddDate(1, 0, 0).UnixMilli()
	for _, text := range tiedMessages {
		must(request{"kai", "POST", "/v1/scheduled", fmt.Sprintf(`{"due_ms":%d,"kind":"message","conv":"diary","text":%q}`, due, text)})
	}
	return hook
}

// backUpTables runs the release's backup command for the destination with the layout tables.
func (r recorder) backUpTables(flags ...string) {
	r.run(operator, append([]string{"backup", filepath.Join(r.dir, tablesBackupDir), "--layout", "tables"}, flags...)...)
}
