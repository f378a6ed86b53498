package scim_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account/scim"
	"github.com/chatnode/chatnode/shard/router"
)

const groupSchema = "urn:ietf:params:scim:schemas:core:2.0:Group"

// company is a SCIM service with the users ann, bob, cy and dee. In requests, <ann> stands for the SCIM ID of ann.
type company struct {
	*service
	ids      map[string]string
	commands uint64
}

func newCompany(tb testing.TB) *company {
	tb.Helper()
	c := &company{service: start(tb, scim.ByUserName), ids: map[string]string{}}
	for _, name := range []string{"ann", "bob", "cy", "dee"} {
		c.ids[name] = strings.TrimPrefix(c.add(`{"userName":"`+name+`"}`), "/Users/")
	}
	tb.Cleanup(func() {
		if err := c.store.Verify(); err != nil {
			tb.Error(err)
		}
	})
	return c
}

func (c *company) expand(text string) string {
	for name, id := range c.ids {
		text = strings.ReplaceAll(text, "<"+name+">", id)
	}
	return text
}

func (c *company) send(want int, method, path, body string) object {
	c.t.Helper()
	return c.must(want, method, c.expand(path), c.expand(body))
}

func memberList(names string) string {
	var list []string
	for name := range strings.FieldsSeq(names) {
		list = append(list, `{"value":"<`+name+`>"}`)
	}
	return "[" + strings.Join(list, ",") + "]"
}

// group creates a group, whose SCIM ID can then be written as <name>.
func (c *company) group(name, members string) {
	c.t.Helper()
	body := `{"schemas":["` + groupSchema + `"],"meta":{"resourceType":"Group"},"displayName":"` + name + `","members":` + memberList(members) + `}`
	c.ids[name] = c.send(201, "POST", "/Groups", body)["id"].(string)
}

func (c *company) wantGroup(name, want string) {
	c.t.Helper()
	var got []string
	for _, m := range c.send(200, "GET", "/Groups/<"+name+">", "")["members"].([]any) {
		for member, id := range c.ids {
			if m.(object)["value"] == id {
				got = append(got, member)
			}
		}
	}
	slices.Sort(got)
	if strings.Join(got, " ") != want {
		c.t.Errorf("the group %s has the members %v, want %s", name, got, want)
	}
}

func TestGroupPatchForms(t *testing.T) {
	const unknown = `{"value":"5f1c0a52-0000-4000-8000-000000000000"}`
	for name, test := range map[string]struct {
		operations string
		status     int
		want       string
	}{
		"Entra adds":                  {`{"op":"Add","path":"members","value":[{"$ref":null,"value":"<cy>"},{"value":"<ann>"}]}`, 204, "ann bob cy"},
		"Entra removes by value":      {`{"op":"Remove","path":"members","value":[{"$ref":null,"value":"<ann>"},{"value":"<dee>"}]}`, 204, "bob"},
		"Entra renames":               {`{"op":"Replace","path":"displayName","value":"New"},{"op":"Add","path":"externalId","value":"7"}`, 204, "ann bob"},
		"Okta removes by filter":      {`{"op":"remove","path":"members[value eq \"<bob>\"]"}`, 204, "ann"},
		"Okta renames without a path": {`{"op":"replace","value":{"id":"<eng>","displayName":"New"}}`, 204, "ann bob"},
		"Okta replaces":               {`{"op":"replace","path":"members","value":[{"value":"<bob>","display":"Bob"},{"value":"<cy>"}]}`, 204, "bob cy"},
		"Okta pushes an empty group":  {`{"op":"replace","path":"members","value":[]}`, 204, ""},
		"authentik updates":           {`{"op":"replace","path":null,"value":{"schemas":["` + groupSchema + `"],"displayName":"eng"}}`, 204, "ann bob"},
		"members without a path":      {`{"op":"add","value":{"members":[{"value":"<dee>"}]}}`, 204, "ann bob dee"},
		"a path with the schema":      {`{"op":"add","path":"` + groupSchema + `:members","value":{"value":"<dee>"}}`, 204, "ann bob dee"},
		"a removal of SCIM 1.1":       {`{"op":"add","path":"members","value":[{"value":"<ann>","operation":"delete"}]}`, 204, "bob"},
		"two IDs in a filter":         {`{"op":"remove","path":"members[value eq \"<ann>\" or value eq \"<bob>\"]"}`, 204, ""},
		"an empty list removes none":  {`{"op":"remove","path":"members","value":[]}`, 204, "ann bob"},
		"operations apply in order":   {`{"op":"remove","path":"members"},{"op":"add","path":"members","value":[{"value":"<bob>"}]}`, 204, "bob"},
		"an unknown member":           {`{"op":"add","path":"members","value":[` + unknown + `,{"value":"<cy>"}]}`, 400, "ann bob"},
		"a nested group":              {`{"op":"add","path":"members","value":[{"value":"<eng>"},{"value":"no ID"}]}`, 400, "ann bob"},
		"a member without a value":    {`{"op":"replace","path":"members","value":[{"display":"Bob"}]}`, 400, "ann bob"},
		"an unsupported filter":       {`{"op":"remove","path":"members"},{"op":"remove","path":"members[display eq \"Bob\"]"}`, 400, "ann bob"},
		"a name that is taken":        {`{"op":"add","value":{"members":["<cy>"],"displayName":"SALES"}}`, 409, "ann bob"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCompany(t)
			c.group("sales", "")
			c.group("eng", "ann bob")
			for range 2 { // the provider retries
				c.send(test.status, "PATCH", "/Groups/<eng>", operations(test.operations))
				c.wantGroup("eng", test.want)
			}
		})
	}
}

