package account

import (
	"context"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

// A deleted account no longer names its identities, but their second accounts may still have messages. Handles lead to those accounts, so
// that a later export or erasure of the person includes them.

// identitiesMax is the maximum length of [user.Account.Identities].
const identitiesMax = 3

func deletedIdentityHandle(u chat.UserID, i int) string {
	return fmt.Sprintf("deleted-identity-%d-%s", i, user.OriginHash(string(u)))
}

// rememberIdentities precedes the deletion of an account.
func (s *Provisioning) rememberIdentities(ctx context.Context, u chat.UserID) error {
	known, err := s.account(ctx, u)
	if err != nil || known.Flags&user.Deleted != 0 {
		return err
	}
	for i, identity := range known.Identities() {
		handle := deletedIdentityHandle(u, i)
		leftover, err := ask(ctx, s.backend, user.HandleQuery{Handle: handle})
		if err == nil && leftover != "" && leftover != identity { // an earlier deletion failed, and the link has changed since
			_, err = s.do(ctx, opDelete, handle, user.FreeHandle{Handle: handle, User: leftover})
		}
		if err == nil {
			err = s.noteHandle(ctx, opDelete, handle, identity)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// IdentitiesOf returns [user.Account.Identities], or those that a deleted account had.
func (s *Access) IdentitiesOf(ctx context.Context, known *user.Known) (all []chat.UserID, err error) {
	if known.Flags&user.Deleted == 0 {
		return known.Identities(), nil
	}
	if len(s.deps.Issuers) == 0 || s.deps.Store.Level() < fsm.Level8 {
		return nil, nil
	}
	for i := range identitiesMax {
		identity, err := ask(ctx, s.backend, user.HandleQuery{Handle: deletedIdentityHandle(known.User, i)})
		if err != nil {
			return nil, err
		}
		if identity == "" {
			break
		}
		holder, err := ask(ctx, s.backend, user.HandleQuery{Handle: user.IdentityHandle(identity)})
		if err != nil {
			return nil, err
		}
		if holder == known.User { // otherwise the link was undone after a deletion that failed
			all = append(all, identity)
		}
	}
	return all, nil
}

// eraseDeletedIdentities erases the second accounts of a user who has already been deleted.
func (s *Provisioning) eraseDeletedIdentities(ctx context.Context, u chat.UserID) error {
	known, err := s.account(ctx, u)
	if err != nil || known.Flags&user.Deleted == 0 {
		return err
	}
	identities, err := s.access.IdentitiesOf(ctx, &known)
	if err != nil {
		return err
	}
	for _, identity := range identities {
		if _, err := s.do(ctx, opDelete, string(identity), user.EraseAccount{User: identity}); err != nil {
			return err
		}
	}
	return nil
}

// DeletedAccountOf returns the deleted account to which an identity was linked, or an account that does not exist. It relies on the
// identity's handle alone, which may be left over from an earlier link. Name the result, but do not act on it.
func (s *Access) DeletedAccountOf(ctx context.Context, identity chat.UserID) (none user.Known, err error) {
	if !s.mayBeIdentity(identity) || s.deps.Store.Level() < fsm.Level8 {
		return none, nil
	}
	holder, err := ask(ctx, s.backend, user.HandleQuery{Handle: user.IdentityHandle(identity)})
	if err != nil || holder == "" {
		return none, err
	}
	known, err := s.account(ctx, holder)
	if err != nil || known.Flags&user.Deleted == 0 {
		return none, err
	}
	return known, nil
}
