//go:build e2e

package compat

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// level5Content writes the entries and rows of level 5 that no job changes soon after a start.
var level5Content = []request{
	{"vic", "POST", convPath, `{"conv":"town","kind":"channel","title":"Town","listed":true,"members_max":100000,
		"members":[{"user":"wes","role":"admin"},{"user":"zoe","role":"writer"}]}`},
	{"vic", "POST", townPath + "/messages", `{"text":"Which day for the fair?"}`}, // seq 3; the settings are an entry too
	{"wes", "POST", townPath + "/messages", `{"text":"Saturday","target":3,"only":"thread"}`},
	{"zoe", "PUT", townPath + "/messages/3/reaction", `{"text":"🎪","action":"add"}`},
	{"zoe", "PUT", townPath + "/messages/3/reaction", `{"text":"🎡","action":"add"}`},
	{"zoe", "PUT", townPath + "/messages/3/reaction", `{"text":"🍭","action":"add"}`},
	{"zoe", "PUT", townPath + "/messages/3/reaction", `{"text":"🎡","action":"remove"}`},
	{"vic", "PATCH", townPath, `{"members_max":50000}`},

	{"vic", "POST", convPath, `{"conv":"attic","kind":"channel","title":"Attic","listed":true}`},
	{"vic", "PATCH", convPath + "/attic", `{"archived":true}`},

	{operator, "POST", "/v1/admin/users/import", `{"users":[
		{"user":"uma","origin":"slack:U7","name":"Uma","email":"uma@example.org","slack_id":"U7","as_of":1600000005000},
		{"user":"yan","origin":"slack:U8","as_of":1600000005000}]}`},
	{operator, "POST", "/v1/admin/users/import", `{"users":[
		{"user":"uma","origin":"slack:U7","name":"Uma Rao","email":"uma@example.org","as_of":1600000009000},
		{"user":"yan","origin":"slack:U8","disabled":true,"as_of":1600000009000}]}`},
	{operator, "POST", "/v1/admin/users/import", `{"users":[{"user":"uma","origin":"irc:uma","alias":true}]}`},
	{"uma", "PUT", "/v1/email-notices", `{"enabled":false}`},
	{operator, "POST", forumImport, `{"source":"slack:forum","after":0,"last":true,"as_of":1600000005000,"entries":[
		{"type":"create","time":1600000000000,"sender":"uma","kind":"channel","title":"Forum","members":[{"user":"uma","role":"owner"}]},
		{"type":"message","time":1600000002000,"sender":"yan","text":"Hello","ref":17}]}`},
	{operator, "POST", forumImport, `{"source":"slack:forum","after":2,"extend":true,"as_of":1600000009000,"entries":[
		{"type":"message","time":1600000001000,"sender":"uma","text":"Found later","ref":18},
		{"type":"edit","time":1600000003000,"sender":"yan","target":2,"text":"Hello, all"}]}`},
}

// writeLevel5 writes level5Content, and a change that [renaming] must not undo. Call it before a default channel exists, which new
// accounts would join in the background.
func writeLevel5(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	for _, r := range level5Content {
		r.must(t, c, n)
	}
	renaming(t, c, n)
	request{"vic", "PUT", "/v1/profile", `{"name":"Victoria"}`}.must(t, c, n)
	if t.Failed() {
		t.FailNow()
	}
}

var deferredEmail = regexp.MustCompile(`chatnode_email_attempts_total\{.*"deferred".*\} [1-9]`)

// emailFlags returns the flags with which a node sends its email to smtp.
func emailFlags(smtp *emailtest.Server) []string {
	cfg := smtp.Config()
	return []string{"--email-smtp-url", cfg.SMTPURL, "--email-from", cfg.From, "--email-public-url", cfg.PublicURL, "--email-notice-delay", "1s"}
}

// writeLevel5 adds to the function of that name what needs an SMTP server, is large, or is changed by a job: a verified address, a password
// reset, a pending email notice, a conversation that is long enough for the sender index, and a deleted import.
func (r recorder) writeLevel5(smtp *emailtest.Server, alertsOfPassword bool) {
	writeLevel5(r.t, r.c, r.n)
	must := func(req request) { req.must(r.t, r.c, r.n) }
	ctx, eva := r.t.Context(), &client.Account{Addresses: r.c.Addrs(), User: "eva", Password: "correct horse", Name: "Laptop"}
	must(request{operator, "POST", "/v1/admin/users", fmt.Sprintf(`{"user":"eva","password":%q}`, eva.Password)})
	sdk, err := client.Dial(ctx, eva.Addresses, eva.Token, client.DefaultConfig())
	noError(r.t, err)
	noError(r.t, sdk.VerifyEmail(ctx, evaAddress, eva.Password))
	noError(r.t, sdk.ConfirmEmail(ctx, smtp.Next(r.t, evaAddress).Links[0]))
	noError(r.t, sdk.Close())
	noError(r.t, eva.RequestPasswordReset(ctx, evaAddress))
	_, err = (&client.Account{Addresses: eva.Addresses, Password: evaPassword, Name: "Phone"}).ResetPassword(ctx, smtp.Next(r.t, evaAddress).Links[0])
	noError(r.t, err)
	if alertsOfPassword {
		smtp.Next(r.t, evaAddress)
	}
	smtp.Refuse(evaAddress, "451 4.7.1 Try again later")
	must(request{"vic", "POST", convPath + "/d~eva~vic/messages", fmt.Sprintf(`{"to":"eva","text":%q}`, unreadText)})
	clustertest.Until(r.t, "the notice is deferred", func() error {
		if metrics := (request{"", "GET", "/metrics", ""}).must(r.t, r.c, r.n); !deferredEmail.MatchString(metrics) {
			return errors.New("the metrics count no deferred email")
		}
		return nil
	})

	const (
		create  = `{"type":"create","time":1600000000000,"sender":"uma","kind":"channel","members":[{"user":"uma","role":"owner"}]}`
		message = `{"type":"message","time":1600000000000,"sender":%q,"text":%q}`
		batch   = 512
	)
	entries := []string{create}
	for len(entries) < rows.SegmentEntries {
		entries = append(entries, fmt.Sprintf(message, "uma", "."))
	}
	entries[rows.SegmentEntries/2] = fmt.Sprintf(message, "yan", indexedText)
	for after := 0; after < len(entries); after += batch {
		must(request{operator, "POST", "/v1/admin/import/annals", fmt.Sprintf(`{"source":"slack:annals","after":%d,"last":%t,"entries":[%s]}`,
			after, after+batch == len(entries), strings.Join(entries[after:after+batch], ","))})
	}
	must(request{operator, "POST", "/v1/admin/import/scraps", `{"source":"slack:scraps","after":0,"last":true,"entries":[` + create + `]}`})
	must(request{"uma", "DELETE", convPath + "/scraps", ""})
}
