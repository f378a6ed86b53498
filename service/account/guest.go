package account

import (
	"context"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

// needGuests returns an error if a request concerns a guest, and the cluster may have nodes that would treat the guest as a member.
func (s backend) needGuests(op string, guest bool) error {
	if !guest {
		return nil
	}
	return s.deps.Store.Level().Require(fsm.Level6, op, "having guests")
}

// guestFlag returns [user.Guest] or no flag.
func guestFlag(guest bool) user.Flags {
	if guest {
		return user.Guest
	}
	return 0
}

// SetGuest converts a member to a guest, or a guest to a member. The user keeps their conversations. A new guest's invite links and
// incoming webhooks are revoked.
func (s *Provisioning) SetGuest(ctx context.Context, u chat.UserID, guest bool) error {
	if err := s.needGuests("convert an account", true); err != nil {
		return err
	}
	return s.setFlags(ctx, u, user.Guest, guestFlag(guest))
}

// IsGuest reports whether a token that [Access.Live] has just accepted belongs to a guest. It is the IsGuest function of [auth.Verifier].
// While the leader of the user's Raft group does not respond, the claim in a session's token counts too.
func (s *Access) IsGuest(p auth.Principal) bool {
	if p.Admin || p.Roles != 0 {
		return false
	}
	v, _ := s.cached(credentialOf(p))
	return v.status == user.StatusGuest || p.Guest && !v.confirmed
}
