package scim_test

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/scim"
)

const guestGil = `{"userName":"gil","userType":"Guest"}`

func (s *service) ok(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *service) wantStatus(u chat.UserID, want user.Status) {
	s.t.Helper()
	if known, err := s.accounts.Known(s.t.Context(), u); err != nil || known.Status() != want {
		s.t.Errorf("%s has the status %d (%v), want %d", u, known.Status(), err, want)
	}
}

func TestMissingUserTypeKeepsGuest(t *testing.T) {
	s := start(t, scim.ByUserName)
	gil := s.add(guestGil)
	for _, rest := range []string{``, `,"userType":null`, `,"userType":" "`, `,"userType":[]`} {
		same(t, "userType", s.must(200, "PUT", gil, `{"userName":"gil"`+rest+`}`)["userType"], `"Guest"`)
		s.wantStatus("corp:gil", user.StatusGuest)
	}
	s.patch(gil, `{"op":"remove","path":"userType"}`)
	s.wantStatus("corp:gil", user.StatusGuest)
	s.must(204, "DELETE", gil, "")
	gil = s.add(`{"userName":"gil"}`)
	s.wantStatus("corp:gil", user.StatusGuest)
	s.patch(gil, `{"op":"add","path":"userType","value":"Member"}`)
	s.wantStatus("corp:gil", user.StatusMember)
}

func TestInactiveGuestIsEnabledAsGuest(t *testing.T) {
	const inactive = `{"userName":"gil","userType":"Guest","active":false}`
	s := startAt(t, fsm.Level5, scim.ByUserName) // at that level, only the resource of a record says that its user is a guest
	old := user.Record{ID: chat.ClientID{1}, Key: "old", Standing: user.Standing{User: "corp:old"}, Resource: []byte(`{"userType":"Guest"}`)}
	s.ok(s.accounts.Roster("corp:").Set(t.Context(), &old))
	s.store.Finalize(t)
	s.add(inactive)
	s.must(200, "PUT", s.add(`{"userName":"ann"}`), inactive)
	for _, u := range []chat.UserID{"corp:old", "corp:gil", "corp:ann"} {
		s.wantStatus(u, user.StatusRevoked)
		s.ok(s.accounts.Disable(t.Context(), u, false))
		s.wantStatus(u, user.StatusGuest)
	}
}

func TestFailureLeavesNoGuestAMember(t *testing.T) {
	for _, tag := range []fsm.Tag{fsm.TagSetRecord, fsm.TagSetIdentity, fsm.TagSetActive, fsm.TagEndOrder} {
		s := start(t, scim.ByUserName)
		ann, bob := s.add(`{"userName":"ann","active":false}`), s.add(`{"userName":"bob"}`)
		s.ok(s.accounts.SetGuest(t.Context(), "corp:bob", true))
		s.store.Lose(tag)
		s.must(503, "POST", "/Users", guestGil)
		s.must(503, "PUT", ann, `{"userName":"ann","userType":"Guest","active":true}`)
		s.must(503, "PUT", bob, `{"userName":"rob"}`)
		s.store.Lose(0)
		for range 2 {
			for _, u := range []chat.UserID{"corp:gil", "corp:ann", "corp:rob"} {
				if known, err := s.accounts.Known(t.Context(), u); err != nil || known.Status() == user.StatusMember {
					t.Errorf("without the command %d, %s is a member (%v)", tag, u, err)
				}
			}
			s.ok(s.accounts.Roster("corp:").Finish(t.Context()))
		}
	}
}

func TestNewUserIDKeepsGuest(t *testing.T) {
	s := start(t, scim.ByUserName)
	gil := s.add(guestGil)
	move := func(name, userType string, want user.Status) {
		t.Helper()
		for range 2 {
			s.must(200, "PUT", gil, `{"userName":"`+name+`","userType":"`+userType+`"}`)
			s.wantStatus(chat.UserID("corp:"+name), want)
		}
	}
	move("untyped", "", user.StatusGuest)
	move("hired", "Employee", user.StatusMember)
	s.ok(s.accounts.SetGuest(t.Context(), "corp:hired", true))
	move("converted", "Employee", user.StatusGuest)
	s.ok(s.accounts.Provision(t.Context(), "corp:signed-in", account.ExternalProfile{}))
	move("signed-in", "", user.StatusGuest)
	move("gil", "Employee", user.StatusGuest)

	s.add(`{"userName":"ann"}`)
	s.must(409, "PUT", gil, `{"userName":"ann"}`)
	s.wantStatus("corp:ann", user.StatusMember)
	s.must(409, "PUT", gil, `{"userName":"ANN"}`)
	s.is("corp:ANN", "unknown")
	s.must(400, "PUT", gil, `{"userName":"large","title":"`+strings.Repeat("x", user.RecordBytesMax)+`"}`)
	s.is("corp:large", "unknown")
}
