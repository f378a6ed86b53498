package access

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// identityCase names a linked person by their identity in one input. A step is "USER METHOD path body", or "USER frame object". In steps, ID
// stands for the identity, ACCOUNT for the account, and CONV for a channel that tom owns.
type identityCase struct {
	before []string
	step   string
	names  bool   // the step must fail and name the account; otherwise it must act on the person
	then   string // a step whose response shows that; by default the step itself
	want   string // what that response contains, or lacks after "!"; by default the account
}

func names(step string, before ...string) identityCase {
	return identityCase{before: before, step: step, names: true}
}

// skips is like names for a request about many users, which succeeds with a note for each.
func skips(step string) identityCase {
	return identityCase{step: step, want: "the account ACCOUNT; name that account instead"}
}

func acts(step, then, want string, before ...string) identityCase {
	return identityCase{before: before, step: step, then: then, want: want}
}

const (
	addAccount   = `tom POST conversations/CONV/members {"changes":[{"user":"ACCOUNT","role":"writer"}]}`
	addIdentity  = `{"changes":[{"user":"ID","role":"writer"}]}`
	accountSays  = `ACCOUNT POST conversations/CONV/messages {"text":"CONV"}`
	tomSays      = `tom POST conversations/CONV/messages {"text":"hello"}`
	listMembers  = `tom GET conversations/CONV/members`
	listBans     = `tom GET conversations/CONV/restrictions`
	ownMentions  = `ACCOUNT GET mentions?conv=CONV`
	setOwnName   = `ACCOUNT PUT profile {"name":"CONV"}`
	newUserGroup = `app POST admin/user-groups {"handle":"CONV","add":["ACCOUNT"]}`
	importedAs   = `app POST admin/import/CONV-2 {"source":"irc","entries":[{"type":"create","time":1,"sender":"tom","kind":"group"`
)

var (
	createEncrypted = `tom POST conversations {"conv":"d~~CONV","kind":"group",` + statement("tom") + `}`
	addEncrypted    = `"seen":2,"changes":[{"user":"ID","role":"writer"}],` + statement("tom ID") + `}`
)

