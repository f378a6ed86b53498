package scim_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/account/scim"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	token      = "a-token-of-the-provider-0123456789"
	enterprise = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User"
)

type object = map[string]any

// service is a server over the real machines, in memory.
type service struct {
	*scim.Server
	t        testing.TB
	store    *accounttest.Store
	accounts *account.Service
	provider *scim.Provider
	token    string
}

func start(tb testing.TB, idFrom string, others ...*scim.Provider) *service {
	tb.Helper()
	return startAt(tb, fsm.LevelMax, idFrom, others...)
}

func startAt(tb testing.TB, level fsm.Level, idFrom string, others ...*scim.Provider) *service {
	tb.Helper()
	log := slog.New(slog.DiscardHandler)
	s := &service{t: tb, store: accounttest.NewAt(tb, level), provider: &scim.Provider{Prefix: "corp:", IDFrom: idFrom}, token: token}
	s.accounts = account.New(account.Deps{Store: s.store, Now: time.Now, Log: log})
	if err := s.provider.UseTokens([]byte(token)); err != nil {
		tb.Fatal(err)
	}
	s.Server = scim.New(s.accounts, append(others, s.provider), log)
	return s
}

func (s *service) do(method, path, body string) (status int, answer object) {
	s.t.Helper()
	r, w := httptest.NewRequest(method, scim.Path+path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+s.token)
	s.ServeHTTP(w, r)
	if err := json.Unmarshal(w.Body.Bytes(), &answer); err != nil && w.Code != 204 || w.Header().Get("Content-Type") != "application/scim+json" {
		s.t.Errorf("%s %s answers %q as %q", method, path, w.Body, w.Header().Get("Content-Type"))
	}
	if w.Code >= 400 && (answer["status"] != fmt.Sprint(w.Code) || answer["detail"] == "") {
		s.t.Errorf("%s %s: %v is no error of SCIM", method, path, answer)
	}
	return w.Code, answer
}

func (s *service) must(want int, method, path, body string) object {
	s.t.Helper()
	status, answer := s.do(method, path, body)
	if status != want {
		s.t.Fatalf("%s %s %s = %d %v, want %d", method, path, body, status, answer, want)
	}
	return answer
}

// add gives the path of a new person.
func (s *service) add(body string) string {
	s.t.Helper()
	return "/Users/" + s.must(201, "POST", "/Users", body)["id"].(string)
}

func operations(list string) string {
	return `{"schemas":["urn:ietf:params:scim:api:messages:2.0:PatchOp"],"Operations":[` + list + `]}`
}

func (s *service) patch(path, list string) object {
	s.t.Helper()
	return s.must(200, "PATCH", path, operations(list))
}

// names gives the total of a list, and its userNames.
func (s *service) names(query string) string {
	s.t.Helper()
	list := s.must(200, "GET", "/Users?"+query, "")
	text := fmt.Sprint(list["totalResults"], ":")
	for _, one := range list["Resources"].([]any) {
		text += fmt.Sprint(" ", one.(object)["userName"])
	}
	return text
}

func (s *service) find(filter string) string {
	s.t.Helper()
	return s.names("filter=" + url.QueryEscape(filter))
}

// is checks an account: whether it is active, its profile and its addresses.
func (s *service) is(u chat.UserID, want string) {
	s.t.Helper()
	known, err := s.accounts.Known(s.t.Context(), u)
	profile, _ := s.accounts.Profile(s.t.Context(), u)
	addresses, _ := s.accounts.Handles(s.t.Context(), u)
	got := fmt.Sprintf("%v %s %s", known.Flags&user.Disabled == 0, profile, addresses)
	if chat.CodeOf(err) == chat.NotFound {
		got = "unknown"
	}
	if got != want {
		s.t.Errorf("%s is %s, want %s", u, got, want)
	}
}

