package user

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/fsm"
)

// This file is the part of a [Comparison] that concerns links to identity providers.

// withdrawnPassword is a hash that no password matches.
const withdrawnPassword = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// unlinked repeats the end of a link, an approval or an exemption, and gives `then` the password that returns with it.
func (c Comparison) unlinked(then *Known, later *Account) error {
	var commands []fsm.Command
	if then.Exempt && !later.Exempt {
		commands = append(commands, SetExempt{User: then.User})
	}
	was, is := then.Approved(), later.Approved()
	switch {
	case !was.Exists(), was.Awaits() == is.Awaits() && was.Identity == is.Identity:
	case was.Identity == "" && was.Awaits() == is.Awaits(): // SCIM has only added the identity
	case was.Identity != "" && was.Identity == later.Linked.Identity: // it has taken effect
	case then.Approval.Exists():
		commands = append(commands, SetApproval{User: then.User})
	default:
		commands = append(commands, UnlinkIdentity{User: then.User})
	}
	level, err := fsm.ReadLevel(c.Then, c.ThenGroup)
	if err != nil {
		return err
	}
	link := then.Linked
	hasOnlyMoved := link.Identity == later.Linked.Former && level >= fsm.Level9 // [Comparison.linked] repeats that
	if link.Identity != "" && link.Identity != later.Linked.Identity && !hasOnlyMoved {
		commands = append(commands, UnlinkIdentity{User: then.User, Identity: link.Identity})
		switch {
		case link.Former == then.User, link.Former != "" && link.Former == later.Linked.Identity:
		case link.Former != "":
			commands = append(commands, UnlinkIdentity{User: then.User, Identity: link.Former})
			fallthrough
		default:
			then.Password = cmp.Or(then.Password, link.Password)
		}
	}
	for _, handle := range then.LinkHandles() {
		if !slices.Contains(later.LinkHandles(), handle) {
			commands = append(commands, FreeHandle{Handle: handle, User: then.User})
		}
	}
	return c.repeatAll("the SSO link of "+string(then.User), commands)
}

// linked repeats a link, because the password or the former provider would otherwise admit someone whom the provider has removed.
func (c Comparison) linked(then *Known, later *Account) error {
	u, is := then.User, later.Linked
	if !then.Exists || is.Identity == "" || is.Identity == then.Linked.Identity {
		return nil
	}
	level, err := fsm.ReadLevel(c.Then, c.ThenGroup)
	if err != nil {
		return err
	}
	commands := []fsm.Command{ClaimHandle{Handle: IdentityHandle(is.Identity), User: u}}
	if is.Former != "" && level >= fsm.Level9 {
		commands = append(commands, SetApproval{User: u, Approval: Approval{Identity: is.Identity, From: is.Former}})
	}
	if is.Former != "" && is.Former != u {
		commands = append(commands, ClaimHandle{Handle: IdentityHandle(is.Former), User: u})
	}
	commands = append(commands, LinkIdentity{SessionID: SessionID{User: u}, Identity: is.Identity})
	return c.repeatAll("signing in as "+string(u)+" without "+string(is.Identity), commands)
}

func (c Comparison) repeatAll(what string, commands []fsm.Command) error {
	for _, cmd := range commands {
		if err := c.Repeat(what, cmd); err != nil {
			return err
		}
	}
	return nil
}