// identityCases has a case for every input that is a user ID. TestEveryUserIDIsClassified checks that none is missing.
var identityCases = map[string]identityCase{
	"POST conversations members.user": acts(`app POST conversations {"conv":"CONV-2","kind":"group","members":[{"user":"ID","role":"owner"}]}`,
		`ACCOUNT GET conversations/CONV-2/members`, ""),
	"frame create members.user": acts(`tom frame {"type":"create","conv":"CONV-2","kind":"group","members":[{"user":"ID","role":"writer"}]}`,
		`ACCOUNT GET conversations/CONV-2/members`, ""),
	"POST conversations/{conv}/members changes.user": acts(`tom POST conversations/CONV/members `+addIdentity, listMembers, ""),
	"frame members changes.user": acts(`tom frame {"type":"members","conv":"CONV","changes":[{"user":"ID","role":"none"}]}`,
		listMembers, "!ACCOUNT", addAccount),
	"POST conversations/{conv}/keys changes.user": names(`tom POST conversations/d~~CONV/keys {`+addEncrypted, createEncrypted),
	"frame key changes.user":                      names(`tom frame {"type":"key","conv":"d~~CONV",`+addEncrypted, createEncrypted),

	"POST conversations to":                 names(`tom POST conversations {"kind":"direct","to":"ID"}`),
	"frame create to":                       names(`tom frame {"type":"create","kind":"direct","to":"ID"}`),
	"POST conversations/{conv}/messages to": names(`tom POST conversations/d~ID~tom/messages {"to":"ID","text":"hello"}`),
	"POST conversations/{conv}/call to":     names(`tom POST conversations/d~ID~tom/call {"to":"ID"}`),
	"frame send to":                         names(`tom frame {"type":"send","to":"ID","text":"hello"}`),

	"POST conversations/{conv}/messages mentions": acts(`tom POST conversations/CONV/messages {"text":"ping","mentions":["ID"]}`,
		ownMentions, "ping", addAccount),
	"frame send mentions": acts(`tom frame {"type":"send","conv":"CONV","text":"ping","mentions":["ID"]}`,
		ownMentions, "ping", addAccount),
	"PATCH conversations/{conv}/messages/{seq} mentions": acts(`tom PATCH conversations/CONV/messages/3 {"text":"ping","mentions":["ID"]}`,
		ownMentions, "ping", addAccount, tomSays),
	"frame edit mentions": acts(`tom frame {"type":"edit","conv":"CONV","target":3,"text":"ping","mentions":["ID"]}`,
		ownMentions, "ping", addAccount, tomSays),

	"PUT conversations/{conv}/bans/{user} {user}": acts(`tom PUT conversations/CONV/bans/ID`, listMembers, "!ACCOUNT", addAccount),
	"DELETE conversations/{conv}/bans/{user} {user}": acts(`tom DELETE conversations/CONV/bans/ID`, listBans, "!ACCOUNT",
		`tom PUT conversations/CONV/bans/ACCOUNT`),
	"PUT conversations/{conv}/restrictions/{user} {user}": acts(`tom PUT conversations/CONV/restrictions/ID {"duration_ms":600000}`, listBans, "", addAccount),
	"DELETE conversations/{conv}/restrictions/{user} {user}": acts(`tom DELETE conversations/CONV/restrictions/ID`, listBans, "!ACCOUNT",
		addAccount, `tom PUT conversations/CONV/restrictions/ACCOUNT {"duration_ms":600000}`),
	"GET conversations/{conv}/restrictions ?user": acts(listBans+"?user=ID", "", "", `tom PUT conversations/CONV/bans/ACCOUNT`),
	"GET conversations/{conv}/invitations ?user": acts(`tom GET conversations/CONV/invitations?user=ID`, "", `"id"`,
		`tom POST conversations/CONV/invitations {"code":"a-code-of-16-characters"}`, `ACCOUNT POST conversations/CONV/accept {"code":"a-code-of-16-characters"}`),
	"POST conversations/{conv}/erase user": names(`tom POST conversations/CONV/erase {"user":"ID"}`, addAccount, accountSays),

	"GET users ?ids":                        acts(`tom GET users?ids=ID`, "", "CONV", setOwnName),
	"GET users/{user} {user}":               acts(`tom GET users/ID`, "", "CONV", setOwnName),
	"GET users/{user}/picture {user}":       acts(`tom GET users/ID/picture`, "", "CONV", "ACCOUNT PUT profile/picture GIF89a\x01\x00\x01\x00\x00\x00\x00;CONV"),
	"GET users/{user}/conversations {user}": acts(`tom GET users/ID/conversations`, "", "CONV", addAccount),
	"PUT contacts/{user} {user}":            acts(`tom PUT contacts/ID {}`, `tom GET contacts`, ""),
	"DELETE contacts/{user} {user}":         acts(`tom DELETE contacts/ID`, `tom GET contacts`, "!ACCOUNT", `tom PUT contacts/ACCOUNT {}`),
	"GET presence ?users":                   acts(`tom GET presence?conv=CONV&users=ID`, "", "", addAccount),
	"frame watch users":                     acts(`tom frame {"type":"watch","conv":"CONV","users":["ID"]}`, "", "", addAccount),
	"GET search ?from":                      acts(`tom GET search?conv=CONV&q=CONV&from=ID`, "", "", addAccount, accountSays),
	"GET search ?q":                         acts(`tom GET search?conv=CONV&q=CONV+from:ID`, "", "", addAccount, accountSays),

	"GET admin/users ?user":          acts(`root GET admin/users?user=ID`, "", ""),
	"GET admin/users ?q":             acts(`root GET admin/users?q=ID`, "", ""),
	"GET admin/users/sessions ?user": acts(`root GET admin/users/sessions?user=ID`, "", `"device"`),
	"GET admin/users/sign-ins ?user": acts(`root GET admin/users/sign-ins?user=ID`, "", "sso_linked"),
	"GET admin/export ?user":         acts(`root GET admin/export?user=ID`, "", `"text":"CONV"`, addAccount, accountSays),

	"POST admin/users user":                  names(`root POST admin/users {"user":"ID","bot":true}`),
	"POST admin/users/disable user":          names(`app POST admin/users/disable {"user":"ID","disabled":true}`),
	"POST admin/users/delete user":           names(`app POST admin/users/delete {"user":"ID","erase":true}`),
	"POST admin/users/guest user":            names(`app POST admin/users/guest {"user":"ID","guest":true}`),
	"POST admin/users/reset user":            names(`root POST admin/users/reset {"user":"ID","ticket":true}`),
	"POST admin/users/link-sso users.user":   skips(`root POST admin/users/link-sso {"users":[{"user":"ID"}]}`),
	"POST admin/users/unlink-sso users.user": skips(`root POST admin/users/unlink-sso {"users":[{"user":"ID"}]}`),
	"POST admin/users/link user":             names(`root POST admin/users/link {"user":"ID"}`),
	"POST admin/users/admin user":            names(`root POST admin/users/admin {"user":"ID","admin":false}`),
	"POST admin/users/two-factor/reset user": names(`root POST admin/users/two-factor/reset {"user":"ID"}`),
	"POST admin/users/sessions/end user":     names(`root POST admin/users/sessions/end {"user":"ID","device":"phone"}`),

	"POST admin/user-groups add":              acts(`app POST admin/user-groups {"handle":"CONV","add":["ID"]}`, "", ""),
	"POST admin/user-groups remove":           acts(`app POST admin/user-groups {"handle":"CONV","remove":["ID"]}`, "", "!ACCOUNT"),
	"PATCH admin/user-groups/{handle} add":    acts(`app PATCH admin/user-groups/CONV {"add":["ID"]}`, "", "", `app POST admin/user-groups {"handle":"CONV"}`),
	"PATCH admin/user-groups/{handle} remove": names(`app PATCH admin/user-groups/CONV {"remove":["ID"]}`, newUserGroup),

	"POST admin/users/import users.user":            names(`app POST admin/users/import {"users":[{"user":"ID","origin":"irc:1"}]}`),
	"POST admin/import/{conv} entries.sender":       names(importedAs + `},{"type":"message","time":2,"sender":"ID","text":"old"}]}`),
	"POST admin/import/{conv} entries.mentions":     names(importedAs + `},{"type":"message","time":2,"sender":"tom","text":"old","mentions":["ID"]}]}`),
	"POST admin/import/{conv} entries.members.user": names(importedAs + `,"members":[{"user":"ID","role":"writer"}]}]}`),
	"PUT admin/import/{conv}/files/{file} ?user":    names(`app PUT admin/import/CONV-2/files/` + generalFile + `?user=ID contents`),
}

