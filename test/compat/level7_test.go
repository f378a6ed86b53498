package compat

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	deskPath       = convPath + "/desk" // has mentions of a user group, and a webhook that was taken over
	userGroupsPath = "/v1/admin/user-groups"
)

// level7Secrets are the credentials that the recording node issued.
type level7Secrets struct {
	Webhook              string // its path
	TOTP                 string // the secret of gil's authenticator app
	UsedCode, UnusedCode string // two of gil's recovery codes
}

// level7Reads read what level7_record_test.go writes.
var level7Reads = []featureRead{
	{"zoe", "/v1/user-groups", "Support team"},
	{operator, userGroupsPath + "/support", `"anyone_can_mention":true`},
	{"wes", deskPath + "/user-groups/support", `"uma"`},
	{"zoe", deskPath + "/entries?after=0", "@support So is the scanner"},
	{"zoe", deskPath + "/proof?seq=2", `"root"`},
	{"zoe", "/v1/mentions?conv=desk", "The printer is down"},
	{"uma", convPath + "/porch", `"pin_messages":"members"`},
	{operator, "/v1/admin/two-factor", `"require":"admins"`},
}

func loginWithCode(code string) request {
	return request{"", "POST", "/v1/login", fmt.Sprintf(`{"user":"gil","password":"correct horse","second_factor":{"code":%q}}`, code)}
}

// continueLevel7 checks that the stored second factor, two-factor policy, webhook and user group are still in effect.
func continueLevel7(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, secrets level7Secrets) {
	t.Helper()
	code, err := totp.GenerateCode(secrets.TOTP, time.Now().Add(30*time.Second)) // a fresh recording has used up the current code
	noError(t, err)
	for _, e := range []expectation{
		{request{"", "POST", "/v1/login", `{"user":"gil","password":"correct horse"}`}, http.StatusForbidden, "second_factor_required"},
		{loginWithCode(code), http.StatusOK, `"token"`},
		{loginWithCode(secrets.UnusedCode), http.StatusOK, `"token"`},
		{loginWithCode(secrets.UsedCode), http.StatusForbidden, "wrong_code"},
		{request{"", "POST", "/v1/login", `{"user":"pat","password":"battery staple"}`}, http.StatusForbidden, "second_factor_setup_required"},
		{request{operator, "POST", "/v1/admin/two-factor", `{"require":"off"}`}, http.StatusOK, `"off"`},
		{request{"", "POST", secrets.Webhook, `{"text":"Out of paper"}`}, http.StatusOK, "ok"},
		{request{"zoe", "GET", "/v1/feed?unread=true&convs=desk&last=true", ""}, http.StatusOK, "Out of paper"},
		{request{"wes", "POST", deskPath + "/messages", `{"text":"@support Any news?","mentions":["support"]}`}, http.StatusCreated, `"seq"`},
	} {
		e.check(t, c, n)
	}
	featureRead{"zoe", "/v1/mentions?conv=desk", "Any news?"}.await(t, c, n)
}
