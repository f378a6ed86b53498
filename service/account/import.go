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

// Import creates a placeholder account, unless its name is in use. With dryRun it only reports the status of the name. The cluster
// must be at feature level 4.
func (s *Provisioning) Import(ctx context.Context, a imports.Account, dryRun bool) (imports.AccountState, error) {
	state, err := s.importState(ctx, a)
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
	return imports.AccountState{User: a.User, Status: imports.Imported, Claimable: !a.Disabled && user.ValidName(a.User)}, err
}

func (s *Provisioning) importState(ctx context.Context, a imports.Account) (imports.AccountState, error) {
	state := imports.AccountState{User: a.User, Status: imports.Taken}
	known, err := s.account(ctx, a.User)
	switch {
	case err != nil:
		return state, err
	case known.Flags&user.Deleted != 0:
		state.Status = imports.Deleted
		return state, nil
	case !known.Exists:
		used, err := s.used(ctx, a.User)
		if !used {
			state.Status = imports.Available
		}
		return state, err
	}
	origin, err := ask(ctx, s.backend, user.OriginQuery{User: a.User})
	if origin == a.Origin {
		state.Status = imports.Imported
		state.Claimable = known.Password == "" && known.Flags&user.Disabled == 0 && user.ValidName(a.User)
	}
	return state, err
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