func TestGroupResources(t *testing.T) {
	c := newCompany(t)
	c.group("eng", "ann bob")
	c.group("sales", "bob")
	c.send(409, "POST", "/Groups", `{"displayName":"ENG"}`)
	c.send(400, "POST", "/Groups", `{"members":[]}`)
	c.send(400, "POST", "/Groups", `{"displayName":"`+strings.Repeat("x", user.GroupTextBytesMax+1)+`"}`)
	c.send(200, "PUT", "/Groups/<eng>", `{"displayName":"Engineering","externalId":"e1"}`)
	c.wantGroup("eng", "ann bob")
	same(t, "the group", c.send(200, "GET", "/Groups/<eng>?excludedAttributes=members,meta", ""),
		c.expand(`{"schemas":["`+groupSchema+`"],"id":"<eng>","displayName":"Engineering","externalId":"e1"}`))
	for filter, want := range map[string]int{
		`displayName eq "engineering"`: 1, `displayName eq "eng"`: 0, `externalId eq "e1"`: 1, `id eq "none"`: 0, `members[value eq "<bob>"]`: 2,
		`id eq "<sales>" and members eq "<bob>"`: 1, `id eq "<sales>" and members.value eq "<ann>"`: 0, `not (members eq "<ann>")`: 1,
	} {
		found := c.must(200, "GET", "/Groups?filter="+url.QueryEscape(c.expand(filter)), "")
		same(t, filter, found["totalResults"], fmt.Sprint(want))
	}
	c.must(400, "GET", "/Groups?filter=members+pr", "")
	page := c.must(200, "GET", "/Groups?startIndex=2&count=100", "")
	same(t, "the second page", []any{page["totalResults"], page["itemsPerPage"]}, "[2,1]")

	ann := c.send(200, "PUT", "/Users/<ann>?attributes=groups.display", `{"userName":"ann","groups":[]}`)
	same(t, "the read-only groups of a user", ann["groups"], `[{"display":"Engineering"}]`)
	same(t, "the users of a group", c.find(c.expand(`groups.value eq "<sales>"`)), `"1: bob"`)
	c.send(204, "DELETE", "/Users/<bob>", "")
	c.wantGroup("eng", "ann")
	c.send(204, "DELETE", "/Groups/<eng>", "")
	for _, method := range []string{"GET", "DELETE", "PUT"} {
		c.send(404, method, "/Groups/<eng>", `{"displayName":"eng"}`)
	}
	c.send(404, "GET", "/Groups/none", "")
	c.group("Engineering", "")
}

