package channels

import (
	"context"
	"crypto/sha256"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard/router"
)

// Withdraw removes a user from the channels that they are in only by default, even if those are no longer default channels. A membership
// whose role someone has changed remains. After an error, calling it again completes the work.
func (o Onboarding) Withdraw(ctx context.Context, a *user.Account) error {
	ctx = router.WithKey(ctx, late.Key{}) // the request's idempotency key belongs to the conversion
	if a.Epoch == 0 {
		if err := o.blockEarlyJoins(ctx, a.User); err != nil {
			return err
		}
	}
	parts, err := router.AskAll(ctx, o.Store, reads.HeldQuery{User: a.User}, readWait) // the list index may lack a recent join
	if err != nil {
		return err
	}
	for _, h := range slices.Concat(parts...) {
		if rows.IsDirect(h.Conv) {
			continue
		}
		if err := o.undoJoin(ctx, a, h); err != nil && chat.CodeOf(err) != chat.NotFound { // the conversation may have been deleted
			return err
		}
	}
	return nil
}

// undoJoin removes a membership if its latest change was made by [Onboarding.join].
func (o Onboarding) undoJoin(ctx context.Context, a *user.Account, h reads.Held) error {
	page, err := router.Ask(ctx, o.Store, reads.Query{Conv: h.Conv, All: true, Mode: reads.Before, Seq: h.Seq + 1, Limit: 1})
	byDefault := func(e chat.Entry) bool { return e.Seq == h.Seq && e.Type == chat.MemberAdded && e.Device == joinDevice }
	if err != nil || !slices.ContainsFunc(page.Entries, byDefault) {
		return err
	}
	if a.Epoch == 0 { // a former member would still see the channel's title and its people
		if err := apply(ctx, o.Store, string(h.Conv), conv.Vacate{Conv: h.Conv, User: a.User, Seq: h.Seq}); chat.CodeOf(err) != chat.Exists {
			return err // Exists means that the user has written there
		}
	}
	leave := conv.ChangeMembers{Conv: h.Conv, Actor: a.User, Device: joinDevice, ClientID: randomID(), Changes: []chat.Change{{User: a.User}}}
	return apply(ctx, o.Store, string(h.Conv), leave)
}

// blockEarlyJoins defeats the joins that are under way, whose proposers have seen the user as a member. It spends their client ID on a
// request that is rejected permanently: the removal of a user who does not exist.
func (o Onboarding) blockEarlyJoins(ctx context.Context, u chat.UserID) error {
	defaults, err := Defaults(ctx, o.Store)
	if err != nil {
		return err
	}
	for _, id := range defaults {
		spend := conv.ChangeMembers{Conv: id, Actor: u, Device: joinDevice, ClientID: earlyJoinID(u), Changes: []chat.Change{{User: "chatnode:nobody"}}}
		err := apply(ctx, o.Store, string(id), spend)
		if code := chat.CodeOf(err); err != nil && code != chat.Conflict && !slices.Contains(rows.KeptCodes[:], code) { // Conflict: the join came first
			return err
		}
	}
	return nil
}

// earlyJoinID returns the client ID with which a user who has never signed in is added to default channels.
func earlyJoinID(u chat.UserID) (id chat.ClientID) {
	sum := sha256.Sum256([]byte(string(joinDevice) + " " + string(u)))
	copy(id[:], sum[:])
	id[6] = id[6]&0x0f | 0x40 // version 4, like a random ID
	id[8] = id[8]&0x3f | 0x80
	return id
}
