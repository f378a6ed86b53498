package writes

import (
	"context"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/wire"
)

// CheckCall applies the checks that a message gets before the Raft log to a request to start or join a call.
//
// Unlike for a message, a rejection is not recorded, and also applies to the retry of an accepted request. The seat of such a request is
// never connected, and so expires.
func (s *Sender) CheckCall(ctx context.Context, who *auth.Principal, join *conv.JoinCall) error {
	if who.IsApp() {
		return chat.E("call", chat.Forbidden, "an application cannot take part in calls; use a user's token", nil)
	}
	if chat.IsPrivate(join.Conv) {
		return chat.E("call", chat.Forbidden, "end-to-end encrypted conversations have no calls, because the server could read their media", nil)
	}
	send := &wire.SendRequest{Header: wire.Header{Conv: join.Conv, ID: join.ClientID}, To: join.Direct, Text: conv.ActiveCallText}
	if err := s.Check(who, send, s.backend.Clock().Now()); err != nil {
		return err
	}
	if join.Call != 0 { // joining writes no message
		return nil
	}
	if err := s.checkCallee(ctx, who, join); err != nil {
		return err
	}
	if s.pairs.blocked(ctx, join.Conv, join.User) {
		return conv.Blocked().Err("call")
	}
	if s.beforeSend == nil {
		return nil
	}
	// The application may forbid the call, but cannot rewrite its message, which only the state machine writes.
	verdict, err := s.beforeSend.Check(ctx, &Candidate{
		Type: "send", Conv: join.Conv, User: join.User, Device: join.Device, ID: join.ClientID.String(), Text: conv.ActiveCallText, Call: true,
	})
	if err != nil || !verdict.Rejected {
		return err
	}
	return verdict.Explain(fsm.Refuse(chat.Forbidden, "").WithReason(chat.ReasonRejectedByApp)).Err("call")
}

// checkCallee is [Sender.checkRecipient] and [Sender.rejectIdentity] for a call in a direct conversation.
func (s *Sender) checkCallee(ctx context.Context, who *auth.Principal, join *conv.JoinCall) error {
	peer := chat.DirectPeer(join.Conv, join.User)
	if peer == "" {
		return nil
	}
	if deleted, _ := firstDeleted(s.backend, peer); deleted != "" { // as for a message, an unreadable account prevents nothing
		return blameDeleted(fsm.Refuse(chat.Forbidden, ""), deleted).Err("call")
	}
	if join.Direct != "" {
		if err := s.userGroups.RejectHandles(ctx, peer).Err("call"); err != nil {
			return err
		}
	}
	if s.identities == nil {
		return nil
	}
	if account := s.identities.ResolveCached(ctx, peer)[peer]; account != "" {
		return s.ResolverFor(who).rejection(ctx, peer, account).Err("call")
	}
	return nil
}
