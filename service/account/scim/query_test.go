package scim_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/service/account/scim"
)

func withThree(tb testing.TB) (s *service, ann string) {
	tb.Helper()
	s = start(tb, scim.ByExternalID)
	ann = s.add(`{"userName":"ann","externalId":"A","title":"Cook","name":{"givenName":"Ann"},
		"emails":[{"type":"work","value":"all@example.org","primary":true},{"type":"home","value":"ann@example.com"}]}`)
	s.add(`{"userName":"TEA\\o'bob \"b\"","externalId":"a","active":false,"emails":[{"type":"home","value":"All@example.org"}]}`)
	s.add(`{"userName":"Zoë+茶","externalId":"c"}`)
	return s, ann
}

func TestFilters(t *testing.T) {
	s, _ := withThree(t)
	for filter, want := range map[string]int{
		`USERNAME Eq "ANN"`: 1, `userName eq "tea\\O'bob \"b\""`: 1, `userName eq "ZOË+茶"`: 1, `userName eq "zo\u00eb+茶"`: 1,
		`urn:ietf:params:scim:schemas:core:2.0:User:userName sw "a"`: 1, `userName ne "ann"`: 2, `userName gt "b"`: 2, `userName eq ""`: 0,
		`externalId eq "a"`: 1, `externalId eq "C"`: 0, `id eq "none"`: 0,
		`emails eq "all@example.org"`: 2, `emails.value ew ".com"`: 1, `emails[type eq "home" and value eq "all@example.org"]`: 1,
		`emails[type eq "work"].value eq "ann@example.com"`: 0, `title pr`: 1, `title eq null`: 2, `not (active eq true)`: 1,
		`userName eq "ann" or externalId eq "c"`: 2, `userName eq "ann" and active eq "False"`: 0,
		`meta.lastModified gt "2020-01-01T00:00:00Z"`: 3, `meta.created lt "2020-01-01T01:00:00+01:00"`: 0,
	} {
		if got := s.find(filter); !strings.HasPrefix(got, fmt.Sprint(want, ":")) {
			t.Errorf("%s finds %s, want %d", filter, got, want)
		}
	}
	deep := strings.Repeat("(", 900)
	for _, filter := range []string{"", "userName", `userName eq ann`, `shoe eq "40"`, `active gt true`, `name eq "x"`, `userName eq 1`, deep} {
		same(t, filter, s.must(400, "GET", "/Users?filter="+url.QueryEscape(filter), "")["scimType"], `"invalidFilter"`)
	}
	s.must(400, "GET", `/Users?filter=userName+eq+"100%"`, "")
	found := s.must(200, "POST", "/Users/.search", `{"filter":"title pr","count":1,"attributes":["emails.type","name"]}`)["Resources"].([]any)[0].(object)
	delete(found, "id")
	same(t, "the search", found,
		`{"schemas":["urn:ietf:params:scim:schemas:core:2.0:User"],"name":{"givenName":"Ann"},"emails":[{"type":"work"},{"type":"home"}]}`)
}

func TestPages(t *testing.T) {
	s := start(t, scim.ByUserName)
	for i := range 40 { // more than one answer of a group has room for
		s.add(fmt.Sprintf(`{"userName":"u%d","title":%q}`, i+1, strings.Repeat("x", 20_000)))
	}
	for query, want := range map[string]string{
		"count=2": "40: u1 u2", "startIndex=39": "40: u39 u40", "startIndex=41": "40:", "startIndex=-1&count=1": "40: u1", "count=0": "40:",
		"count=-5": "40:", "startIndex=99999999999999999999": "40:", "filter=title+pr&startIndex=30&count=2": "40: u30 u31",
	} {
		same(t, query, s.names(query), `"`+want+`"`)
	}
	same(t, "a long page", s.must(200, "GET", "/Users?startIndex=3&count=5000", "")["itemsPerPage"], "38")
	s.must(400, "GET", "/Users?count=many", "")
}

