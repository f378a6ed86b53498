//go:build e2e

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// level4Content writes the entries and rows of level 4 that never expire, so that their hashes stay the same for years.
var level4Content = []request{
	{"ida", "POST", convPath, `{"conv":"news","kind":"channel","title":"News","listed":true,"invite":"members","data":{"floor":2}}`},
	{"ida", "POST", newsPath + "/messages", `{"text":"Your order has shipped","data":{"order":17}}`}, // seq 3; the settings are an entry too
	{"ida", "POST", newsPath + "/messages", `{"text":"The harvest","more":true}`},
	{"ida", "PATCH", newsPath + "/messages/4", `{"text":"The harvest is in","content_type":"text/markdown"}`},
	{"troll", "POST", newsPath + "/join", ""},
	{"troll", "POST", newsPath + "/messages", `{"text":"Buy cheap kettles"}`}, // seq 7
	{"jon", "POST", newsPath + "/join", ""},
	{"ida", "PATCH", newsPath, `{"policy":"all","share_history":true}`},
	{"jon", "POST", newsPath + "/messages/7/report", `{"reason":"advertising"}`},
	{operator, "POST", "/v1/admin/reports/resolve", `{"id":2,"actions":["ban","delete_all"],"reason":"spam"}`},
	{"jon", "POST", newsPath + "/messages/3/report", `{"reason":"off topic"}`},
	{"ida", "PATCH", newsPath, `{"post":"admins","everyone":"members"}`},
	{"ida", "PUT", "/v1/profile", `{"name":"Ida"}`},
	{"ida", "PUT", "/v1/profile/data", `{"data":{"team":"support"}}`},
	{"ida", "PUT", "/v1/profile/status", `{"emoji":"🌱","text":"In the garden"}`},
	{"ida", "PUT", "/v1/do-not-disturb", `{"until_ms":` + farFuture + `,"schedule":{"zone":"Europe/Berlin","days":[1,2],"start":"22:00","end":"07:00"}}`},
	{operator, "POST", "/v1/admin/users/import", `{"users":[{"user":"old-timer","origin":"irc:old-timer","name":"Old Timer"}]}`},
	{operator, "POST", "/v1/admin/import/lobby", `{"source":"irc:lobby","after":0,"last":true,"entries":[
		{"type":"create","time":1600000000000,"sender":"old-timer","kind":"channel","title":"Lobby","members":[{"user":"old-timer","role":"owner"}]},
		{"type":"message","time":1600000001000,"sender":"old-timer","text":"Hello from 2020"}]}`},
	{operator, "POST", "/v1/admin/channels/default", `{"conv":"news","default":true}`},
}

// writeLevel4 writes level4Content and a message of an incoming webhook, whose path it returns.
func writeLevel4(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) string {
	t.Helper()
	for _, r := range level4Content {
		r.must(t, c, n)
	}
	var hook struct{ Path string }
	noError(t, json.Unmarshal([]byte(request{"ida", "POST", newsPath + "/incoming", `{"name":"Build bot"}`}.must(t, c, n)), &hook))
	request{"", "POST", hook.Path, `{"text":"Build 7 *passed*"}`}.must(t, c, n)
	if t.Failed() {
		t.FailNow()
	}
	clustertest.Until(t, "the banned user's message is deleted", func() error {
		if answer := (request{"ida", "GET", newsPath + "/entries?after=0", ""}).must(t, c, n); strings.Contains(answer, "kettles") {
			return errors.New(answer)
		}
		return nil
	})
	return hook.Path
}

// writeLevel4 adds to the function of that name what needs an identity provider, and what a running node changes as time
// passes: a restriction, the change stream and a cluster webhook.
func (r recorder) writeLevel4() (incomingWebhook string) {
	var delivered atomic.Bool
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { delivered.Store(true) }))
	r.t.Cleanup(receiver.Close)
	r.run(operator, "cluster", "changes", "enable")
	request{operator, "PUT", "/v1/admin/webhooks/archive", fmt.Sprintf(`{"url":%q}`, receiver.URL)}.must(r.t, r.c, r.n)
	incomingWebhook = writeLevel4(r.t, r.c, r.n)

	var users struct{ Resources []struct{ ID string } }
	noError(r.t, json.Unmarshal([]byte(request{scimClient, "GET", "/scim/v2/Users?filter=externalId+eq+%221001%22", ""}.must(r.t, r.c, r.n)), &users))
	for _, req := range []request{
		{"ida", "PUT", newsPath + "/restrictions/jon", `{"duration_ms":3600000,"reason":"cool down"}`},
		{"ida", "POST", convPath, `{"conv":"garden","kind":"channel"}`},
		{scimClient, "POST", "/scim/v2/Groups", fmt.Sprintf(`{"displayName":"Gardeners","members":[{"value":%q}]}`, users.Resources[0].ID)},
		{operator, "POST", "/v1/admin/scim/map", `{"group":"Gardeners","conv":"garden"}`},
	} {
		req.must(r.t, r.c, r.n)
	}
	clustertest.Until(r.t, "the webhook has delivered, and the SCIM group is in its channel", func() error {
		if answer := (request{"ida", "GET", convPath + "/garden/members", ""}).must(r.t, r.c, r.n); !strings.Contains(answer, "corp:1001") || !delivered.Load() {
			return fmt.Errorf("delivered: %v; members: %s", delivered.Load(), answer)
		}
		return nil
	})
	return incomingWebhook
}
