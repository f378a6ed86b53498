package compat

import (
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const newsPath = convPath + "/news"

// level4Reads read what level4_record_test.go writes.
var level4Reads = []featureRead{
	{"ida", newsPath, `"post":"admins"`},
	{"ida", newsPath + "/entries?after=0", `\"order\":17`},
	{"jon", newsPath + "/messages", "The harvest is in"},
	{"ida", newsPath + "/proof?seq=3", `"root"`},
	{"ida", newsPath + "/restrictions?user=troll", "spam"},
	{"jon", "/v1/channels", `"default":true`},
	{"jon", "/v1/users/ida", "In the garden"},
	{"ida", "/v1/profile", `"team":"support"`},
	{"ida", "/v1/do-not-disturb", `"until_ms":` + farFuture},
	{"old-timer", convPath + "/lobby/entries?after=0", "Hello from 2020"},
	{operator, "/v1/admin/reports", "off topic"},
	{operator, "/v1/admin/reports?state=resolved", "advertising"},
	{operator, "/v1/admin/scim/groups", "Gardeners"},
	{"corp:1001", convPath + "/garden", `"writer"`},
}

// continueLevel4 checks that the stored incoming webhook, ban, change stream and cluster webhook are still in effect.
func continueLevel4(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, want features) {
	t.Helper()
	request{"", "POST", want.IncomingWebhook, `{"text":"Build 8 passed"}`}.must(t, c, n)
	for r, shows := range map[request]string{
		{"jon", "GET", newsPath + "/messages", ""}:  "Build 8 passed",
		{"ida", "GET", newsPath + "/incoming", ""}:  `"state":"active"`,
		{operator, "GET", "/v1/admin/changes", ""}:  `"enabled":true`,
		{operator, "GET", "/v1/admin/webhooks", ""}: `"archive"`,
	} {
		if answer := r.must(t, c, n); !strings.Contains(answer, shows) {
			t.Errorf("%s returned %s, want it to contain %s", r.path, answer, shows)
		}
	}
	if status, answer, err := ask(t, c, n, "troll", "POST", newsPath+"/join", ""); status != http.StatusForbidden {
		t.Errorf("joining as a banned user returned %d %s %v, want 403", status, answer, err)
	}
}
