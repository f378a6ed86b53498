package account

import (
	"context"
	"net/mail"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire"
)

var errAddressTaken = chat.E("address", chat.Exists, "this email address belongs to another user", nil).WithReason(chat.ReasonEmailTaken)

func errInvalidAddress(cause error) error {
	return chat.E("address", chat.Invalid, "enter a valid email address of at most 100 characters, such as ann@example.org", cause).
		WithReason(chat.ReasonEmailInvalid)
}

// handleOf returns the form in which an email address is stored.
func handleOf(address string) (string, error) {
	handle := strings.ToLower(address)
	if a, err := mail.ParseAddress(handle); err != nil || a.Address != handle || len(handle) > user.HandleBytesMax {
		return "", errInvalidAddress(err)
	}
	return handle, nil
}

// Handles returns the email addresses with which a user can sign in.
func (s *Directory) Handles(ctx context.Context, u chat.UserID) ([]string, error) {
	return ask(ctx, s.backend, user.HandlesQuery{User: u})
}

// AddHandle adds an email address with which a user can sign in. It fails if the address belongs to another user.
func (s *Directory) AddHandle(ctx context.Context, u chat.UserID, address string) error {
	handle, err := handleOf(address)
	if err != nil {
		return err
	}
	if _, err := s.do(ctx, "address", string(u), user.SetHandle{User: u, Handle: handle}); err != nil {
		return err
	}
	_, err = s.do(ctx, "address", handle, user.ClaimHandle{Handle: handle, User: u})
	if chat.CodeOf(err) == chat.Exists {
		_, _ = s.do(ctx, "address", string(u), user.SetHandle{User: u, Handle: handle, Remove: true}) // a leftover entry is harmless
		return errAddressTaken
	}
	return err
}

// addressOrigin returns who gave one of a user's email addresses to that user.
func (s *Directory) addressOrigin(ctx context.Context, u chat.UserID, handle string) (user.Origin, error) {
	id, err := s.Identity(ctx, u)
	if id.Address == handle {
		return user.ByProvider, err
	}
	return user.BySelf, err
}

// RemoveHandle removes an email address that a user has added, so that another user can claim it.
func (s *Directory) RemoveHandle(ctx context.Context, u chat.UserID, address string) error {
	handle := strings.ToLower(address)
	if !user.IsAddress(handle) { // users own other handles too, such as the record that they have used an invitation
		return nil
	}
	switch origin, err := s.addressOrigin(ctx, u, handle); {
	case err != nil:
		return err
	case user.BySelf.Undoes()&origin == 0:
		return chat.E("address", chat.Forbidden, "this email address comes from your identity provider; change it there", nil)
	}
	return s.removeHandle(ctx, u, handle)
}

func (s *Directory) removeHandle(ctx context.Context, u chat.UserID, handle string) error {
	if _, err := s.do(ctx, "address", handle, user.FreeHandle{Handle: handle, User: u}); err != nil {
		return err
	}
	_, err := s.do(ctx, "address", string(u), user.SetHandle{User: u, Handle: handle, Remove: true})
	return err
}

// freeHandles releases the email addresses of a deleted user.
func (s *Directory) freeHandles(ctx context.Context, u chat.UserID) error {
	all, err := s.Handles(ctx, u)
	for _, handle := range all {
		if err == nil {
			_, err = s.do(ctx, "address", handle, user.FreeHandle{Handle: handle, User: u})
		}
	}
	return err
}

// named resolves the user name or email address from a sign-in form to a user ID.
func (s backend) named(ctx context.Context, name string, level wire.Level) (chat.UserID, error) {
	name = strings.ToLower(name)
	if !strings.Contains(name, "@") || len(name) > user.HandleBytesMax {
		return chat.UserID(name), nil
	}
	u, err := ask(ctx, s, user.HandleQuery{Handle: name, Stale: level == wire.Stale})
	if u == "" {
		u = chat.UserID(name) // matches no account
	}
	return u, err
}
