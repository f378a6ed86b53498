package account

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire/imports"
)

// Import creates a placeholder account, unless its name is in use. From feature level 5, it also updates whether an account from an
// earlier import is disabled. With dryRun it only reports the status of the name. The cluster must be at feature level 4.
func (s *Provisioning) Import(ctx context.Context, a imports.Account, dryRun bool) (imports.AccountState, error) {
	state, err := s.importState(ctx, a)
	if err == nil && !dryRun && state.Status == imports.Imported && s.deps.Store.Level() >= fsm.LevelOf(fsm.TagSetDisabled) {
		if err := s.followExport(ctx, a); err != nil {
			return state, err
		}
		return s.importState(ctx, a)
	}
	if err != nil || dryRun || state.Status != imports.Available {
		return state, err
	}
	c := user.ImportAccount{User: a.User, Origin: a.Origin, Disabled: a.Disabled}
	if name := FitName(a.Name); name != "" {
		c.Profile, _ = json.Marshal(map[string]string{"name": name}) // cannot fail
	}
	if user.ValidName(a.User) { // what was shared with the unregistered name was not meant for the imported person
		err = s.vacate(ctx, a.User)
	}
	if err == nil {
		_, err = s.do(ctx, "import", string(a.User), c)
		s.directory.names.forget(a.User)
	}
	if chat.CodeOf(err) == chat.Exists {
		return imports.AccountState{User: a.User, Status: imports.Taken}, nil
	}
	return imports.AccountState{User: a.User, Status: imports.Imported, Claimable: !a.Disabled && user.ValidName(a.User), Disabled: &a.Disabled}, err
}

// followExport applies the state of a person in a later export to their account, unless the account has an administrative role.
func (s *Provisioning) followExport(ctx context.Context, a imports.Account) error {
	known, err := s.account(ctx, a.User)
	unattributed := known.Flags&user.Disabled != 0 && known.DisabledBy == 0
	if err != nil || known.Flags&(user.Admin|user.Roles) != 0 || known.DisabledInExport == a.Disabled && !unattributed {
		return err
	}
	return s.setDisabled(ctx, user.ByImport, a.User, a.Disabled)
}

func (s *Provisioning) importState(ctx context.Context, a imports.Account) (imports.AccountState, error) {
	state := imports.AccountState{User: a.User, Status: imports.Taken}
	hash := user.OriginHash(a.Origin)
	known, err := s.account(ctx, a.User)
	if err != nil {
		return state, err
	}
	origin, err := ask(ctx, s.backend, user.OriginQuery{User: a.User})
	if err != nil {
		return state, err
	}
	if origin == a.Origin {
		disabled := known.Flags&user.Disabled != 0
		unapplied := a.Disabled && !known.DisabledInExport // no one has decided to admit this person despite the export
		state.Status, state.Disabled = imports.Imported, &disabled
		state.Claimable = known.Password == "" && !disabled && !unapplied && user.ValidName(a.User)
		return state, nil
	}
	switch blocked, err := ask(ctx, s.backend, user.HandleQuery{Handle: hash}); {
	case err != nil:
		return state, err
	case blocked != "":
		state.Status, state.SameOrigin = imports.Deleted, new(true)
	case known.Flags&user.Deleted != 0:
		kept, err := s.originHash(ctx, a.User)
		state.Status = imports.Deleted
		if kept != "" {
			state.SameOrigin = new(kept == hash)
		}
		return state, err
	case !known.Exists:
		used, err := s.used(ctx, a.User)
		if !used {
			state.Status = imports.Available
		}
		return state, err
	}
	return state, nil
}

func (s *Provisioning) originHash(ctx context.Context, u chat.UserID) (string, error) {
	if s.deps.Store.Level() < fsm.Level5 {
		return "", nil
	}
	return ask(ctx, s.backend, user.OriginHashQuery{User: u})
}

// blockImports keeps imports from recreating a deleted user under another ID.
func (s *Provisioning) blockImports(ctx context.Context, u chat.UserID) error {
	hash, err := s.originHash(ctx, u)
	if err != nil || hash == "" {
		return err
	}
	return s.noteHandle(ctx, opDelete, hash, user.OriginHashOwner) // the row must not identify the user
}

// CheckAuthors returns an error if one of the given users has been erased, so that no import brings their messages back.
func (s *Provisioning) CheckAuthors(ctx context.Context, authors []chat.UserID) error {
	gone, err := s.directory.Disabled(ctx, authors)
	if err != nil {
		return err
	}
	for u := range gone {
		switch known, err := s.account(ctx, u); {
		case err != nil:
			return err
		case known.Erasure != 0:
			return chat.E("import", chat.Invalid, fmt.Sprintf("the user %s has been erased: omit their messages and reactions", u), nil)
		}
	}
	return nil
}

// checkNotImported fails for an imported account. An operator who adds a new user must not hand over someone else's history by
// choosing the same name.
func (s *Provisioning) checkNotImported(ctx context.Context, u chat.UserID) error {
	if s.deps.Store.Level() < fsm.LevelOf(fsm.TagImportAccount) {
		return nil
	}
	origin, err := ask(ctx, s.backend, user.OriginQuery{User: u})
	if err != nil || origin == "" {
		return err
	}
	return chat.E("register", chat.Exists,
		fmt.Sprintf("%s is an imported account with its own history: to give it to its owner, "+
			"run chatnode user reset %[1]s --link; otherwise choose another name", u), nil).WithReason(chat.ReasonUsernameTaken)
}
