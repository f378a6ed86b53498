package scim_test

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/scim"
)

const (
	annWithAddress = `{"userName":"ann","emails":[{"value":"Ann@example.org"}]}`
	deactivation   = `{"op":"replace","path":"active","value":false}`
)

func (s *service) linkLee() error {
	_, err := s.accounts.Reserve(s.t.Context(), "lee")
	s.ok(err)
	target := account.LinkTarget{User: "lee", To: "ann@example.org"}
	out, err := s.accounts.LinkAccount(s.t.Context(), auth.Principal{}, target, account.LinkOptions{Prefix: "corp:"})
	if out.State == account.LinkSkipped {
		s.t.Fatal(out.Note)
	}
	return err
}

func TestSCIMManagesTheLinkedAccount(t *testing.T) {
	for _, linksFirst := range []bool{true, false} {
		s := start(t, scim.ByUserName)
		if linksFirst {
			s.ok(s.linkLee())
		}
		ann := s.add(annWithAddress)
		created := s.must(201, "POST", "/Groups", `{"displayName":"IT","members":[{"value":"`+strings.TrimPrefix(ann, "/Users/")+`"}]}`)
		wantMember := func(want chat.UserID) {
			t.Helper()
			id, _ := chat.ParseClientID(created["id"].(string))
			if members, err := s.accounts.Roster("corp:").GroupMembers(t.Context(), id); err != nil || len(members) != 1 || members[0].User != want {
				t.Fatalf("the group has %v (%v), want %s", members, err, want)
			}
			s.ok(s.store.Verify())
		}
		if linksFirst {
			s.is("corp:ann", "unknown")
		} else {
			s.ok(s.linkLee())
			s.wantStatus("corp:ann", user.StatusRevoked)
		}
		wantMember("lee")
		s.patch(ann, deactivation)
		s.wantStatus("lee", user.StatusRevoked)
		s.patch(ann, `{"op":"replace","path":"active","value":true}`)
		s.wantStatus("lee", user.StatusMember)

		_, err := s.accounts.UnlinkAccount(t.Context(), auth.Principal{}, account.LinkTarget{User: "lee"}, account.LinkOptions{})
		s.ok(err)
		wantMember("corp:ann")
		s.wantStatus("lee", user.StatusMember)
		s.wantStatus("corp:ann", user.StatusMember)

		s.ok(s.linkLee())
		s.ok(s.accounts.Erase(t.Context(), "lee"))
		s.must(404, "GET", ann, "")
		s.must(409, "POST", "/Users", annWithAddress)
	}
}

func TestDeactivationFollowsAnInterruptedLink(t *testing.T) {
	for _, tag := range []fsm.Tag{fsm.TagChangeAccount, fsm.TagSetRecord, fsm.TagEndOrder} {
		s := start(t, scim.ByUserName)
		ann := s.add(annWithAddress)
		s.store.Lose(tag)
		if s.linkLee() == nil {
			t.Fatalf("linking needs no command %d", tag)
		}
		s.store.Lose(0)
		s.patch(ann, deactivation)
		s.wantStatus("lee", user.StatusRevoked)
		s.wantStatus("corp:ann", user.StatusRevoked)
	}
}

func TestInactiveUserEndsTheApproval(t *testing.T) {
	const former = `{"userName":"former","active":false,"emails":[{"value":"ann@example.org"}]}`
	for _, existed := range []bool{false, true} {
		s := start(t, scim.ByUserName)
		s.ok(s.linkLee())
		if existed {
			s.must(200, "PUT", s.add(`{"userName":"former"}`), former)
		} else {
			s.add(former)
		}
		s.patch(s.add(annWithAddress), deactivation) // the next owner of the address
		s.wantStatus("lee", user.StatusMember)
	}
}
