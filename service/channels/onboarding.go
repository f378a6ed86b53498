package channels

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/rtt"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

const (
	// joinDevice is the device of the entries that add users to default channels.
	joinDevice chat.DeviceID = "default-channels"

	signInWait    = 2 * time.Second // the longest that a first sign-in waits to be added to the default channels
	onboardEvery  = 5 * time.Second
	onboardAtOnce = 100 // accounts per step of the job
)

// Onboarding adds new accounts to the default channels. The state machine queues the accounts; see [user.Onboarded].
type Onboarding struct {
	Store  Store
	Logger *slog.Logger

	RoundTrip *rtt.Estimate // to the nodes
}

// SignedIn adds a user who has just signed in for the first time to the default channels, so that the user's first conversation
// list already contains them. If it fails, [Onboarding.Run] completes the work.
func (o Onboarding) SignedIn(ctx context.Context, u chat.UserID) {
	if o.Store.Level() < fsm.Level4 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, o.RoundTrip.Timeout(signInWait))
	defer cancel()
	defaults, err := defaultChannels(ctx, o.Store)
	if err == nil {
		err = o.onboard(ctx, u, defaults)
	}
	if err != nil {
		o.Logger.Info("failed to add a new user to the default channels; will retry", "user", u, "err", err)
	}
}

// Run adds the queued accounts to the default channels, until ctx is canceled.
func (o Onboarding) Run(ctx context.Context, host leaderjob.Host) {
	host.Run(ctx, leaderjob.Job{
		Name: "default channels", Interval: onboardEvery, MinLevel: fsm.Level4,
		Step: func(ctx context.Context, g shard.GroupID) (bool, error) { return o.step(ctx, host, g) },
	})
}

func (o Onboarding) step(ctx context.Context, host leaderjob.Host, g shard.GroupID) (more bool, err error) {
	var queued []user.Account
	err = host.Read(g, func(r fsm.Reader) (err error) {
		queued, err = user.ReadOnboarding(r, uint32(g), onboardAtOnce)
		return err
	})
	if err != nil || len(queued) == 0 {
		return false, err
	}
	defaults, err := defaultChannels(ctx, o.Store)
	if err != nil {
		return false, err
	}
	for _, account := range queued {
		wanted := defaults
		if account.Flags&(user.Disabled|user.Deleted) != 0 { // an account that is enabled again is queued by its first sign-in
			wanted = nil
		}
		// A failure means that a Raft group is unavailable, so the remaining accounts would fail too.
		if err := o.onboard(ctx, account.User, wanted); err != nil {
			return false, err
		}
	}
	return len(queued) == onboardAtOnce, nil
}

// onboard adds a user to the given default channels, and then removes the user from the queue.
func (o Onboarding) onboard(ctx context.Context, u chat.UserID, defaults []chat.ConvID) (failed error) {
	for _, id := range defaults {
		err := apply(ctx, o.Store, string(id), conv.Join{Conv: id, User: u, Device: joinDevice, ClientID: randomID(), Automatic: true})
		switch chat.CodeOf(err) {
		case chat.OK, chat.NotFound: // the channel may have been deleted
		case chat.Forbidden: // the user is banned, or all members have left
			o.Logger.Warn("a new user was not added to a default channel", "user", u, "conv", id, "err", err)
		case chat.MemberLimit:
			o.Logger.Warn("a new user was not added to a default channel because the channel is full", "user", u, "conv", id)
		default:
			failed = cmp.Or(failed, err)
		}
	}
	if failed != nil {
		return failed
	}
	return apply(ctx, o.Store, string(u), user.Onboarded{User: u})
}
