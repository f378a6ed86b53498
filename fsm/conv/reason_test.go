package conv_test

import (
	"encoding/hex"
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// wantReason applies a command, which must be forbidden for the given reason.
func (s *scene) wantReason(reason chat.Reason, args chat.Args, c fsm.Command) {
	s.Helper()
	if gotReason, gotArgs := s.want(chat.Forbidden, c).Reason(); gotReason != reason || gotArgs != args {
		s.Errorf("%+v gets the reason %q %+v, want %q %+v", c, gotReason, gotArgs, reason, args)
	}
}

// wantStoredRejections compares the row of a user's stored rejections, without its checksum, with the hexadecimal string `want`.
func (s *scene) wantStoredRejections(user, want string) {
	s.Helper()
	_, row := refusalsOf(s.T, s.log.Store, user)
	s.equal("the stored rejections of "+user, hex.EncodeToString(row[:len(row)-fsm.SumBytes]), want)
}

// TestReasonIsStoredFromLevel4 checks that replicas write the released row format until the upgrade is finalized, and that a row can
// then hold rejections with and without a reason.
func TestReasonIsStoredFromLevel4(t *testing.T) {
	const forbidden, noReason, readOnly = "01", "00" + "00000000", "09726561645f6f6e6c79" + "00000000"
	s := newScene(t, fsm.Level3)
	s.role(chat.Reader, "bob")

	early := fsmtest.Send("g", "bob", s.id(), "before the upgrade")
	s.wantReason(chat.ReasonReadOnly, chat.Args{}, early)
	s.wantReason("", chat.Args{}, early)
	s.wantStoredRejections("bob", fmt.Sprintf("01%x%s", early.ClientID[:], forbidden))

	s.ok(fsm.RaiseLevel{To: fsm.Level4})
	late := fsmtest.Send("g", "bob", s.id(), "after the upgrade")
	s.wantReason(chat.ReasonReadOnly, chat.Args{}, late)
	s.wantStoredRejections("bob", fmt.Sprintf("02%x%s%x%s", early.ClientID[:], forbidden, late.ClientID[:], forbidden)+noReason+readOnly)

	s.role(chat.Writer, "bob")
	s.wantReason("", chat.Args{}, early)
	s.wantReason(chat.ReasonReadOnly, chat.Args{}, late)
}

func TestRetryGetsStoredArguments(t *testing.T) {
	s := newScene(t, fsm.Level4)
	ban := conv.Restrict{Conv: "g", Actor: "ann", Device: "phone", ClientID: s.id(), User: "cy", Ban: true}
	s.ok(ban)
	add := fsmtest.Change("g", "abe", s.id(), chat.Writer, "cy")
	s.wantReason(chat.ReasonUserBanned, chat.Args{User: "cy"}, add)

	ban.ClientID, ban.Lift = s.id(), true
	s.ok(ban)
	s.wantReason(chat.ReasonUserBanned, chat.Args{User: "cy"}, add)
}
