package access

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/export"
)

const (
	addByIdentity    = `tom POST conversations/CONV/members ` + addIdentity
	removeByIdentity = ` POST conversations/CONV/members {"changes":[{"user":"ID","role":"none"}]}`
)

// TestTwoNamesOfALinkedPerson covers what [identityCases] cannot express. In each scenario, the person has used a second account under their
// identity, and the link is made when the scenario says so.
func TestTwoNamesOfALinkedPerson(t *testing.T) {
	t.Parallel()
	w := newSSOWorkspace(t)
	for name, scenario := range map[string]func(*person){
		"a member removes the second account":   memberRemovesSecondAccount,
		"a backend removes the identity":        backendRemovesIdentity,
		"a backend lifts the identity's ban":    backendLiftsBanOfIdentity,
		"the second account's ban and messages": moderateSecondAccount,
		"a report about the second account":     resolveReportOfSecondAccount,
		"retries across the link":               retryAcrossLink,
		"both names in one request":             nameBoth,
		"guests and strangers":                  hideAccount,
		"tokens of the application":             signTokenForIdentity,
		"exports and the audit log":             exportBothAccounts,
		"erasure after deletion":                eraseDeletedByIdentity,
		"a deleted person's second account":     eraseSecondAccountOfDeleted,
		"an identity that is only approved":     nameApprovedIdentity,
		"search and incoming webhooks":          findAndMention,
	} {
		t.Run(name, func(t *testing.T) {
			p := w.newPerson(t)
			p.signIn()
			scenario(p)
		})
	}
}

func memberRemovesSecondAccount(p *person) {
	p.do(addByIdentity, addAccount)
	p.link()
	key := newID()
	for range 2 { // the retry must not remove the person
		if ok, response := p.try("tom"+removeByIdentity, key); !ok {
			p.t.Error(response)
		}
	}
	p.check(true, listMembers, "!ID")
	p.check(true, listMembers, "ACCOUNT")
}

func backendRemovesIdentity(p *person) {
	p.do(addByIdentity, addAccount)
	p.link()
	p.check(false, `tom POST conversations/CONV/members {"changes":[{"user":"ID","role":"reader"}]}`, "ACCOUNT")
	for _, succeeds := range []bool{false, true} { // the first request removes only the second account
		key := newID()
		for range 2 {
			if ok, response := p.try("app"+removeByIdentity, key); ok != succeeds {
				p.t.Errorf("want success=%v, got %s", succeeds, response)
			}
		}
		p.check(true, listMembers, "!ID")
	}
	p.check(true, listMembers, "!ACCOUNT")
}

func backendLiftsBanOfIdentity(p *person) {
	p.do(`tom PUT conversations/CONV/bans/ID`, `tom PUT conversations/CONV/bans/ACCOUNT`)
	p.link()
	p.check(false, `app DELETE conversations/CONV/bans/ID`, "ACCOUNT")
	p.do(`app DELETE conversations/CONV/bans/ID`)
	p.check(true, listBans, "!ACCOUNT")
}

func moderateSecondAccount(p *person) {
	p.do(addByIdentity, addAccount, `ID POST conversations/CONV/messages {"text":"old"}`, accountSays, `tom PUT conversations/CONV/bans/ID`)
	p.link()
	p.check(true, `tom GET conversations/CONV/messages`, `"sender":"ID"`)
	p.check(true, `tom GET users?ids=ID`, `"user":"ID"`)
	p.check(true, listBans+"?user=ID", "ID")
	p.do(`tom DELETE conversations/CONV/bans/ID`, `tom POST conversations/CONV/erase {"user":"ID"}`)
	p.check(true, listBans, "!ID")
	p.check(true, `tom GET conversations/CONV/messages`, `"text":"CONV"`)
}

func resolveReportOfSecondAccount(p *person) {
	p.do(addByIdentity, addAccount, `ID POST conversations/CONV/messages {"text":"rude"}`, `tom POST conversations/CONV/messages/4/report {}`)
	p.link()
	var open struct{ Reports []struct{ ID int } }
	if err := json.Unmarshal([]byte(p.do("app GET admin/reports")), &open); err != nil || len(open.Reports) != 1 {
		p.t.Fatal(open, err)
	}
	resolve := fmt.Sprintf(`app POST admin/reports/resolve {"id":%d,"actions":`, open.Reports[0].ID)
	p.check(false, resolve+fmt.Sprintf("[%q]}", chat.ActionDisableAccount), "ACCOUNT")
	p.do(resolve + fmt.Sprintf("[%q]}", chat.ActionBan))
	p.check(true, listBans, "ACCOUNT")
}

