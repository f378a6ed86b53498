package scim_test

import (
	"net/url"
	"reflect"
	"testing"
)

// unchanged sends a request, and checks that the resource at its path is the same afterwards.
func (c *company) unchanged(want int, method, path, body string) {
	c.t.Helper()
	before := c.send(200, "GET", path+"?excludedAttributes=meta", "")
	status, answer := c.do(method, c.expand(path), c.expand(body))
	if after := c.send(200, "GET", path+"?excludedAttributes=meta", ""); status != want || !reflect.DeepEqual(before, after) {
		c.t.Errorf("%s %s: got %d %v, want %d\nbefore: %v\nafter: %v", method, body, status, answer, want, before, after)
	}
}

func TestMalformedGroupRequestsChangeNothing(t *testing.T) {
	c := newCompany(t)
	c.group("eng", "ann bob")
	for _, operation := range []string{
		`{"op":"replace","path":"members"}`,
		`{"op":"replace","path":"members","value":null}`,
		`{"op":"replace","path":"members","value":""}`,
		`{"op":"replace","path":"members","value":{}}`,
		`{"op":"replace","path":"members","value":"null"}`,
		`{"op":"replace","path":"members","value":[{"value":"ann"}]}`,
		`{"op":"replace","path":"members","values":[{"value":"<ann>"}]}`,
		`{"op":"replace","path":"members","value":[{"value":"<ann>","operation":"delete"}]}`,
		`{"op":"replace","path":"externalId"}`,
		`{"op":"replace","path":"displayName[value eq \"other\"]","value":"New"}`,
		`{"op":"replace","value":{"memebrs":[]}}`,
		`{"op":"add","path":"members","value":[{"value":"<cy>","operation":"remove"}]}`,
		`{"op":"remove","path":"members"},{"op":"add","path":"members"}`,
		`{"op":"remove","path":"members"},{"op":"add","path":"members","value":null}`,
		`{"op":"remove","path":"members","value":null}`,
		`{"op":"remove","path":"members","vaule":[{"value":"<ann>"}]}`,
		`{"op":"remove","path":"members","filter":"value eq \"<ann>\""}`,
		`{"op":"remove","path":"members","value":[{"value":"ann"}]}`,
		`{"op":"remove","path":"member[value eq \"<ann>\"]"}`,
		`{"op":"remove","path":"members[]"}`,
		`{"op":"remove","path":"members[value eq \"\"]"}`,
		`{"op":"remove","path":"members[value eq null]"}`,
		`{"op":"remove","path":"members[value eq <ann>]"}`,
		`{"op":"remove","path":"members[value eq \"<ann>\""}`,
		`{"op":"remove","path":"members value eq \"<ann>\""}`,
		`{"op":"remove","path":"members[value eq \"<ann>\"].display"}`,
	} {
		c.unchanged(400, "PATCH", "/Groups/<eng>", operations(operation))
	}
	c.unchanged(400, "PUT", "/Groups/<eng>", `{"displayName":"eng","member":[]}`)
	c.unchanged(400, "PUT", "/Groups/<eng>", `{"displayName":"eng","members":["ann","bob"]}`)
	c.unchanged(200, "PUT", "/Groups/<eng>", `{"displayName":"eng","members":null}`)
	c.unchanged(204, "PATCH", "/Groups/<eng>", operations(`{"op":"replace","value":{"displayName":"eng","members":null}}`))

	c.send(204, "PATCH", "/Groups/<eng>", operations(`{"op":"Remove","path":"members[value eq \"<ann>\"]","value":null}`))
	c.wantGroup("eng", "bob")
	c.send(204, "PATCH", "/Groups/<eng>", operations(`{"op":"replace","value":{"id":"<eng>","members":[]}}`))
	c.wantGroup("eng", "")
}

func TestMalformedUserRequestsChangeNothing(t *testing.T) {
	c := newCompany(t)
	const emails = `[{"type":"work","value":"eve@example.org"}]`
	eve := c.add(`{"userName":"eve","title":"Cook","emails":` + emails + `}`)
	for _, operation := range []string{
		`{"op":"replace","path":"title"}`,
		`{"op":"add","path":"title","vlaue":"Chef"}`,
		`{"op":"replace","path":"emails","value":null}`,
		`{"op":"replace","path":"emails","value":{}}`,
		`{"op":"replace","path":"emails","value":[{"type":"work","vaule":"a@example.org"}]}`,
		`{"op":"replace","path":"emails[type eq \"work\"].value"}`,
		`{"op":"remove","path":"emails","value":null}`,
		`{"op":"remove","path":"emails","values":[{"value":"a@example.org"}]}`,
		`{"op":"remove","path":"emails.value","value":"a@example.org"}`,
		`{"op":"remove","path":"active"}`,
		`{"op":"replace","path":"active","value":null}`,
		`{"op":"replace","path":"active","value":""}`,
		`{"op":"replace","path":"actve","value":false}`,
		`{"op":"replace","value":{"disabled":true}}`,
	} {
		c.unchanged(400, "PATCH", eve, operations(operation))
		got := c.patch(eve, operation+`,{"op":"replace","path":"active","value":false}`)
		same(t, "a deactivation with "+operation, []any{got["active"], got["title"], got["emails"]}, `[false,"Cook",`+emails+`]`)
		c.patch(eve, `{"op":"replace","path":"active","value":true}`)
	}
	c.unchanged(400, "PATCH", eve, operations(`{"op":"remove","path":"emails[value co null]"}`))
	c.unchanged(200, "PATCH", eve, operations(`{"op":"add","path":"title","value":null},{"op":"replace","value":{"emails":null}}`))
	c.unchanged(400, "PUT", eve, `{"userName":"eve","emials":`+emails+`}`)
	for _, state := range []string{`"actve":false`, `"isActive":false`, `"active":""`, `"active":[]`, `"active":0`} {
		c.unchanged(400, "PUT", eve, `{"userName":"eve",`+state+`}`)
		c.unchanged(400, "POST", "/Users", `{"userName":"fay",`+state+`}`)
	}
	got := c.patch(eve, `{"op":"replace","value":{"urn:ietf:params:scim:schemas:core:2.0:User":{"active":false}}}`)
	same(t, "a deactivation within the schema's name", got["active"], "false")
}

func TestMalformedFiltersDoNotMatchEveryone(t *testing.T) {
	c := newCompany(t)
	named := url.QueryEscape(`displayName eq "x"`)
	for _, path := range []string{"/Users", "/Groups"} {
		for _, query := range []string{
			"filter=", "fitler=" + named, "$filter=" + named, "filter=id+pr&filter=" + named, "filter=id+sw+null", "filter=id+pr+nnd+" + named,
		} {
			c.send(400, "GET", path+"?"+query, "")
		}
		c.send(400, "POST", path+"/.search", `{"filters":"id pr"}`)
		c.send(400, "POST", path+"/.search", `{"filter":{}}`)
	}
}
