package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire/imports"
)

// reservedNames have a meaning of their own in mentions and in the CLI's tokens.
var reservedNames = []chat.UserID{"all", "here", "operator"}

var presumedDeleted = source.Omitted("users", "their accounts have been deleted; if one is another person, map them to a new name with --users")

// naming is the search for one user's account.
type naming struct {
	*source.User
	mapped  bool // the operator chose the account, so it may be an existing one
	bySSO   bool // that choice was made with --sso-prefix
	fresh   bool // the account does not exist yet
	attempt int

	presumedGuest bool // see [presumeGuests]

	known     *imports.KnownAccount // the account that an earlier import used for this person
	successor bool                  // that import knew the person by another origin
	former    chat.UserID           // the person's deleted account, if no import has recorded that
}

// isGuest reports whether the account is to be a guest.
func (n *naming) isGuest() bool { return n.Guest && !n.Bot }

// roster is the users of an export, and what the server knows about them.
type roster struct {
	imports.AccountsPage
	users  []*naming
	repeat bool // an earlier import had some of these people
	unrecorded
}

// presumeGuests decides about the users whom the export describes as neither members nor guests. A guest stays one. An account that has
// had no access becomes one, so that enabling it does not open all public channels to an outsider.
func presumeGuests(_ context.Context, all *roster) error {
	for _, n := range all.users {
		switch k := n.known; {
		case n.Guest, n.Bot, n.Member && !n.Outsider:
			continue
		case k == nil:
			n.Guest = n.fresh && (n.Disabled() || n.Foreign)
		default:
			n.Guest = k.Guest != nil && *k.Guest || k.Dormant
		}
		n.presumedGuest = n.Guest
	}
	return nil
}

// chooseAccounts gives each user an account, without changing anything on the server. A user gets an existing account only if the operator
// has mapped the user to it, or if an earlier run used it for the same person.
func (r *run) chooseAccounts(ctx context.Context) (*roster, error) {
	all := new(roster)
	markSharedAddresses(r.export.Users)
	for _, full := range []bool{true, false} { // full members have the first choice
		for _, u := range r.export.Users {
			if u.HasFullAccess() == full {
				all.users = append(all.users, &naming{User: u, mapped: u.Account != ""})
			}
		}
	}
	for _, step := range []func(context.Context, *roster) error{
		r.recognize, checkSharedAddresses, r.mapToSSO, r.readUnrecorded, r.nameAccounts, presumeGuests, r.checkSpellings,
	} {
		if err := step(ctx, all); err != nil {
			return nil, err
		}
	}
	return all, all.checkUnrecorded()
}

// nameAccounts finds names for the users who need new accounts, and checks the accounts that the operator has chosen.
func (r *run) nameAccounts(ctx context.Context, all *roster) error {
	used := map[chat.UserID]bool{}
	for _, n := range all.users {
		used[n.Account] = true
	}
	for _, name := range reservedNames {
		used[name] = true
	}
	for open := slices.DeleteFunc(slices.Clone(all.users), func(n *naming) bool { return n.known != nil || n.Deleted }); len(open) > 0; {
		proposeNames(open, used)
		names := make([]imports.Account, len(open))
		for i, n := range open {
			names[i] = imports.Account{User: n.Account, Origin: hashOf(n.Origin), Email: prefix(n.address(), 2*user.HandleBytesMax)}
		}
		states, err := r.postAccounts(ctx, names, true)
		if err != nil {
			return err
		}
		if err := all.checkHeldAddresses(open, states); err != nil { // first, because an address is better evidence than a name
			return err
		}
		var again []*naming
		var ambiguous []string
		for i, n := range open {
			status, same := states[i].Status, states[i].SameOrigin
			switch {
			case status == imports.Available, status == imports.Imported, status == imports.Taken && n.mapped:
				n.fresh = status == imports.Available
			case same != nil && *same:
				r.omitUser(n, deletedUser, n.Account)
			case status == imports.Deleted && (n.mapped || same == nil && (all.repeat || all.members[n.Account])):
				n.former = n.Account
				r.omitUser(n, presumedDeleted, n.Account)
			case status == imports.Deleted && same == nil:
				return fmt.Errorf(deletedFormat, n.Account, label(n.User))
			case status == imports.Taken && n.attempt == 0 && !n.Disabled() && !r.RenameTaken:
				ambiguous = append(ambiguous, mapLine(n, n.Account))
			default:
				n.Account, again = "", append(again, n)
			}
		}
		if len(ambiguous) > 0 {
			return fmt.Errorf(ambiguousFormat, r.export.System, strings.Join(ambiguous, "\n  "))
		}
		open = again
	}
	return nil
}

func (r *run) omitUser(n *naming, why source.Reason, account chat.UserID) {
	r.tally.Add(why, 1, string(account))
	n.Deleted, n.Account = true, unknownCreator
}

const deletedFormat = `nothing was imported, because the account %s has been deleted, and the import could bring back its owner's messages.
If %s is that person, map them to %[1]s with --users, which omits them. Otherwise map them to a new name`

const ambiguousFormat = `nothing was imported, because existing accounts have the same names as %s users and could belong to other people.
If they are the same people, save these lines in a file and pass it with --users:
  %s
For other people, change the name after the comma, or pass --rename-taken to add a number to it`

// proposeNames gives each user without an account a name that no other user of the export has. Everyone's first choice has priority over
// the numbered names.
func proposeNames(list []*naming, used map[chat.UserID]bool) {
	for _, n := range list {
		if name := accountName(n.User, n.attempt); n.Account == "" && !used[name] {
			n.Account, used[name] = name, true
		}
	}
	reached := map[[2]string]int{} // the last attempt of a namesake, so that thousands of them do not each count from the start
	for _, n := range list {
		if n.Account != "" {
			continue
		}
		key := [2]string{cmp.Or(n.Username, n.Name), string(accountName(n.User, 0))}
		n.attempt = max(n.attempt, reached[key])
		for used[accountName(n.User, n.attempt)] {
			n.attempt++
		}
		n.Account = accountName(n.User, n.attempt)
		used[n.Account], reached[key] = true, n.attempt
	}
}

// mapLine returns a line for a user map.
func mapLine(n *naming, account chat.UserID) string { return label(n.User) + "," + string(account) }

// postAccounts sends accounts to the server, or only checks them. Without a server, it assumes that all names are available.
func (r *run) postAccounts(ctx context.Context, list []imports.Account, onlyCheck bool) (states []imports.AccountState, err error) {
	if r.Client == nil {
		for _, a := range list {
			states = append(states, imports.AccountState{Status: imports.Available, Guest: a.Guest})
		}
		return states, nil
	}
	for some := range slices.Chunk(list, imports.AccountsMax) {
		req := imports.AccountsRequest{Users: some, DryRun: onlyCheck}
		var got imports.AccountsResponse
		err := retry(ctx, func() error { return r.Client.Post(ctx, imports.AccountsPath, req, &got) })
		switch {
		case err != nil:
			return nil, err
		case len(got.Users) != len(some):
			return nil, r.Client.NotANode()
		}
		states = append(states, got.Users...)
	}
	return states, nil
}
