package scim_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/account/scim"
)

// withStaleIDs returns a company with the group eng of ann and bob, and with IDs that cannot be added to it.
func withStaleIDs(t *testing.T) *company {
	t.Helper()
	c := newCompany(t)
	c.group("eng", "ann bob")
	c.group("nested", "cy")
	c.ids["deleted"], c.ids["lost"] = c.ids["dee"], "5f1c0a52-0000-4000-8000-000000000000"
	c.send(204, "DELETE", "/Users/<dee>", "")
	c.ids["busy"] = strings.TrimPrefix(c.add(`{"userName":"busy"}`), "/Users/")
	busy, _ := chat.ParseClientID(c.ids["busy"])
	for i := range user.GroupsPerUserMax {
		c.propose(chat.OK, user.ChangeGroup{Roster: user.RosterName("corp:"), ID: c.id(), Create: true, Name: fmt.Sprint(i), Add: []chat.ClientID{busy}})
	}
	return c
}

func onMembers(op, names string) string {
	return `{"op":"` + op + `","path":"members","value":` + memberList(names) + `}`
}

func TestStaleItemDoesNotBlockRemoval(t *testing.T) {
	c := withStaleIDs(t)
	var log bytes.Buffer
	c.Server = scim.New(c.accounts, []*scim.Provider{c.provider}, slog.New(slog.NewTextHandler(&log, nil)))
	check := func(status int, method, body, want, logged string) {
		t.Helper()
		c.setMembers("eng", "ann bob")
		log.Reset()
		c.send(status, method, "/Groups/<eng>", body)
		c.wantGroup("eng", want)
		if !strings.Contains(log.String(), logged) {
			t.Errorf("%s: the log %q lacks %s", body, log.String(), logged)
		}
	}
	for _, stale := range []string{"deleted", "lost", "nested", "busy", "busy lost"} {
		id := c.ids[strings.Fields(stale)[0]]
		check(200, "PUT", `{"displayName":"eng","members":`+memberList("ann cy "+stale)+`}`, "ann cy", id)
		check(204, "PATCH", operations(onMembers("replace", stale)), "", id)
		check(204, "PATCH", operations(onMembers("add", "cy "+stale)+","+onMembers("remove", "bob")), "ann cy", id)
		check(204, "PATCH", operations(onMembers("remove", stale+" bob")), "ann", "")
	}
	check(204, "PATCH", operations(onMembers("replace", "ann bob cy deleted")), "ann bob cy", c.ids["deleted"])
	for _, name := range []string{"nested", strings.Repeat("x", user.GroupTextBytesMax+1)} {
		check(200, "PUT", `{"displayName":"`+name+`","members":`+memberList("ann")+`}`, "ann", "displayName")
	}
}

func TestRejectedMemberChangesNothing(t *testing.T) {
	c := withStaleIDs(t)
	c.ids["malformed"], c.ids["foreign"], c.ids["external"] = "no ID", "5f1c0a52-0000-1000-8000-000000000000", "5f1c0a52-0000-4000-8000-000000000001"
	c.send(200, "PUT", "/Users/<bob>", `{"userName":"bob","externalId":"<external>"}`)
	for _, members := range []string{"ann bob deleted", "ann bob cy busy", "cy malformed", "cy foreign", "ann external"} {
		c.unchanged(400, "PUT", "/Groups/<eng>", `{"displayName":"New","members":`+memberList(members)+`}`)
		c.unchanged(400, "PATCH", "/Groups/<eng>", operations(onMembers("replace", members)))
		c.unchanged(400, "PATCH", "/Groups/<eng>", operations(`{"op":"replace","path":"displayName","value":"New"},`+onMembers("add", members)))
	}
	c.unchanged(400, "PATCH", "/Groups/<eng>", operations(onMembers("remove", "bob")+","+onMembers("add", "cy malformed")))
}

func TestOtherAttributesDoNotBlockDeactivation(t *testing.T) {
	const off = `{"op":"replace","path":"active","value":"False"}`
	s := start(t, scim.ByExternalID)
	s.add(`{"userName":"bob","externalId":"2"}`)
	ann := s.add(`{"userName":"ann","externalId":"1"}`)
	check := func(method, body string) {
		t.Helper()
		s.patch(ann, `{"op":"replace","path":"active","value":true}`)
		got := s.must(200, method, ann, body)
		same(t, "the user", []any{got["active"], got["userName"]}, `[false,"ann"]`)
		s.is("corp:1", "false  []")
	}
	for _, bad := range []string{`"userName":"bob"`, `"userName":""`, `"userName":"ann","Name":7`, `"title":"` + strings.Repeat("x", user.RecordBytesMax) + `"`} {
		check("PUT", `{"active":false,`+bad+`}`)
		check("PATCH", operations(`{"op":"replace","value":{"active":false,`+bad+`}}`))
	}
	for _, bad := range []string{`{"op":"move"}`, `7`, `{"op":"remove","path":"userName"}`, `{"op":"add","path":"emails[","value":"x"}`} {
		check("PATCH", operations(bad+","+off))
		check("PATCH", operations(off+","+bad))
	}
	s.must(400, "PATCH", ann, operations(off+`,7,{"op":"replace","path":"active","value":true}`))
	s.ok(s.accounts.Delete(t.Context(), "corp:1"))
	s.patch(ann, off)
}

// partialStore fails the reads of corp:cy's account, as if it were in another Raft group that has no leader.
type partialStore struct{ *accounttest.Store }

func (s partialStore) Read(ctx context.Context, req []byte) ([]byte, error) {
	if bytes.Contains(req, []byte("corp:cy")) {
		return nil, chat.E("store", chat.Unavailable, "no quorum", nil)
	}
	return s.Store.Read(ctx, req)
}

func TestUnavailableAccountDoesNotBlockRemovals(t *testing.T) {
	c := withRoom(t, 0)
	c.propose(chat.OK, fsmtest.Group("first", "zoe", c.id()))
	eng, _ := chat.ParseClientID(c.ids["eng"])
	c.ok(c.accounts.Roster("corp:").MapGroup(t.Context(), eng, "first"))
	c.sync()
	c.setMembers("eng", "ann cy")
	accounts := account.New(account.Deps{Store: partialStore{c.store}, Now: time.Now, Log: slog.New(slog.DiscardHandler)})
	if _, err := accounts.Roster("corp:").SyncJob().Step(t.Context(), 1); err == nil {
		t.Error("the job does not report the unavailable account")
	}
	c.wantCount("first", 2)
	c.wantCount("room", 2)
	c.wantRoom("ann cy zoe", user.Skipped{})
}