func same(tb testing.TB, what string, got any, want string) {
	tb.Helper()
	var wanted any
	if err := json.Unmarshal([]byte(want), &wanted); err != nil {
		tb.Fatal(err)
	}
	if diff := cmp.Diff(wanted, got); diff != "" {
		tb.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// TestAsEntraPushes has the forms of Microsoft's pages "Develop a SCIM endpoint" and "Known issues with SCIM 2.0 protocol
// compliance", with and without the flag aadOptscim062020.
func TestAsEntraPushes(t *testing.T) {
	s := start(t, scim.ByExternalID)
	same(t, "the test of the connection", s.find(`userName eq "5f1c0a52"`), `"0:"`)
	s.must(200, "GET", "/Groups?excludedAttributes=members&filter=displayName+eq+%22x%22", "")
	ann := s.add(`{"schemas":[],"externalId":"0a21","userName":"Ann@example.org","active":true,"meta":{"resourceType":"User"},
		"name":{"familyName":"Berg","givenName":"Ann"},"title":null,"roles":[],"` + enterprise + `":{"department":"Tea"}}`)
	s.is("corp:0a21", `true {"name":"Ann Berg"} []`)
	s.patch(ann+"?aadOptscim062020", `{"op":"Replace","path":"emails[type eq \"work\"].value","value":"Ann.Berg@example.org"},
		{"op":"Add","path":"`+enterprise+`:manager","value":"77"},{"op":"Add","path":"urn:example:custom:2.0:User:shoe","value":"40"},
		{"op":"replace","value":{"displayName":"Ann Lind","name.familyName":"Lind","`+enterprise+`:employeeNumber":"7"}}`)
	s.is("corp:0a21", `true {"name":"Ann Lind"} [ann.berg@example.org]`)
	same(t, "the person", s.must(200, "GET", ann+"?excludedAttributes=meta,schemas", ""), `{"id":"`+ann[len("/Users/"):]+`",
		"schemas":["urn:ietf:params:scim:schemas:core:2.0:User","`+enterprise+`"],"externalId":"0a21","userName":"Ann@example.org","active":true,
		"displayName":"Ann Lind","name":{"familyName":"Lind","givenName":"Ann"},"emails":[{"type":"work","value":"Ann.Berg@example.org"}],
		"`+enterprise+`":{"department":"Tea","employeeNumber":"7","manager":{"value":"77"}}}`)
	for _, filter := range []string{
		`userName eq "ann@EXAMPLE.org"`, `externalId eq "0a21"`, `emails[type eq "work"].value eq "ann.berg@example.org"`,
		`id eq "` + ann[len("/Users/"):] + `" and manager eq "77"`,
	} {
		same(t, filter, s.find(filter), `"1: Ann@example.org"`)
	}
	same(t, "active", s.patch(ann, `{"op":"Replace","path":"active","value":"False"}`)["active"], "false")
	s.is("corp:0a21", `false {"name":"Ann Lind"} [ann.berg@example.org]`)
	same(t, "who is inactive", s.find(`externalId eq "0a21"`), `"1: Ann@example.org"`)
	s.patch(ann, `{"op":"Replace","path":"active","value":"True"},{"op":"Replace","path":"userName","value":"lind@example.org"}`)
	s.is("corp:0a21", `true {"name":"Ann Lind"} [ann.berg@example.org]`)
	same(t, "the former name", s.find(`userName eq "ann@example.org"`), `"0:"`)
	s.must(204, "DELETE", ann, "")
	s.is("corp:0a21", `false {"name":"Ann Lind"} []`)
	for _, method := range []string{"GET", "DELETE", "PUT", "PATCH"} {
		s.must(404, method, ann, "{}")
	}
	s.add(`{"externalId":"0a21","userName":"lind@example.org","emails":[{"value":"ann.berg@example.org"}]}`)
	s.is("corp:0a21", `true {"name":"Ann Lind"} [ann.berg@example.org]`)
}

// TestAsOktaPushes has the forms of Okta's page "Okta and SCIM Version 2.0".
func TestAsOktaPushes(t *testing.T) {
	s := start(t, scim.ByExternalID)
	same(t, "the test of the connection", s.must(200, "GET", "/Users?startIndex=1&count=2", ""),
		`{"schemas":["urn:ietf:params:scim:api:messages:2.0:ListResponse"],"Resources":[],"totalResults":0,"startIndex":1,"itemsPerPage":0}`)
	const body = `{"userName":"bob@example.org","displayName":"Bob","externalId":"00uBob","groups":[],"password":"1mz050nq","active":true,
		"emails":[{"value":"old@example.org"},{"primary":true,"value":"bob@example.org","type":"work"}]}`
	bob := s.add(body)
	s.is("corp:00uBob", `true {"name":"Bob"} [bob@example.org]`)
	same(t, "the same again", s.must(409, "POST", "/Users", body)["scimType"], `"uniqueness"`)
	s.must(409, "POST", "/Users", `{"userName":"BOB@example.org","externalId":"other"}`)
	s.must(409, "POST", "/Users", `{"userName":"other","externalId":"00uBob"}`)
	s.is("corp:other", "unknown")
	s.patch(bob, `{"op":"replace","value":{"password":"another one","id":"1"}}`)
	page, err := s.accounts.Roster("corp:").Read(t.Context(), user.RosterQuery{Limit: 1})
	if err != nil || strings.Contains(string(page.Records[0].Resource), "password") {
		t.Errorf("a password is kept: %v", err)
	}
	s.patch(bob, `{"op":"replace","value":{"active":false}}`)
	put := s.must(200, "PUT", bob, `{"id":"1","userName":"bob@example.org","displayName":"Robert"}`)
	same(t, "after a PUT that says neither", []any{put["active"], put["emails"]}, "[false,null]")
	s.must(200, "PUT", bob, `{"userName":"bob@example.org","displayName":"Robert","active":true,"externalId":"`+put["id"].(string)+`"}`)
	s.is("corp:00uBob", `true {"name":"Robert"} [bob@example.org]`)
	cas := s.add(`{"userName":"cas","externalId":"00uCas","active":false}`)
	s.is("corp:00uCas", "false  []")
	s.must(409, "PUT", cas, `{"userName":"Bob@example.org"}`)
}

func TestAnotherIDIsAnotherAccount(t *testing.T) {
	s := start(t, scim.ByUserName)
	ann := s.add(`{"userName":"ann@example.org","emails":[{"value":"ann@example.org"}]}`)
	s.patch(ann, `{"op":"Replace","path":"userName","value":"8f2c ann@example.org"},{"op":"Replace","path":"active","value":"False"}`)
	s.is("corp:ann@example.org", "false  [ann@example.org]")
	s.must(409, "POST", "/Users", `{"userName":"ann@example.org"}`) // who would read her conversations
	s.must(400, "PATCH", ann, operations(`{"op":"Replace","path":"active","value":"True"}`))
	s.patch(ann, `{"op":"Replace","value":{"userName":"lind@example.org","active":true}}`)
	s.is("corp:ann@example.org", "false  []")
	s.is("corp:lind@example.org", "true  [ann@example.org]")

	s = start(t, scim.ByEmail)
	s.must(400, "POST", "/Users", `{"userName":"bob"}`)
	s.add(`{"userName":"bob","emails":[{"value":"Bob@example.org","primary":"True"},{"value":"b@example.org"}]}`)
	s.is("corp:Bob@example.org", "true  [bob@example.org]")
}

func TestAnAdministratorsLaterWordHolds(t *testing.T) {
	s := start(t, scim.ByExternalID)
	ann := s.add(`{"userName":"ann","externalId":"1","active":false}`)
	for _, disable := range []bool{false, true} {
		if err := s.accounts.Disable(t.Context(), "corp:1", disable); err != nil {
			t.Fatal(err)
		}
	}
	s.patch(ann, `{"op":"replace","value":{"active":true}}`)
	s.is("corp:1", "false  []")
}

func TestWhatOthersDecidedStays(t *testing.T) {
	s := start(t, scim.ByExternalID)
	ann := s.add(`{"userName":"ann","externalId":"1","displayName":"Ann"}`)
	for _, err := range []error{s.accounts.Disable(t.Context(), "corp:1", true), s.accounts.SetProfile(t.Context(), "corp:1", []byte(`{"name":"Annie"}`))} {
		if err != nil {
			t.Fatal(err)
		}
	}
	s.patch(ann, `{"op":"replace","value":{"active":false}}`)
	s.patch(ann, `{"op":"replace","value":{"active":true,"displayName":"Ann Lind"}}`)
	s.is("corp:1", `false {"name":"Annie"} []`)
	if err := s.accounts.Delete(t.Context(), "corp:1"); err != nil {
		t.Fatal(err)
	}
	s.patch(ann, `{"op":"replace","value":{"displayName":"Ann Berg"}}`)
	if known, _ := s.accounts.Known(t.Context(), "corp:1"); known.Flags != user.Deleted {
		t.Errorf("a deleted user has the flags %v", known.Flags)
	}
	if err := s.accounts.Erase(t.Context(), "corp:1"); err != nil {
		t.Fatal(err)
	}
	s.must(404, "GET", ann, "")
	s.must(409, "POST", "/Users", `{"userName":"ann","externalId":"1","active":false}`)
}

// TestAccountsFollowAfterAFailure: the provider reads that the person is inactive, and does not ask again.
func TestAccountsFollowAfterAFailure(t *testing.T) {
	s := start(t, scim.ByExternalID)
	ann := s.add(`{"userName":"ann","externalId":"1"}`)
	s.store.Lose(fsm.TagSetActive)
	s.must(503, "PATCH", ann, operations(`{"op":"replace","path":"active","value":false}`))
	s.is("corp:1", "true  []")
	s.store.Lose(0)
	for _, writes := range []bool{true, false} {
		before := s.store.Index()
		if err := s.accounts.Roster("corp:").Finish(t.Context()); err != nil || s.store.Index() > before != writes {
			t.Errorf("Finish = %v, with %d entries", err, s.store.Index()-before)
		}
	}
	s.is("corp:1", "false  []")
	s.store.Fail(true)
	s.must(503, "GET", ann, "")
}

func TestOneFailingAccountDoesNotBlockOthers(t *testing.T) {
	s := start(t, scim.ByExternalID)
	ann, bob := s.add(`{"userName":"ann","externalId":"1"}`), s.add(`{"userName":"bob","externalId":"2"}`)
	s.store.Propose("", fsm.Encode(nil, user.SetProfile{User: "corp:1", Profile: []byte("corrupt")}), time.Time{}, func(fsm.Result, error) {})
	s.store.Lose(fsm.TagSetActive)
	for _, path := range []string{ann, bob} {
		s.must(503, "PATCH", path, operations(`{"op":"replace","path":"displayName","value":"Lee"}`))
	}
	s.store.Lose(0)
	if err := s.accounts.Roster("corp:").Finish(t.Context()); chat.CodeOf(err) != chat.Corrupt {
		t.Errorf("Finish = %v, want the error of ann's profile", err)
	}
	s.is("corp:2", `true {"name":"Lee"} []`)
}

func TestChangesAtOnceAreAllKept(t *testing.T) {
	s := start(t, scim.ByExternalID)
	ann := s.add(`{"userName":"ann","externalId":"1"}`)
	var wg sync.WaitGroup
	for i := range 8 { // each loses to another at most seven times
		wg.Go(func() {
			s.do("PATCH", ann, operations(fmt.Sprintf(`{"op":"add","path":"roles","value":[{"value":"r%d"}]}`, i)))
		})
	}
	wg.Wait()
	if roles := s.must(200, "GET", ann, "")["roles"].([]any); len(roles) != 8 {
		t.Errorf("roles = %v, want 8", roles)
	}
}

func TestTokens(t *testing.T) {
	other := &scim.Provider{Prefix: "other:", IDFrom: scim.ByUserName}
	second, third := strings.Repeat("b", 32), strings.Repeat("c", 32)
	if err := other.UseTokens([]byte("\ufeff" + second + "\r\n" + third + "\r\n")); err != nil {
		t.Fatal(err)
	}
	s := start(t, scim.ByExternalID, other)
	ann := s.add(`{"userName":"ann","externalId":"1"}`)
	for token, want := range map[string]int{token: 200, second: 404, third: 404, "": 401, token + "x": 401} {
		s.token = token
		s.must(want, "GET", ann, "")
	}
	s.token = token
	if err := s.provider.UseTokens([]byte("short")); err == nil {
		t.Error("a short token is taken")
	}
	s.must(200, "GET", ann, "")
	_ = other.UseTokens([]byte(token))
	s.must(401, "GET", ann, "")
	_, _ = other.UseTokens(nil), s.provider.UseTokens([]byte("\n"))
	s.must(401, "GET", ann, "")
}

func TestDescriptions(t *testing.T) {
	s := start(t, scim.ByExternalID)
	same(t, "patch", s.must(200, "GET", "//ServiceProviderConfig/", "")["patch"], `{"supported":true}`)
	same(t, "schemas", s.must(200, "GET", "/Schemas", "")["totalResults"], "3")
	same(t, "a schema", s.must(200, "GET", "/Schemas/"+enterprise, "")["id"], `"`+enterprise+`"`)
	same(t, "the type", s.must(200, "GET", "/ResourceTypes/User", "")["endpoint"], `"/Users"`)
	s.must(404, "GET", "/Schemas/none", "")
	s.must(405, "POST", "/Schemas", "{}")
	same(t, "the group type", s.must(200, "GET", "/ResourceTypes/Group", "")["endpoint"], `"/Groups"`)
	same(t, "the group schema", s.must(200, "GET", "/Schemas/"+groupSchema, "")["name"], `"Group"`)
	s.must(501, "POST", "/Bulk", "{}")
}

func TestUserTypeMakesGuests(t *testing.T) {
	s := start(t, scim.ByExternalID)
	expect := func(want user.Status) {
		t.Helper()
		if known, err := s.accounts.Known(t.Context(), "corp:7"); err != nil || known.Status() != want {
			t.Errorf("the account has the status %d (%v), want %d", known.Status(), err, want)
		}
	}
	gil := s.add(`{"externalId":"7","userName":"gil","userType":"Guest"}`)
	expect(user.StatusGuest)
	s.patch(gil, `{"op":"replace","path":"active","value":false}`)
	s.patch(gil, `{"op":"replace","path":"active","value":true}`)
	expect(user.StatusGuest)
	s.patch(gil, `{"op":"replace","path":"userType","value":"Member"}`)
	expect(user.StatusMember)
	s.must(409, "POST", "/Users", `{"externalId":"7","userName":"gil","userType":"Guest"}`)
	expect(user.StatusMember)
	s.patch(gil, `{"op":"replace","path":"userType","value":"guest"}`)
	expect(user.StatusGuest)
}
