package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// notWithGuest are the flags that a guest cannot have.
const notWithGuest = Admin | Roles | Bot

// checkGuest rejects the flags that an account would get if they contain [Guest] and are not valid.
func checkGuest(flags Flags) fsm.Result {
	switch {
	case flags&Guest == 0:
	case flags&Bot != 0:
		return fsm.Refuse(chat.Invalid, "a bot cannot be a guest: limit its API key with scopes instead")
	case flags&notWithGuest != 0:
		return fsm.Refuse(chat.Conflict, "a guest cannot have an administrative role: remove the role, or make the guest a member, first").
			WithReason(chat.ReasonGuestAdmin)
	}
	return fsm.Result{}
}

// validFlags returns the given flags, and [Guest] if the feature level has it.
func (in *change) validFlags(flags Flags) Flags {
	if in.Level >= fsm.Level6 {
		flags |= Guest
	}
	return flags
}

// followGuest converts the account if its identity provider or an export has changed its statement that the user is a guest. An
// administrator's conversion therefore lasts until the next such change. Accounts with administrative roles remain members.
func (in *change) followGuest(was, is bool) error {
	if in.Level < fsm.Level6 || was == is || in.Flags&notWithGuest != 0 || is == (in.Flags&Guest != 0) {
		return nil
	}
	in.Flags ^= Guest
	if is {
		if err := in.endTrust(madeGuest, ""); err != nil {
			return err
		}
	}
	_, err := in.keep()
	return err
}

// Status is the state of a credential.
type Status uint8

// The states of a credential.
const (
	StatusRevoked Status = iota
	StatusMember
	StatusGuest
)

// Status returns the state of the credentials that the account's user has from an external issuer.
func (a *Account) Status() Status {
	switch {
	case a.Flags&(Disabled|Deleted) != 0:
		return StatusRevoked
	case a.Flags&Guest != 0:
		return StatusGuest
	}
	return StatusMember
}
