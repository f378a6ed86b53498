package access

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// What a confined token may do in a public channel whose members can invite. Compare listedChannels.
const confinedInListedChannels = `
                 admin          writer         reader         former         visitor

history          1-6            1-6            1-6            not_found      not_found
subscribe        1-6            1-6            1-6            not_found      not_found
info             ok             ok             ok             not_found      not_found
list members     ok             ok             ok             not_found      not_found
send             ok             ok             forbidden      forbidden      not_found
leave            ok             ok             ok             forbidden      not_found
join             forbidden      forbidden      forbidden      forbidden      forbidden
invite           forbidden      forbidden      forbidden      forbidden      forbidden
add a webhook    forbidden      forbidden      forbidden      forbidden      forbidden
ban a writer     forbidden      forbidden      forbidden      forbidden      forbidden
`

// The cases share a workspace in which gil has a member's account, but confined tokens.
func TestConfinedTokens(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.must("root", "POST", "/v1/admin/users/guest", `{"user":"gil","guest":false}`)
	free := w.tokenOf("gil")
	w.confined = "gil"
	socket := w.socket("gil")
	socket(`{"type":"hello"}`, `"guest":true`)
	w.expect(200, `"restricted":true,"guest":true,"confined":true`, "gil", "GET", "/v1/me", "")
	w.expect(200, "Tom Host", "gil", "GET", "/v1/users/tom", "")
	for _, path := range []string{"/v1/conversations/general/entries", "/v1/users/eve", "/v1/search?q=margin&conv=general"} { // also fills the caches
		w.expect(200, "lassified", free, "GET", path, "")
	}

	w.expect(403, "a confined token cannot add", "gil", "POST", "/v1/conversations/project/members", `{"changes":[{"user":"eve","role":"reader"}]}`)
	learnsNothing(t, w)
	confinedRoles(t, *w.cluster)
	derivedAccessStaysConfined(t, w)
	permissionPush(t, w.cluster)
	goClientsUseBoundToken(t, w.cluster)

	// The connection has outlasted the checks of its account, and a renewal cannot change its access.
	socket(`{"type":"hello","token":"`+w.tokenOf("gil")+`"}`, `"guest":true`)
	w.confined = ""
	same := w.restrictedTo(auth.Read|auth.Send|auth.Manage|auth.Direct|auth.Profile).token(t, "gil")
	w.confined = "gil"
	socket(`{"type":"hello","token":"`+same+`"}`, `"forbidden"`)
	w.connect(same)(`{"type":"hello","token":"`+w.tokenOf("gil")+`"}`, `"forbidden"`)
	w.must("root", "POST", "/v1/admin/users/disable", `{"user":"gil","disabled":true}`)
	socket("", `"bye"`)
	w.expect(401, "", "gil", "GET", "/v1/me", "")

}

func confinedRoles(t *testing.T, c cluster) {
	t.Helper()
	roles, rows := parse(t, confinedInListedChannels)
	for _, k := range kinds() {
		if k.table != listedChannels {
			continue
		}
		for _, role := range roles {
			c.confined = callers[role][0]
			for transport := range transports {
				t.Run(role+"/"+transport, func(t *testing.T) { c.tryAll(t, &k, rows, role, c.confined, transport) })
			}
		}
	}
}

