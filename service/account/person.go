package account

import (
	"context"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire"
)

// Profile gives what others see of a user, nil when there is nothing.
func (s *Service) Profile(ctx context.Context, u chat.UserID) ([]byte, error) {
	return ask(ctx, s, user.ProfileQuery{User: u})
}

// Unknown reports that nobody has signed in under a name yet, to somebody who may have mistyped it.
// Who asks for many would learn who is here: he is told of a few, and then of none for a time. Users
// of identity providers may have names of which nothing is known here.
func (s *Service) Unknown(ctx context.Context, by, u chat.UserID) bool {
	if !user.ValidName(u) {
		return false
	}
	known, err := ask(ctx, s, user.AccountQuery{User: u, Level: wire.Leader})
	return err == nil && !known.Exists && s.MayTellUnknown(by, u)
}

// MayTellUnknown reports whether a user may learn now that a name has no account, and counts that they have.
func (s *Service) MayTellUnknown(by, u chat.UserID) bool {
	if !user.ValidName(u) {
		return false
	}
	done, err := s.failures.Begin(s.deps.Now(), "look "+string(by), "look "+string(by))
	if err != nil {
		return false
	}
	done(auth.Wrong)
	return true
}

// SetProfile replaces it.
func (s *Service) SetProfile(ctx context.Context, u chat.UserID, profile []byte) error {
	_, err := s.do(ctx, "profile", string(u), user.SetProfile{User: u, Profile: profile})
	s.names.forget(u)
	return err
}

// Settings gives what the devices of a user share.
func (s *Service) Settings(ctx context.Context, u chat.UserID) (map[string][]byte, error) {
	return ask(ctx, s, user.SettingsQuery{User: u})
}

// SetSetting replaces one of them, or removes it when there is no value.
func (s *Service) SetSetting(ctx context.Context, u chat.UserID, name string, value []byte) error {
	_, err := s.do(ctx, "setting", string(u), user.SetSetting{User: u, Name: name, Value: value})
	return err
}

// Contacts lists the contacts of a user behind one, at most [user.ListMax].
func (s *Service) Contacts(ctx context.Context, u, after chat.UserID) ([]user.Contact, error) {
	return ask(ctx, s, user.ContactsQuery{User: u, After: after})
}

// SetContact adds, renames or removes a contact.
func (s *Service) SetContact(ctx context.Context, c user.SetContact) error {
	name, err := s.label("contact", c.Name, chat.Invalid)
	if err != nil {
		return err
	}
	if name == "" && c.Name != "" {
		return errBlankName
	}
	c.Name = name
	_, err = s.do(ctx, "contact", string(c.User), c)
	return err
}
