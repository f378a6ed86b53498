package node

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/service/channels"
	"github.com/chatnode/chatnode/service/erasure"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard"
)

// startAccounts starts the account service, which signs users in and closes the connections of revoked sessions.
func (n *base) startAccounts(sockets *subscription.Registry) {
	findable, _ := usersearch.ParseReach(cmp.Or(n.cfg.Auth.Findable, usersearch.Shared.String())) // already validated
	n.accounts = account.New(account.Deps{
		Clock: n.clock, BearerIssuers: n.cfg.Auth.bearerPrefixes(), WithdrawDefaults: n.onboarding().Withdraw, SSOName: n.cfg.Auth.ssoName,
		Store: n.router, Secret: n.secrets.Signer, Cluster: n.cluster, Registration: n.cfg.Auth.registration(), Inviters: n.cfg.Auth.Inviters,
		NoPasswords: !n.cfg.Auth.Passwords, FirstSignIn: n.onboarding().SignedIn, Issuers: n.cfg.Auth.issuerPrefixes(), SSOIssuers: n.cfg.Auth.ssoPrefixes(),
		Findable: findable, First: n.claimAdmin, SignedOut: n.present.SignedOut, Now: time.Now, Log: n.log, RoundTrip: n.router.RoundTrip(),
		CacheProfiles: n.frontend, Mailer: n.mailer, SharedPushTokens: n.cfg.Push.SharedTokens, SignInRetention: n.cfg.Auth.SignInRetention,
	})
	n.accountsStarted.Store(true)
	cards, avatars := n.accounts.ProfileCaches()
	n.manageCache("profiles", cards)
	n.manageCache("avatars", avatars)
	n.verifier.Current, n.verifier.Confine, n.verifier.Kept = n.startTokenOnboarding(), n.accounts.ConfineBearer, n.accounts.KeyKept
	n.verifier.UserOfAddress = n.accounts.UserOfAddress
	n.verifier.AccountOf, n.verifier.MayMove = n.accounts.AccountForToken, n.accounts.MayMove
	n.secrets.Follow(func(secret *auth.HS256) { sockets.UseSecret(secret, time.Now()) })
	n.background("session watcher", func(ctx context.Context) { n.accounts.Watch(ctx, sockets) })
	n.background("token user checks", n.accounts.LookAtUsers)
	n.background("two-factor policy load", n.accounts.LoadFactorPolicy)
	n.background("account email", n.accounts.SendQueued)
	n.background("failed sign-ins", n.accounts.StoreFailures)
}

// identities returns the resolver of linked identities, or nil if no issuer has single sign-on, so that messages skip it altogether.
func (n *base) identities() writes.Identities {
	if len(n.cfg.Auth.ssoPrefixes()) == 0 {
		return nil
	}
	return n.accounts
}

// startAccountDuties starts the background tasks for accounts. They run only on store nodes.
func (n *Node) startAccountDuties() {
	n.background("user deletion", func(ctx context.Context) { n.leaderJobs().Run(ctx, n.accounts.DeletionJob()) })
	n.background("disabled users", func(ctx context.Context) { n.leaderJobs().Run(ctx, n.accounts.RetirementJob()) })
	n.background("link revocation", func(ctx context.Context) { n.leaderJobs().Run(ctx, n.accounts.RevocationJob(n.leaderJobs())) })
	n.background("push endpoints", func(ctx context.Context) { n.leaderJobs().Run(ctx, n.accounts.PushEndpointJob(n.leaderJobs())) })
	n.background("two-factor policy", func(ctx context.Context) { n.leaderJobs().Run(ctx, n.accounts.FactorPolicyJob(n.leaderJobs())) })
	n.background("sign-in history", func(ctx context.Context) { n.leaderJobs().Run(ctx, n.accounts.HistoryRetentionJob(n.leaderJobs())) })
	n.background("user erasure", erasure.Users{Host: n.leaderJobs(), Store: n.router, Grace: n.cfg.Storage.ErasureGrace, Clean: n.accounts.CleanDeleted}.Run)
	n.background("message erasure", erasure.Conversations{Host: n.leaderJobs()}.Run)
	n.background("sender index", erasure.Index{Host: n.leaderJobs()}.Run)
	n.background("user search", func(ctx context.Context) {
		n.people.Run(ctx, func(g shard.GroupID) (usersearch.View, error) { return n.host.View(g) })
	})
	n.background("channel directory", n.channels.Run)
	n.whenServed("API key maintenance", n.accounts.KeepKeys)
	n.background("default channels", func(ctx context.Context) { n.onboarding().Run(ctx, n.leaderJobs()) })
	n.startResealing()
	n.startEmailDuties()
	n.startIssuerJobs()
	n.startScheduler()
}

func (n *base) onboarding() channels.Onboarding {
	return channels.Onboarding{Store: n.router, RoundTrip: n.router.RoundTrip(), Logger: n.log, Undecided: n.cfg.Auth.revealsGuests}
}

// startTokenOnboarding returns [account.Access.Current], extended to report the members who use bearer tokens.
func (n *base) startTokenOnboarding() func(auth.Principal) (auth.Principal, error) {
	users := channels.NewTokenUsers(n.onboarding())
	n.background("default channels of token users", users.Run)
	return func(token auth.Principal) (auth.Principal, error) {
		p, err := n.accounts.Current(token)
		if err == nil && p.Epoch == 0 && !token.Guest && !p.Guest && !p.Confined && !p.Admin && p.Roles == 0 {
			users.Seen(p.User)
		}
		return p, err
	}
}

// revealsGuests reports whether a sign-in or token from a user's identity provider can make them a guest. An account without a provider's
// prefix may be linked to any provider.
func (a Auth) revealsGuests(u chat.UserID) (reveals bool) {
	for k := range a.Issuers {
		i := &a.Issuers[k]
		can := i.ClientID != "" || len(i.GuestClaims) > 0
		if strings.HasPrefix(string(u), i.Prefix) {
			return can
		}
		reveals = reveals || can
	}
	return reveals
}

// claimAdmin makes a user the first administrator, unless there is one already.
func (n *base) claimAdmin(ctx context.Context, u chat.UserID) (bool, error) {
	res, err := n.router.ProposeMeta(ctx, meta.ClaimAdmin{User: u})
	if err == nil && res.Code != chat.OK && res.Code != chat.Exists {
		err = res.Err("claim")
	}
	return err == nil && res.Code == chat.OK, err
}

// nameWait is the timeout for reserving a user name.
const nameWait = 10 * time.Second

// keepName reserves the name of a user who authenticates with tokens, so that no one else can register it.
func (n *base) keepName(u chat.UserID, done func(error)) {
	n.router.Propose(string(u), fsm.Encode(nil, user.Register{User: u}), time.Now().Add(nameWait), func(r fsm.Result, err error) {
		if err == nil && r.Code != chat.Exists {
			err = r.Err("reserve user name")
		}
		done(err)
	})
}
