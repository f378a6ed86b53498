package account

import (
	"context"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// Profile returns a user's public profile as JSON, or nil if there is none.
func (s *Directory) Profile(ctx context.Context, u chat.UserID) ([]byte, error) {
	return ask(ctx, s.backend, user.ProfileQuery{User: u})
}

// MayTellUnknown reports whether the caller `by` may be told that the name `u` has no account. To prevent user enumeration, such responses
// are rate limited for each caller, and a true result counts toward that limit.
func (s *Directory) MayTellUnknown(by, u chat.UserID) bool {
	if !user.ValidName(u) {
		return false
	}
	done, err := s.lookups.Begin(s.deps.Now(), "look "+string(by), "look "+string(by))
	if err != nil {
		return false
	}
	done(auth.Wrong)
	return true
}

// SetProfile replaces a user's profile.
func (s *Directory) SetProfile(ctx context.Context, u chat.UserID, profile []byte) error {
	_, err := s.do(ctx, "profile", string(u), user.SetProfile{User: u, Profile: profile})
	s.names.forget(u)
	return err
}

// Settings returns a user's settings, which all of the user's devices share.
func (s *Directory) Settings(ctx context.Context, u chat.UserID) (map[string][]byte, error) {
	return ask(ctx, s.backend, user.SettingsQuery{User: u})
}

// SetSetting replaces one of a user's settings, or deletes it if value is empty.
func (s *Directory) SetSetting(ctx context.Context, u chat.UserID, name string, value []byte) error {
	_, err := s.do(ctx, "setting", string(u), user.SetSetting{User: u, Name: name, Value: value})
	return err
}

// Contacts returns up to [user.ListMax] of a user's contacts, starting after the user ID given in `after`.
func (s *Directory) Contacts(ctx context.Context, u, after chat.UserID) ([]user.Contact, error) {
	return ask(ctx, s.backend, user.ContactsQuery{User: u, After: after})
}

// SetContact adds, renames or removes a contact.
func (s *Directory) SetContact(ctx context.Context, c user.SetContact) error {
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