// ssoWorkspace is a [workspace] with an identity provider whose prefix is "staff:".
type ssoWorkspace struct {
	*workspace
	provider *ssotest.Provider
	people   int
}

func newSSOWorkspace(t *testing.T) *ssoWorkspace {
	t.Helper()
	provider, secretFile := ssotest.Start(t), filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secretFile, []byte(ssotest.ClientSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	w := newWorkspace(t, allowing("yes", ""), func(cfg *node.Config) {
		cfg.Auth.Issuers = []node.Issuer{{
			IssuerTokens: node.IssuerTokens{Issuer: provider.URL, Prefix: "staff:"},
			IssuerSSO:    node.IssuerSSO{ClientID: ssotest.ClientID, ClientSecretFile: secretFile, Name: "Example"},
		}}
	})
	provider.Allow(w.url + "/v1/sign-in/staff/callback")
	return &ssoWorkspace{workspace: w, provider: provider}
}

// person is a user with an account and an identity, who is not linked yet.
type person struct {
	*workspace
	provider *ssotest.Provider
	subject  string
	expand   func(string) string // replaces the placeholders of [identityCase]
}

func (w *ssoWorkspace) newPerson(t *testing.T) *person {
	t.Helper()
	w.people++
	n := fmt.Sprintf("%03d", w.people)
	p := &person{
		workspace: &workspace{cluster: w.cluster, t: t, admin: w.admin}, provider: w.provider, subject: "sub" + n,
		expand: strings.NewReplacer("ID", "staff:sub"+n, "ACCOUNT", "person"+n, "CONV", "room"+n).Replace,
	}
	p.provider.Set(p.subject, ssotest.Claims{})
	p.do(`root POST admin/users {"user":"ACCOUNT","ticket":true,"admin":false}`, `tom POST conversations {"conv":"CONV","kind":"channel"}`)
	return p
}

func (p *person) signIn() {
	p.t.Helper()
	b := ssotest.NewBrowser(p.t, nil)
	fragment := b.Follow(b.LogIn(b.Follow(p.url+"/v1/sign-in/staff"), p.subject).String()).Fragment
	p.must("", "POST", "/v1/ticket", `{"ticket":%q}`, strings.TrimPrefix(fragment, "ticket="))
}

func (p *person) link() {
	p.t.Helper()
	p.do(`root POST admin/users/link-sso {"users":[{"user":"ACCOUNT","to":"ID"}],"replace":true}`)
	p.signIn()
}

// try performs a step with an idempotency key, and returns the response.
func (p *person) try(step, key string) (ok bool, response string) {
	p.t.Helper()
	user, step, _ := strings.Cut(p.expand(step), " ")
	method, step, _ := strings.Cut(step, " ")
	if user == "app" {
		user = appUser
	}
	if method != "frame" {
		path, body, _ := strings.Cut(step, " ")
		status, response := p.call(user, method, "/v1/"+path, body, "Idempotency-Key", key)
		return status < http.StatusMultipleChoices, response
	}
	var head struct{ Type string }
	if err := json.Unmarshal([]byte(step), &head); err != nil {
		p.t.Fatal(err)
	}
	if head.Type != "watch" && head.Type != "search" {
		step = `{"id":"` + key + `",` + step[1:]
	}
	response = p.connect(user)(`{"ref":7,`+step[1:], `"ref":7`)
	return !strings.Contains(response, `"type":"error"`), response
}

// do performs steps that must succeed, and returns the last response.
func (p *person) do(steps ...string) (response string) {
	p.t.Helper()
	for _, step := range steps {
		var ok bool
		if ok, response = p.try(step, newID()); !ok {
			p.t.Fatalf("%s: %s", step, response)
		}
	}
	return response
}

// check fails unless a step has the given outcome, and its response contains `want`, or lacks what follows "!".
func (p *person) check(succeeds bool, step, want string) {
	p.t.Helper()
	ok, response := p.try(step, newID())
	text, absent := strings.CutPrefix(p.expand(want), "!")
	if ok != succeeds || strings.Contains(response, text) == absent {
		p.t.Errorf("%s: got %s, want success=%v and %s", step, response, succeeds, p.expand(want))
	}
}

// TestEveryUserIDHandlesLinkedIdentities names a linked person by their identity in every input that takes a user ID. Each case runs for a
// person who had a second account under that identity, and for one who had none.
func TestEveryUserIDHandlesLinkedIdentities(t *testing.T) {
	t.Parallel()
	w := newSSOWorkspace(t)
	for input, c := range identityCases {
		for _, secondAccount := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, second account %v", input, secondAccount), func(t *testing.T) {
				p := w.newPerson(t)
				if secondAccount {
					p.signIn()
				}
				p.link()
				p.do(c.before...)
				want := cmp.Or(c.want, "ACCOUNT")
				if c.then == "" {
					p.check(!c.names, c.step, want)
					return
				}
				p.do(c.step)
				p.check(true, c.then, want)
			})
		}
	}
}
