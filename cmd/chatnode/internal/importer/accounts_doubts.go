package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file stops an import that could give a person's history to someone else, or to a second account. It checks only users who are new,
// because the accounts of the others can no longer change.

const sharedFormat = `nothing was imported, because these users have the same email address as another user of the export.
Map each of them with --users: to one account if they are one person, and otherwise to different accounts:
  %s`

// checkSharedAddresses fails if the address of a new user does not identify them. It may be an old one that was given to someone else.
func checkSharedAddresses(_ context.Context, all *roster) error {
	var lines []string
	for _, n := range all.users {
		if n.SharesEmail && n.known == nil && !n.mapped && !n.Deleted {
			lines = append(lines, fmt.Sprintf("%s (%s, %s)", label(n.User), cmp.Or(n.Name, n.Username), n.address()))
		}
	}
	return doubt(sharedFormat, lines)
}

const reusedFormat = `nothing was imported, because --users maps new users to accounts that have the history of other users.
A username or an email address may have passed to another person. If they are the same people, use these lines instead:
  %s
For other people, write a new name after the comma`

// checkReusedNames fails if a line of the user map could have been written for an earlier holder of a username or an address.
func (all *roster) checkReusedNames(index accountIndex) error {
	used, owned := map[chat.UserID]bool{}, map[chat.UserID]bool{}
	for _, k := range all.Users {
		used[k.User] = len(k.Aliases) > 0 && !k.Deleted
	}
	for _, n := range all.users {
		owned[n.Account] = owned[n.Account] || n.known != nil
	}
	var lines []string
	for _, n := range all.users {
		if !n.mapped || n.known != nil || n.MappedExactly || n.Bot {
			continue
		}
		sameAddress := slices.ContainsFunc(index.find(n.addressAlias()), func(k *imports.KnownAccount) bool { return k.User == n.Account })
		if owned[n.Account] || n.renamable() && used[n.Account] && !sameAddress {
			lines = append(lines, exactLabel(n.User)+","+string(n.Account))
		}
	}
	return doubt(reusedFormat, lines)
}

const heldFormat = `nothing was imported, because existing accounts have the email addresses of users who would get new accounts.
If they are the same people, save these lines in a file and pass it with --users:
  %s
For other people, write a new name after the comma`

// checkHeldAddresses fails if a user would get a new account although an existing one has their address. `states` is the result of a dry run.
func (all *roster) checkHeldAddresses(users []*naming, states []imports.AccountState) error {
	passedOn := map[string]bool{} // the export shows that the holder has another address now
	for _, n := range all.users {
		if n.known != nil && n.known.Email != n.address() {
			passedOn[n.known.Email] = true
		}
	}
	var lines []string
	for i, n := range users {
		switch s := states[i]; {
		case n.mapped && (!n.bySSO || s.Status != imports.Available), passedOn[n.address()], s.SameOrigin != nil && *s.SameOrigin:
		case s.EmailOwner != "" && s.EmailVerified:
			lines = append(lines, mapLine(n, s.EmailOwner))
		case s.EmailOwner != "": // anyone can enter any address
			lines = append(lines, fmt.Sprintf("# %s has not verified %s: check who that is before you write a line", s.EmailOwner, n.address()))
		}
	}
	return doubt(heldFormat, lines)
}

const spellingFormat = `nothing was imported, because --users names new accounts that differ only in letter case from the IDs with which people sign in.
Use these lines instead, or pass --exact-ids if your application's tokens have those spellings:
  %s`

// checkSpellings fails if the user map seems to misspell a user ID, as spreadsheets do when they capitalize words.
func (r *run) checkSpellings(ctx context.Context, all *roster) (err error) {
	chosen := slices.DeleteFunc(slices.Clone(all.users), func(n *naming) bool { return !n.fresh || !n.mapped || n.bySSO || r.ExactIDs })
	var spellings map[string][]admin.UserAnswer
	if len(chosen) > 0 && r.Client != nil {
		if spellings, err = r.listSpellings(ctx); err != nil {
			return err
		}
	}
	var lines []string
	for _, n := range chosen {
		existing := spellings[strings.ToLower(string(n.Account))]
		for _, a := range existing {
			lines = append(lines, mapLine(n, a.User))
		}
		if id := all.signInSpelling(n.Account); len(existing) == 0 && id != n.Account {
			lines = append(lines, mapLine(n, id))
		}
	}
	return doubt(spellingFormat, lines)
}

// signInSpelling corrects the letter case of a username, or of an issuer's prefix.
func (all *roster) signInSpelling(id chat.UserID) chat.UserID {
	if name := chat.UserID(strings.ToLower(string(id))); user.ValidName(name) {
		return name
	}
	for _, i := range all.Issuers {
		if n := len(i.Prefix); n > 0 && len(id) > n && strings.EqualFold(string(id[:n]), i.Prefix) {
			return chat.UserID(i.Prefix) + id[n:]
		}
	}
	return id
}

// doubt returns an error that lists lines for a user map, or nil if there are none.
func doubt(format string, lines []string) error {
	if len(lines) == 0 {
		return nil
	}
	return fmt.Errorf(format, strings.Join(lines, "\n  "))
}
