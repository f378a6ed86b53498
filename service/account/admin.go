package account

import (
	"context"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// Add creates an account on behalf of an operator. If a user already connects under this name with externally issued tokens, Add sets the
// password for that user. If password is "", the user cannot sign in with a password yet.
func (s *Service) Add(ctx context.Context, name, password string, admin bool) (*user.Account, error) {
	u := chat.UserID(strings.ToLower(name))
	var flags user.Flags
	if admin {
		flags = user.Admin
	}
	known, err := s.account(ctx, u)
	if err != nil {
		return nil, err
	}
	if known.Exists && known.Password == "" && known.Flags == 0 {
		first, err := s.deps.First(ctx, u)
		if err != nil {
			return nil, err
		}
		if first {
			flags = user.Admin
		}
		return s.set(ctx, u, password, flags, flags)
	}
	return s.add(ctx, u, Registration{Password: password}, flags, true, nil)
}

// Reset sets a user's password and revokes all of the user's sessions.
func (s *Service) Reset(ctx context.Context, u chat.UserID, password string) error {
	_, err := s.set(ctx, u, password, 0, 0)
	return err
}

// Disable revokes all of a user's sessions and prevents new ones, or re-enables the user if disable is false. It also works for
// a user who has never signed in.
func (s *Service) Disable(ctx context.Context, u chat.UserID, disable bool) error {
	err := s.setFlag(ctx, u, user.Disabled, disable)
	if !disable || chat.CodeOf(err) != chat.NotFound {
		return err
	}
	if err := s.reserve(ctx, u); err != nil {
		return err
	}
	return s.setFlag(ctx, u, user.Disabled, true)
}

func (s *Service) setFlag(ctx context.Context, u chat.UserID, flag user.Flags, on bool) error {
	var value user.Flags
	if on {
		value = flag
	}
	_, err := s.set(ctx, u, "", flag, value)
	return err
}

func (s *Service) set(ctx context.Context, u chat.UserID, password string, mask, flags user.Flags) (*user.Account, error) {
	c := user.ChangeAccount{User: u, Mask: mask, Flags: flags}
	if password != "" {
		var err error
		if c.Password, err = s.passwords.Hash(ctx, password); err != nil {
			return nil, err
		}
	}
	_, err := s.do(ctx, "change the account", string(u), c)
	s.ended(u, err)
	return &user.Account{User: u, Flags: flags, Password: c.Password}, err
}

// Known returns an account and its sessions, or a [chat.NotFound] error.
func (s *Service) Known(ctx context.Context, u chat.UserID) (user.Known, error) {
	k, err := s.account(ctx, u)
	if err == nil && !k.Exists {
		err = chat.E("find", chat.NotFound, "the account does not exist", nil)
	}
	return k, err
}

// EndOne revokes one session or API key. It returns a [chat.NotFound] error if there is none for the device.
func (s *Service) EndOne(ctx context.Context, u chat.UserID, device chat.DeviceID) error {
	k, err := s.Known(ctx, u)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(k.Sessions, func(one user.Session) bool { return one.Device == device }) {
		return chat.E("end", chat.NotFound, "the user has no session on this device", nil)
	}
	return s.End(ctx, u, device, 0)
}

// AddKey creates an API key for a bot. It also creates the bot if it does not exist.
func (s *Service) AddKey(ctx context.Context, u chat.UserID, name string, scopes auth.Scopes) (key string, err error) {
	if !user.ValidName(u) {
		return "", chat.E("add a bot", chat.Invalid, "a user name must be 2 to 30 characters from a-z 0-9 . _ - and start with a letter or digit", nil)
	}
	if name, err = s.label("key", name, chat.Invalid); err != nil {
		return "", err
	}
	known, err := s.account(ctx, u)
	if err != nil {
		return "", err
	}
	if !known.Exists {
		if _, err := s.do(ctx, "add a bot", string(u), user.Register{User: u, Flags: user.Bot}); err != nil {
			return "", err
		}
	} else if known.Flags&user.Bot == 0 {
		return "", taken()
	}
	return s.openKey(ctx, u, name, scopes)
}

// Accounts returns all accounts, in no particular order.
func (s *Service) Accounts(ctx context.Context) ([]user.Account, error) {
	return router.WithStableMap(s.deps.Store, func(m *shard.Map) ([]user.Account, error) { return s.accountsIn(ctx, m.Holders()) })
}

func (s *Service) accountsIn(ctx context.Context, groups []shard.GroupID) (all []user.Account, err error) {
	const op = "list accounts"
	first, err := s.askGroups(ctx, op, groups, user.AccountsQuery{}.Request)
	for _, r := range first {
		for {
			page, err := user.AccountsQuery{}.Decode(r.Answer)
			all = append(all, page...)
			if err != nil {
				return nil, err
			}
			if len(page) < user.ListMax {
				break
			}
			next, err := s.askGroups(ctx, op, []shard.GroupID{r.Group}, user.AccountsQuery{After: page[len(page)-1].User}.Request)
			if err != nil {
				return nil, err
			}
			r = next[0]
		}
	}
	return all, err
}
