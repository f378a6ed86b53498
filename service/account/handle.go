package account

import (
	"context"
	"net/mail"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire"
)

// Handles lists the e-mail addresses by which a user can sign in.
func (s *Service) Handles(ctx context.Context, u chat.UserID) ([]string, error) {
	return ask(ctx, s, user.HandlesQuery{User: u})
}

// AddHandle lets a user sign in by an e-mail address, too, unless it is another one's.
func (s *Service) AddHandle(ctx context.Context, u chat.UserID, address string) error {
	handle := strings.ToLower(address)
	if a, err := mail.ParseAddress(handle); err != nil || a.Address != handle || len(handle) > user.HandleBytesMax {
		return chat.E("address", chat.Invalid, "enter a valid email address of at most 100 characters, such as ann@example.org", err)
	}
	if _, err := s.do(ctx, "address", string(u), user.SetHandle{User: u, Handle: handle}); err != nil {
		return err
	}
	_, err := s.do(ctx, "address", handle, user.ClaimHandle{Handle: handle, User: u})
	if chat.CodeOf(err) == chat.Exists {
		_, _ = s.do(ctx, "address", string(u), user.SetHandle{User: u, Handle: handle, Remove: true}) // it does no harm
		return chat.E("address", chat.Exists, "this email address belongs to another user", nil)
	}
	return err
}

// RemoveHandle takes an address back, which others may have then.
func (s *Service) RemoveHandle(ctx context.Context, u chat.UserID, address string) error {
	handle := strings.ToLower(address)
	if _, err := s.do(ctx, "address", handle, user.FreeHandle{Handle: handle, User: u}); err != nil {
		return err
	}
	_, err := s.do(ctx, "address", string(u), user.SetHandle{User: u, Handle: handle, Remove: true})
	return err
}

// freeHandles lets others have the addresses of a deleted user.
func (s *Service) freeHandles(ctx context.Context, u chat.UserID) error {
	all, err := s.Handles(ctx, u)
	for _, handle := range all {
		if err == nil {
			_, err = s.do(ctx, "address", handle, user.FreeHandle{Handle: handle, User: u})
		}
	}
	return err
}

// named gives the user whom somebody means who signs in.
func (s *Service) named(ctx context.Context, name string, level wire.Level) (chat.UserID, error) {
	name = strings.ToLower(name)
	if !strings.Contains(name, "@") || len(name) > user.HandleBytesMax {
		return chat.UserID(name), nil
	}
	u, err := ask(ctx, s, user.HandleQuery{Handle: name, Stale: level == wire.Stale})
	if u == "" {
		u = chat.UserID(name) // of nobody
	}
	return u, err
}
