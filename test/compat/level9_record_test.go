//go:build e2e

package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var level9Flags = []string{"--calls-listen", "127.0.0.1:0"}

// level9Content writes a member who starts with unread messages, a message that reads nothing, a seen mention, and a read and an unread reaction.
var level9Content = []request{
	{"ora", "POST", convPath, `{"conv":"patio","kind":"group","policy":"all"}`},
	{"ora", "POST", patioPath + "/messages", `{"text":"Is anyone there?"}`}, // seq 2
	{"ora", "POST", patioPath + "/members", `{"changes":[{"user":"quin","role":"writer"}],"unread":true}`},
	{"ora", "POST", patioPath + "/messages", `{"text":"Welcome, @quin","mentions":["quin"]}`}, // seq 4
	{"quin", "POST", patioPath + "/messages", `{"text":"Back soon","keep_unread":true}`},
	{"quin", "PUT", patioPath + "/messages/4/seen", ""},
	{"quin", "PUT", patioPath + "/messages/2/reaction", `{"text":"👋","action":"add"}`},
	{"quin", "PUT", patioPath + "/messages/4/reaction", `{"text":"🙏","action":"add"}`},
	{"ora", "POST", patioPath + "/reacted/read", `{"target":2,"read":7}`},
}

// writeLevel9 writes level9Content. Like [writeLevel5], it must be called before a default channel exists.
func writeLevel9(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	for _, r := range level9Content {
		r.must(t, c, n)
	}
	if t.Failed() {
		t.FailNow()
	}
}

// writeLevel9 adds to the function of that name what needs a media port or an SMTP server: a missed and an answered call, and a visitor's address.
func (r recorder) writeLevel9(smtp *emailtest.Server) {
	writeLevel9(r.t, r.c, r.n)
	r.joinCall("ora", endedCallsPath, `{"to":"quin"}`)()
	oraLeaves := r.joinCall("ora", endedCallsPath, `{"video":true}`)
	r.joinCall("quin", endedCallsPath, `{}`)()
	oraLeaves()

	request{"ora", "POST", convPath, `{"conv":"ticket","kind":"group","members":[{"user":"caller","role":"writer"}]}`}.must(r.t, r.c, r.n)
	request{visitor, "POST", ticketPath + "/email", `{"to":"` + visitorAddress + `","page":"http://127.0.0.1/help"}`}.must(r.t, r.c, r.n)
	link, err := url.Parse(smtp.Next(r.t, visitorAddress).Links[0])
	noError(r.t, err)
	form := strings.NewReader(url.Values{"token": {link.Fragment}}.Encode())
	confirm, err := http.NewRequestWithContext(r.t.Context(), http.MethodPost, r.n.URL()+link.Path, form)
	noError(r.t, err)
	confirm.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	confirm.Close = true
	response, err := http.DefaultClient.Do(confirm)
	noError(r.t, err)
	noError(r.t, response.Body.Close()) // level9Reads shows whether the address is stored
}

// joinCall starts or joins the call of a conversation, without media.
func (r recorder) joinCall(user chat.UserID, path, body string) (leave func()) {
	var joined struct {
		Call   struct{ ID chat.Seq }
		SeatID string `json:"seat_id"`
	}
	noError(r.t, json.Unmarshal([]byte(request{user, "POST", path + "/call", body}.must(r.t, r.c, r.n)), &joined))
	return func() {
		request{user, "POST", path + "/call/leave", fmt.Sprintf(`{"call":%d,"seat_id":%q}`, joined.Call.ID, joined.SeatID)}.must(r.t, r.c, r.n)
	}
}

// backUpEncrypted runs the release's backup command for the encrypted destination. The first call generates its key.
func (r recorder) backUpEncrypted(flags ...string) {
	keyFile := filepath.Join(r.dir, backupKeyFile)
	key, err := os.ReadFile(keyFile)
	if err != nil {
		generated, err := age.GenerateX25519Identity()
		noError(r.t, err)
		key = []byte(generated.String())
		noError(r.t, os.WriteFile(keyFile, key, 0o600))
	}
	identity, err := age.ParseX25519Identity(string(key))
	noError(r.t, err)
	args := []string{"backup", filepath.Join(r.dir, encryptedBackupDir), "--layout", "tables", "--recipient", identity.Recipient().String()}
	r.run(operator, append(args, flags...)...)
}