func derivedAccessStaysConfined(t *testing.T, w *workspace) {
	t.Helper()
	for _, path := range []string{"/v1/password", "/v1/email/verification", "/v1/admin/app-token"} {
		w.expect(403, "", "gil", "POST", path, "{}")
	}
	w.must("eve", "POST", "/v1/conversations/general/members", `{"changes":[{"user":"gil","role":"writer"}]}`)
	var made struct{ URL, ID, State, Cluster string }
	read := func(body string) {
		if err := json.Unmarshal([]byte(body), &made); err != nil {
			t.Fatal(err)
		}
	}
	read(strings.Trim(w.socket("gil")(`{"type":"hello"}`, `"welcome"`), "[]"))
	read(w.must("gil", "POST", "/v1/files/general/"+generalFile+"/link", ""))
	w.expect(200, "classified", "", "GET", made.URL, "")
	due := time.Now().Add(3 * time.Second)
	read(w.must("gil", "POST", "/v1/scheduled", `{"kind":"message","conv":"d~eve~gil","text":"later","due_ms":%d}`, due.UnixMilli()))
	w.must("eve", "POST", "/v1/conversations/general/members", `{"changes":[{"user":"gil","role":"none"}]}`)
	removedInTime := time.Now().Before(due)

	w.expect(404, "", "", "GET", made.URL, "")
	w.expect(404, "", "", "GET", "/v1/files/general/"+generalFile, "", "Cookie", "chatnode_files_"+made.Cluster+"="+w.tokenOf("gil"))
	wait.True(t, "the scheduled message to be settled", func() bool {
		read(w.must("gil", "GET", "/v1/scheduled/"+made.ID, ""))
		return made.State == "failed" || made.State == "sent"
	})
	if removedInTime && made.State == "sent" {
		t.Error("a scheduled message reached a user with whom the sender no longer shares a conversation")
	}
}

func permissionPush(t *testing.T, c *cluster) {
	t.Helper()
	const path, phone = "/v1/devices/phone/push", `{"kind":"apns","token":"ab","topic":"org.example.seller","sandbox":false}`
	push := c.restrictedTo(auth.Read | auth.Push)
	c.restrictedTo(auth.Read|auth.Send).expect(t, "forbidden", "pat", "PUT", path, phone)
	c.restrictedTo(auth.Push).expect(t, "forbidden", "pat", "PUT", path, phone)
	c.restrictedTo(auth.Read|auth.Profile).expect(t, "ok", "pat", "PUT", path, phone)
	push.expect(t, "ok", "pat", "PUT", path, phone)
	if got := push.request(t, "pat", "", "", &verb{method: "GET", path: path, fields: "{}"}); !strings.Contains(got.raw, `seller","sandbox":false`) {
		t.Errorf("the stored subscription is %s", got.raw)
	}
	push.expect(t, "invalid", "pat", "PUT", path, `{"kind":"apns","token":"ab","topic":"a\nb"}`)
	push.expect(t, "invalid", "pat", "PUT", path, `{"kind":"fcm","token":"ab","sandbox":true}`)
	push.expect(t, "forbidden", "pat", "PUT", path, `{"kind":"hook"}`)
	push.expect(t, "forbidden", "pat", "PUT", "/v1/profile", `{"name":"Support"}`)
	push.expect(t, "ok", "pat", "DELETE", path, "")

	receiver := httptest.NewTLSServer(http.NotFoundHandler())
	defer receiver.Close()
	profile := c.restrictedTo(auth.Read | auth.Profile)
	profile.expect(t, "ok", "pat", "PUT", path, `{"kind":"hook","endpoint":"`+receiver.URL+`","secret":"`+secret+`"}`)
	push.expect(t, "forbidden", "pat", "PUT", path, phone)
	push.expect(t, "forbidden", "pat", "DELETE", path, "")
	profile.expect(t, "ok", "pat", "DELETE", path, "")
}

func goClientsUseBoundToken(t *testing.T, c *cluster) {
	t.Helper()
	app, err := backend.New(backend.Config{Addresses: []string{c.url}, Secret: []byte(secret)})
	if err != nil {
		t.Fatal(err)
	}
	token, err := app.Token("pat", backend.TokenOptions{Confined: true, Device: "phone"})
	if err != nil {
		t.Fatal(err)
	}
	pat, err := client.Dial(t.Context(), []string{c.url}, client.StaticToken(token), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer pat.Close()
	if welcome := pat.Welcome(); !welcome.Guest || welcome.Device != "phone" {
		t.Errorf("the welcome is %+v", welcome)
	}
}