var patches = []struct{ operations, attribute, want string }{
	{`{"op":"remove","path":"title"}`, "title", "null"},
	{`{"op":"replace","path":"title","value":""}`, "title", "null"},
	{`{"OP":"ADD","PATH":"TITLE","VALUE":[{"$ref":null}]}`, "scimType", `"invalidValue"`},
	{`{"op":"replace","path":"name","value":{"familyName":"Berg"}}`, "name", `{"givenName":"Ann","familyName":"Berg"}`},
	{`{"op":"remove","path":"name.givenName"}`, "name", "null"},
	{`{"op":"replace","path":"emails","value":{"value":"a@b.c"}}`, "emails", `[{"value":"a@b.c"}]`},
	{`{"op":"remove","path":"emails[type eq \"work\"]"}`, "emails", `[{"type":"home","value":"ann@example.com"}]`},
	{`{"op":"Remove","path":"emails[type eq \"work\"].value"}`, "emails", `[{"type":"home","value":"ann@example.com"}]`},
	{`{"op":"Remove","path":"emails","value":[{"value":"all@example.org"}]}`, "emails", `[{"type":"home","value":"ann@example.com"}]`},
	{`{"op":"replace","path":"emails[type eq \"home\"].primary","value":"True"},{"op":"remove","path":"emails.type"}`, "emails",
		`[{"value":"all@example.org","primary":false},{"value":"ann@example.com","primary":true}]`},
	{`{"op":"Add","path":"roles[primary eq \"True\"].value","value":"a"},{"op":"Add","path":"roles[primary eq \"True\"].value","value":"b"}`,
		"roles", `[{"primary":true,"value":"b"}]`},
	{`{"op":"add","path":"addresses[type eq \"work\"].postalCode","value":123}`, "addresses", `[{"type":"work","postalCode":"123"}]`},
	{`{"op":"Add","path":"manager","value":[{"$ref":null,"value":"7"}]}`, enterprise, `{"manager":{"value":"7"}}`},
	{`{"op":"add","value":{"` + enterprise + `":{"division":"d"}}}`, enterprise, `{"division":"d"}`},
	{`{"op":"add","path":"department","value":"d"},{"op":"remove","path":"` + enterprise + `"}`, enterprise, "null"},
	{`{"op":"replace","path":"shoe","value":1},{"op":"replace","path":"active","value":false}`, "active", "false"},
	{`{"op":"replace","path":"emails[value co \"nobody\"].type","value":"x"}`, "scimType", `"noTarget"`},
	{`{"op":"remove"}`, "scimType", `"noTarget"`},
	{`{"op":"remove","path":"title"},{"op":"remove","path":"userName"}`, "scimType", `"invalidValue"`},
	{`{"op":"replace","path":"active","value":"no"}`, "scimType", `"invalidValue"`},
	{`{"op":"add","path":"title","value":"` + strings.Repeat("x", 40_000) + `"}`, "scimType", `"invalidValue"`},
	{`{"op":"replace","path":"emails[","value":"x"}`, "scimType", `"invalidPath"`},
	{`{"op":"move","path":"title"}`, "scimType", `"invalidSyntax"`},
	{``, "scimType", `"invalidSyntax"`},
	{`]`, "scimType", `"invalidSyntax"`},
}

func TestPatches(t *testing.T) {
	for _, tt := range patches {
		s, ann := withThree(t)
		before := s.store.Index()
		status, answer := s.do("PATCH", ann, operations(tt.operations))
		same(t, fmt.Sprintf("%.200s", tt.operations), answer[tt.attribute], tt.want)
		if refused := tt.attribute == "scimType"; refused != (status == 400) || refused && len(tt.operations) < 1000 && s.store.Index() != before {
			t.Errorf("%.200s: %d, with %d entries", tt.operations, status, s.store.Index()-before)
		}
	}
}

func FuzzRequests(f *testing.F) {
	for _, tt := range patches[:12] {
		f.Add(operations(tt.operations), `emails[type eq "work"].value eq "x" or not (title pr)`)
	}
	f.Fuzz(func(t *testing.T, body, filter string) {
		s, ann := withThree(t)
		query := url.Values{"filter": {filter}, "attributes": {filter}}.Encode()
		for _, r := range [][2]string{{"PATCH", ann}, {"PUT", ann}, {"POST", "/Users"}, {"POST", "/.search"}, {"GET", "/Users?" + query}} {
			if status, answer := s.do(r[0], r[1], body); status >= 429 {
				t.Errorf("%s %s = %d %v", r[0], r[1], status, answer)
			}
		}
		s.must(200, "GET", ann, "")
	})
}