// TestGroupLargerThanOneCommand uses the form of authentik, which sends one operation for each member.
func TestGroupLargerThanOneCommand(t *testing.T) {
	c := newCompany(t)
	c.group("all", "ann")
	var list []string
	for i := range user.GroupChangesMax + 10 {
		id := strings.TrimPrefix(c.add(fmt.Sprintf(`{"userName":"u%d"}`, i)), "/Users/")
		list = append(list, `{"op":"add","path":"members","value":[{"value":"`+id+`"}]}`)
	}
	c.unchanged(400, "PATCH", "/Groups/<all>", operations(strings.Join(list, ",")+`,{"op":"add","path":"members","value":[{"value":"<all>"}]}`))
	c.send(204, "PATCH", "/Groups/<all>", operations(strings.Join(list, ",")))
	if got := len(c.send(200, "GET", "/Groups/<all>", "")["members"].([]any)); got != len(list)+1 {
		t.Errorf("the group has %d members, want %d", got, len(list)+1)
	}
	c.send(200, "PUT", "/Groups/<all>", `{"displayName":"all","members":`+memberList("ann cy")+`}`)
	c.wantGroup("all", "ann cy")
}

func FuzzGroupPatch(f *testing.F) {
	f.Add("remove", `members[value eq "<ann>"]`, "null")
	f.Add("replace", "", `{"members":[{"value":"<bob>"}],"displayName":7}`)
	f.Add("add", "members.value", `"<cy>"`)
	f.Fuzz(func(t *testing.T, op, path, value string) {
		c := newCompany(t)
		c.group("eng", "ann")
		body := operations(fmt.Sprintf(`{"op":%q,"path":%q,"value":%s}`, op, path, value))
		patched, _ := c.do("PATCH", c.expand("/Groups/<eng>"), c.expand(body))
		listed, _ := c.do("GET", "/Groups?filter="+url.QueryEscape(c.expand(path)), "")
		if max(patched, listed) >= 500 {
			t.Errorf("the statuses are %d and %d", patched, listed)
		}
	})
}

func (c *company) id() chat.ClientID {
	c.commands++
	return fsmtest.IDv4(c.commands)
}

func (c *company) propose(want chat.Code, cmd fsm.Command) {
	c.t.Helper()
	c.store.Propose("", fsm.Encode(nil, cmd), time.Time{}, func(res fsm.Result, err error) {
		if err != nil || res.Code != want {
			c.t.Errorf("%+v = %+v, %v, want %q", cmd, res, err, want)
		}
	})
}

func (c *company) setMapping(name string, mapped bool) {
	c.t.Helper()
	id, _ := chat.ParseClientID(c.ids[name])
	change := c.accounts.Roster("corp:").UnmapGroup
	if mapped {
		change = c.accounts.Roster("corp:").MapGroup
	}
	if err := change(c.t.Context(), id, "room"); err != nil {
		c.t.Fatal(err)
	}
}

