//go:build e2e

package compat

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire/twofactor"
)

// level7Content writes user groups, their mentions in a message and in an edit, and an import with permissions.
var level7Content = []request{
	{operator, "POST", userGroupsPath, `{"handle":"helpers","name":"Support team","add":["zoe","vic","uma"]}`},
	{operator, "PATCH", userGroupsPath + "/helpers", `{"handle":"support","anyone_can_mention":true,"remove":["vic"]}`},
	{operator, "POST", userGroupsPath, `{"handle":"interns","add":["vic"]}`},
	{operator, "DELETE", userGroupsPath + "/interns", ""},

	{"wes", "POST", convPath, `{"conv":"desk","kind":"channel","members":[{"user":"vic","role":"admin"},{"user":"zoe","role":"writer"}]}`},
	{"wes", "POST", deskPath + "/messages", `{"text":"@support The printer is down","mentions":["support"]}`}, // seq 2
	{"wes", "POST", deskPath + "/messages", `{"text":"So is the scanner"}`},
	{"wes", "PATCH", deskPath + "/messages/3", `{"text":"@support So is the scanner","mentions":["support"]}`},

	{operator, "POST", "/v1/admin/import/porch", `{"source":"slack:porch","after":0,"last":true,"entries":[
		{"type":"create","time":1600000000000,"sender":"uma","kind":"channel","members":[{"user":"uma","role":"owner"}]},
		{"type":"settings","time":1600000001000,"sender":"uma","permissions":{"pin_messages":"members"}}]}`},
}

// writeLevel7 writes level7Content, a webhook that was taken over from a former member, gil's second factor and the two-factor policy.
// It needs the users of levels 5 and 6.
func writeLevel7(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) level7Secrets {
	t.Helper()
	for _, r := range level7Content {
		r.must(t, c, n)
	}
	var hook incomingWebhook
	noError(t, json.Unmarshal([]byte(request{"vic", "POST", deskPath + "/incoming", `{"name":"Printer"}`}.must(t, c, n)), &hook))
	request{"wes", "POST", deskPath + "/incoming/" + hook.ID + "/takeover", ""}.must(t, c, n)
	request{"wes", "POST", deskPath + "/members", `{"changes":[{"user":"vic","role":"none"}]}`}.must(t, c, n)

	account := &client.Account{Addresses: c.Addrs(), User: "gil", Password: "correct horse", Name: "Laptop"}
	gil, err := client.Dial(t.Context(), account.Addresses, account.Token, client.DefaultConfig())
	noError(t, err)
	challenge, err := gil.TOTPChallenge(t.Context())
	noError(t, err)
	code, err := totp.GenerateCode(challenge.TOTP.Secret, time.Now())
	noError(t, err)
	added, err := gil.AddFactor(t.Context(), twofactor.Proof{Challenge: challenge.Challenge, Code: code})
	noError(t, err)
	noError(t, gil.Close())
	secrets := level7Secrets{Webhook: hook.Path, TOTP: challenge.TOTP.Secret, UsedCode: added.RecoveryCodes[0], UnusedCode: added.RecoveryCodes[1]}
	loginWithCode(secrets.UsedCode).must(t, c, n)
	request{operator, "POST", "/v1/admin/two-factor", `{"require":"admins"}`}.must(t, c, n)
	if t.Failed() {
		t.FailNow()
	}
	return secrets
}