func retryAcrossLink(p *person) {
	const direct = `tom POST conversations/d~ID~tom/messages {"to":"ID","text":"hello"}`
	steps := []string{
		addByIdentity, direct, `tom POST conversations/CONV/messages {"text":"ping","mentions":["ID"]}`,
		`tom PATCH conversations/CONV/messages/3 {"text":"pong","mentions":["ID"]}`, `tom PUT conversations/CONV/bans/ID`,
		`tom POST conversations {"conv":"CONV-2","kind":"group","members":[{"user":"ID","role":"writer"}]}`,
	}
	var keys []string
	for i, step := range steps {
		keys = append(keys, newID())
		if ok, response := p.try(step, keys[i]); !ok {
			p.t.Fatalf("%s: %s", step, response)
		}
	}
	p.link()
	for i, step := range steps {
		if ok, response := p.try(step, keys[i]); !ok || !strings.Contains(response, `"dup":true`) {
			p.t.Errorf("the retry of %s: %s", step, response)
		}
	}
	p.check(false, direct, "ACCOUNT")
	p.check(false, `tom POST conversations/d~ID~tom/messages {"text":"nobody would read this"}`, "ACCOUNT")
	p.do(`root POST admin/users/unlink-sso {"users":[{"user":"ACCOUNT"}]}`, direct)
}

func nameBoth(p *person) {
	p.link()
	p.do(`ACCOUNT POST conversations {"conv":"CONV-2","kind":"group","members":[{"user":"ID","role":"writer"}]}`,
		`tom POST conversations/CONV/members {"changes":[{"user":"ID","role":"writer"},{"user":"ACCOUNT","role":"writer"}]}`)
	p.check(true, listMembers, "!ID")
	p.check(false, `tom POST conversations {"conv":"d~~CONV","kind":"group","members":[{"user":"ID","role":"writer"}],`+statement("tom ID")+`}`, "ACCOUNT")

	var others []string // more than are looked up at once
	for i := range chat.MembersPerCommand - 2 {
		others = append(others, fmt.Sprintf(`{"user":"staff:other%d","role":"writer"},`, i))
	}
	p.do(`tom POST conversations {"conv":"CONV-3","kind":"channel","members":[` + strings.Join(others, "") + `{"user":"ID","role":"writer"}]}`)
	p.do(`ACCOUNT GET conversations/CONV-3`)
}

// hideAccount has the guest gil share a channel with the second account only, and eve none.
func hideAccount(p *person) {
	p.do(addByIdentity, `tom POST conversations/CONV/members {"changes":[{"user":"gil","role":"admin"}]}`, `ACCOUNT PUT profile {"name":"ACCOUNT"}`)
	p.link()
	p.check(true, `gil GET users/ID`, "!ACCOUNT")
	p.check(true, `gil GET users?ids=ID`, "!ACCOUNT")
	p.check(false, `gil POST conversations {"kind":"direct","to":"ID"}`, "!ACCOUNT")
	p.check(false, `gil POST conversations/d~gil~ID/messages {"to":"ID","text":"hello"}`, "!ACCOUNT")
	p.do(`gil POST conversations/CONV/messages {"text":"ping","mentions":["ID"]}`, `gil PUT contacts/ID {}`)
	p.check(true, `gil GET conversations/CONV/entries`, "!ACCOUNT")
	p.check(true, `gil GET contacts`, "!ACCOUNT")

	p.do(addAccount, createEncrypted)
	p.check(false, "eve"+removeByIdentity, "!ACCOUNT")
	p.check(false, `eve POST conversations/CONV/members `+addIdentity, "!ACCOUNT")
	p.check(false, `eve POST conversations/d~~CONV/keys {`+addEncrypted, "!ACCOUNT")
	p.check(false, `eve POST conversations/CONV/erase {"user":"ID"}`, "!ACCOUNT")
	p.check(false, `eve PUT conversations/CONV/bans/ID`, "!ACCOUNT")
	p.check(false, ` POST login {"user":"ID","password":"correct horse"}`, "!ACCOUNT")
}