// sync runs the job of a new leader, which also synchronizes unchanged mappings, and returns the mapping of the conversation.
func (c *company) sync() user.Mapping {
	c.t.Helper()
	roster := c.accounts.Roster("corp:")
	if _, err := roster.SyncJob().Step(c.t.Context(), 1); err != nil {
		c.t.Fatal(err)
	}
	mappings, err := roster.Mappings(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	return mappings["room"]
}

// wantRoom synchronizes the conversation and checks its members.
func (c *company) wantRoom(want string, skipped user.Skipped) {
	c.t.Helper()
	m := c.sync()
	page, err := router.Ask(c.t.Context(), c.store, reads.MembersQuery{Conv: "room", User: reads.App})
	var got []string
	for _, member := range page.List {
		got = append(got, strings.TrimPrefix(string(member.User), "corp:"))
	}
	if err != nil || strings.Join(got, " ") != want || m.Pending() || m.Skipped != skipped {
		c.t.Errorf("the members are %v, %v with the mapping %+v, want %s and %+v", got, err, m, want, skipped)
	}
}

func (c *company) setMembers(name, members string) {
	c.t.Helper()
	c.send(204, "PATCH", "/Groups/<"+name+">", operations(`{"op":"replace","path":"members","value":`+memberList(members)+`}`))
}

// withRoom returns a company with a conversation whose owner is zoe, and to which the group eng of ann and bob is mapped.
func withRoom(t *testing.T, membersMax uint32) *company {
	t.Helper()
	c := newCompany(t)
	create := fsmtest.Group("room", "zoe", c.id())
	create.MembersMax = membersMax
	c.propose(chat.OK, create)
	c.group("eng", "ann bob")
	c.setMapping("eng", true)
	c.wantRoom("ann bob zoe", user.Skipped{})
	return c
}

func TestMappedGroups(t *testing.T) {
	var none user.Skipped
	t.Run("overlapping groups and manual members", func(t *testing.T) {
		c := withRoom(t, 0)
		c.propose(chat.OK, fsmtest.Change("room", "zoe", c.id(), chat.Writer, "corp:dee"))
		c.group("sales", "bob cy dee")
		c.setMapping("sales", true)
		c.wantRoom("ann bob cy dee zoe", none)
		c.send(204, "DELETE", "/Groups/<eng>", "")
		c.wantRoom("bob cy dee zoe", none)
		c.setMapping("sales", false)
		c.wantRoom("dee zoe", none)
		if m := c.sync(); m.Version != 0 {
			t.Errorf("the mapping %+v remains", m)
		}
	})
	t.Run("only a ban removes a synchronized member", func(t *testing.T) {
		c := withRoom(t, 0)
		c.propose(chat.Forbidden, fsmtest.Change("room", "zoe", c.id(), chat.NoRole, "corp:ann"))
		c.propose(chat.Forbidden, fsmtest.Change("room", "corp:ann", c.id(), chat.NoRole, "corp:ann"))
		c.propose(chat.OK, conv.Restrict{Conv: "room", Actor: "zoe", Device: "phone", ClientID: c.id(), User: "corp:ann", Ban: true})
		c.wantRoom("bob zoe", user.Skipped{Banned: 1})
		c.propose(chat.OK, conv.Restrict{Conv: "room", Actor: "zoe", Device: "phone", ClientID: c.id(), User: "corp:ann", Ban: true, Lift: true})
		c.wantRoom("ann bob zoe", none)
	})
	t.Run("the member limit", func(t *testing.T) {
		c := withRoom(t, 3)
		c.setMembers("eng", "bob cy dee")
		c.wantRoom("bob cy zoe", user.Skipped{OverLimit: 1})
	})
	t.Run("the last owner stays", func(t *testing.T) {
		c := withRoom(t, 0)
		c.propose(chat.OK, fsmtest.Change("room", "zoe", c.id(), chat.Owner, "corp:ann"))
		c.propose(chat.OK, fsmtest.Change("room", "zoe", c.id(), chat.NoRole, "zoe"))
		c.setMembers("eng", "")
		c.wantRoom("ann", user.Skipped{LastOwner: 1})
		c.setMembers("eng", "bob")
		c.wantRoom("ann bob", user.Skipped{LastOwner: 1})
		c.propose(chat.OK, fsmtest.Change("room", "corp:ann", c.id(), chat.Owner, "corp:bob"))
		c.wantRoom("bob", none)
	})
	t.Run("users change their ID or are deleted", func(t *testing.T) {
		c := withRoom(t, 0)
		c.send(200, "PUT", "/Users/<ann>", `{"userName":"anna"}`)
		c.wantRoom("anna bob zoe", none)
		if err := c.accounts.Delete(t.Context(), "corp:bob"); err != nil {
			t.Fatal(err)
		}
		c.wantRoom("anna zoe", none)
		c.send(204, "DELETE", "/Users/<ann>", "")
		c.wantRoom("zoe", none)
	})
	t.Run("a delayed command of a former leader", func(t *testing.T) {
		c := withRoom(t, 0)
		late := conv.SyncMembers{Conv: "room", Source: "roster corp:", Version: c.sync().Version, Users: []chat.UserID{"corp:cy"}}
		c.setMapping("eng", true)
		c.wantRoom("ann bob zoe", none)
		c.propose(chat.Conflict, late)
	})
	t.Run("the conversation is deleted", func(t *testing.T) {
		c := withRoom(t, 0)
		c.propose(chat.OK, conv.Delete{Conv: "room", Actor: "zoe", Device: "phone", ClientID: c.id()})
		if m := c.sync(); m.Version != 0 {
			t.Errorf("the mapping %+v remains", m)
		}
		c.wantGroup("eng", "ann bob")
	})
}
