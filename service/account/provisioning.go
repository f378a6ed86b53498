package account

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// Provisioning creates, changes and deletes accounts, at the request of users, administrators and identity providers. It is safe for
// concurrent use.
type Provisioning struct {
	backend
	access      *Access
	signIn      *SignIn
	directory   *Directory
	mail        *Mail
	passwords   *auth.Passwords
	invitations invitationLimits

	mayRemoveLastAdmin bool
	firstIsTaken       *atomic.Bool // no further account can be the first; see [Provisioning.adminIfFirst]
}

func newProvisioning(b backend, access *Access, signIn *SignIn, directory *Directory, mail *Mail, passwords *auth.Passwords) *Provisioning {
	return &Provisioning{
		backend: b, access: access, signIn: signIn, directory: directory, mail: mail, passwords: passwords, invitations: newInvitationLimits(),
		firstIsTaken: new(atomic.Bool),
	}
}

// Add creates an account on behalf of an operator. It rejects a name that has an account or is reserved for tokens, because its owner may be
// another person. If password is "", the user cannot sign in with a password yet. If admin is nil, the account is an administrator only if no
// one else has used the cluster yet.
func (s *Provisioning) Add(ctx context.Context, name, password string, admin *bool) (*user.Account, error) {
	return s.addByOperator(ctx, name, password, admin, false)
}

// AddGuest is like [Provisioning.Add] for a guest.
func (s *Provisioning) AddGuest(ctx context.Context, name, password string) (*user.Account, error) {
	return s.addByOperator(ctx, name, password, nil, true)
}

func (s *Provisioning) addByOperator(ctx context.Context, name, password string, admin *bool, guest bool) (*user.Account, error) {
	u := chat.UserID(strings.ToLower(name))
	known, err := s.account(ctx, u)
	if err != nil {
		return nil, err
	}
	if known.Linked.Identity != "" && known.Flags&user.Deleted == 0 {
		return nil, chat.E("add", chat.Exists, string(u)+" already has an account, and signs in with single sign-on; to add a password, "+
			"use chatnode user reset", nil).WithReason(chat.ReasonUsernameTaken)
	}
	_, seed := router.Seeded(ctx, s.deps.Secret(), fmt.Sprintf("user %q %t %t %t", u, password == "", admin != nil && *admin, guest))
	request := chat.ClientID(seed[:])
	hasOnlyTokensOrLinks := known.Exists && known.Password == "" && known.Flags == 0
	if hasOnlyTokensOrLinks && known.Request != request {
		return nil, cmp.Or[error](s.checkNotImported(ctx, u), chat.E("add", chat.Exists, fmt.Sprintf("%s already exists without a password, possibly as a "+
			"user of your application: if it is the same person, run chatnode user reset %[1]s; otherwise choose another name", u), nil).
			WithReason(chat.ReasonUsernameTaken))
	}
	return s.add(ctx, u, Registration{Password: password, Request: request, guest: guest}, admin, true, nil)
}

// initialFlags returns the flags of an account that an operator adds. The account counts as the first one even if it is explicitly not an
// administrator, so that a later account does not become an administrator unexpectedly.
func (s *Provisioning) initialFlags(ctx context.Context, u chat.UserID, admin *bool, guest bool) (user.Flags, error) {
	if guest {
		return user.Guest, nil
	}
	if admin == nil {
		return s.adminIfFirst(ctx, u)
	}
	if _, err := s.deps.First(ctx, u); err != nil || !*admin {
		return 0, err
	}
	return user.Admin, nil
}

// adminIfFirst looks for other users before it claims the first place, so that one of several concurrent requests wins. The claim alone
// is not enough, because only accounts that an operator adds make it.
func (s *Provisioning) adminIfFirst(ctx context.Context, u chat.UserID) (user.Flags, error) {
	if s.firstIsTaken.Load() { // looking reads a whole page of accounts
		return 0, nil
	}
	inUse, unknown := s.hasOtherUsers(ctx, u, leaderWait) // briefly, because an unavailable Raft group must not delay every later account
	first, err := s.deps.First(ctx, u)
	if inUse && cmp.Or(unknown, err) == nil && !first {
		s.firstIsTaken.Store(true)
	}
	if first && unknown != nil {
		inUse, err = s.hasOtherUsers(ctx, u, proposeWait)
	}
	if err != nil || !first || inUse {
		return 0, err
	}
	return user.Admin, nil
}

// hasOtherUsers reports whether the cluster has an account other than u's, or a conversation. An application's users may have no accounts.
func (s *Provisioning) hasOtherUsers(ctx context.Context, u chat.UserID, wait time.Duration) (bool, error) {
	isOther := func(a user.Account) bool { return a.User != u && a.User != cliUser }
	return router.WithStableMap(s.deps.Store, func(m *shard.Map) (bool, error) {
		for _, g := range m.Holders() {
			accounts, err := router.AskGroup(ctx, s.deps.Store, g, user.AccountsQuery{}, wait)
			if err != nil || slices.ContainsFunc(accounts, isOther) {
				return true, err
			}
			page, err := router.AskGroup(ctx, s.deps.Store, g, reads.ConversationsQuery{Limit: 1}, wait)
			if err != nil || len(page.List) > 0 || page.Next != "" {
				return true, err
			}
		}
		return false, nil
	})
}

// Reset sets a user's password and revokes all of the user's sessions.
func (s *Provisioning) Reset(ctx context.Context, u chat.UserID, password string) error {
	hash, err := s.passwords.Hash(ctx, password)
	if err != nil {
		return err
	}
	return s.signIn.reportPasswordChange(ctx, u, "", func(ctx context.Context) error { return s.set(ctx, user.ChangeAccount{User: u, Password: hash}) })
}

func (s *Provisioning) setFlags(ctx context.Context, u chat.UserID, mask, flags user.Flags) error {
	err := s.set(ctx, user.ChangeAccount{User: u, Mask: mask, Flags: flags})
	s.directory.names.forget(u)
	return err
}

func (s *Provisioning) set(ctx context.Context, c user.ChangeAccount) error {
	_, err := s.do(ctx, "change the account", string(c.User), c)
	s.access.ended(c.User, err)
	return err
}

// AddKey creates an API key for a bot. It also creates the bot if it does not exist.
func (s *Provisioning) AddKey(ctx context.Context, u chat.UserID, name string, scopes auth.Scopes) (key string, err error) {
	if !user.ValidName(u) {
		return "", chat.E("add a bot", chat.Invalid, "a user name must be 2 to 30 characters from a-z 0-9 . _ - and start with a letter or digit", nil).
			WithReason(chat.ReasonUsernameInvalid)
	}
	if name, err = s.label("key", name, chat.Invalid); err != nil {
		return "", err
	}
	known, err := s.account(ctx, u)
	if err != nil {
		return "", err
	}
	if !known.Exists {
		if isGroup, err := s.isUserGroup(ctx, u); err != nil || isGroup {
			return "", cmp.Or(err, taken())
		}
		// A concurrent attempt may create the bot first. If a person takes the name instead, the state machine rejects the key.
		if _, err := s.do(ctx, "add a bot", string(u), user.Register{User: u, Flags: user.Bot}); err != nil && chat.CodeOf(err) != chat.Exists {
			return "", err
		}
	} else if known.Flags&user.Bot == 0 {
		return "", taken()
	}
	return s.openKey(ctx, u, name, scopes)
}