func signTokenForIdentity(p *person) {
	token := p.token(p.t, p.expand("ID"))
	p.expect(200, p.expand("ID"), token, "GET", "/v1/me", "")
	p.link()
	p.expect(200, p.expand("ACCOUNT"), token, "GET", "/v1/me", "")
	p.do(addAccount, `ID frame {"type":"send","conv":"CONV","text":"hello"}`)
	p.check(true, `tom GET conversations/CONV/messages`, `"sender":"ACCOUNT"`)
	p.do(`root POST admin/users/disable {"user":"ACCOUNT","disabled":true}`)
	p.check(false, "ID GET me", "ACCOUNT")
	p.do(`root POST admin/users/disable {"user":"ACCOUNT"}`, `root POST admin/users/unlink-sso {"users":[{"user":"ACCOUNT"}]}`)
	p.check(true, "ID GET me", "!ACCOUNT")
}

func exportBothAccounts(p *person) {
	p.do(addByIdentity, `ID POST conversations/CONV/messages {"text":"old"}`)
	p.link()
	for query, want := range map[string]struct{ user, other string }{
		"ID": {"ACCOUNT", "ID"}, "ACCOUNT": {"ACCOUNT", "ID"}, "ID&second_account=true": {"ID", "ACCOUNT"},
	} {
		file := p.do("root GET admin/export?user=" + query)
		s, err := export.Verify(strings.NewReader(file))
		if err != nil || string(s.User) != p.expand(want.user) || !slices.Equal(s.OtherAccounts, []chat.UserID{chat.UserID(p.expand(want.other))}) {
			p.t.Errorf("the export of %s is %+v (%v), want %+v", query, s, err, want)
		}
	}
	p.check(true, "root GET admin/export?user=ID&second_account=true", `"text":"old"`)
	p.check(true, "root GET admin/audit", "account=ACCOUNT user=ID")
}

func eraseDeletedByIdentity(p *person) {
	const erase = `root POST admin/users/delete {"user":"ID","erase":true}`
	p.link()
	p.do(`root POST admin/users/delete {"user":"ACCOUNT"}`)
	p.check(false, erase, "ACCOUNT")
	p.do(`root POST admin/users/delete {"user":"ACCOUNT","erase":true}`, erase)
}

func eraseSecondAccountOfDeleted(p *person) {
	p.do(addByIdentity, `ID POST conversations/CONV/messages {"text":"old"}`)
	p.link()
	p.do(`root POST admin/users/delete {"user":"ACCOUNT"}`)
	p.check(true, "root GET admin/export?user=ACCOUNT", `"user":"ID"`)
	p.check(true, "root GET admin/users?user=ID", `!"erasure"`)
	p.do(`root POST admin/users/delete {"user":"ACCOUNT","erase":true}`)
	p.check(true, "root GET admin/users?user=ID", `"erasure"`)
}

// nameApprovedIdentity uses an identity that has never signed in.
func nameApprovedIdentity(p *person) {
	p.do(`tom GET users/ID-new`, `root POST admin/users/link-sso {"users":[{"user":"ACCOUNT","to":"ID-new"}]}`)
	p.check(false, `root POST admin/users/delete {"user":"ID-new","erase":true}`, "ACCOUNT")
	p.check(false, `tom frame {"type":"send","to":"ID-new","text":"hello"}`, "ACCOUNT")
	p.check(false, `ID-new GET me`, "ACCOUNT")
	p.check(false, `app POST conversations/CONV/members {"changes":[{"user":"ID-new","role":"admin"}]}`, "ACCOUNT, but has not signed in")
	p.check(false, `gil POST conversations {"kind":"direct","to":"ID-new"}`, "!ACCOUNT")
	p.check(true, listMembers, "!ACCOUNT")
}

func findAndMention(p *person) {
	p.do(addByIdentity, addAccount, `ID POST conversations/CONV/messages {"text":"CONV"}`, accountSays)
	p.link()
	p.check(true, `tom frame {"type":"search","conv":"CONV","text":"CONV from:ID"}`, "ACCOUNT")
	p.check(true, `tom GET search?conv=CONV&q=CONV&from=ID`, "ID")
	p.check(true, `tom GET search?conv=CONV&operators=true&q=CONV+-from:ID`, "!ACCOUNT")

	var webhook struct{ URL, Path string }
	if err := json.Unmarshal([]byte(p.do(`tom POST conversations/CONV/incoming {"name":"alerts"}`)), &webhook); err != nil {
		p.t.Fatal(err)
	}
	target, err := url.Parse(cmp.Or(webhook.URL, webhook.Path))
	if err != nil {
		p.t.Fatal(err)
	}
	p.must("", "POST", target.Path, p.expand(`{"text":"ping <@ID>"}`))
	p.check(true, ownMentions, "ping")
}
