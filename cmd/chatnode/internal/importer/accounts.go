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

var (
	renamedUser  = source.Changed("users", "the name is in use; given a number")
	guestUser    = source.Changed("users", "guests; their accounts are disabled")
	tokenOnly    = source.Changed("users", "mapped to new IDs that are not valid usernames; they cannot sign in with a password")
	inactiveUser = source.Changed("users", "bots, deactivated or unknown users; their accounts are disabled")
	outsideUser  = source.Changed("users", "not in the invite-only team; their accounts are disabled")
	stillEnabled = source.Changed("users", "without full access in the export, but their existing accounts stay enabled and can read all public channels")
	keptDisabled = source.Changed("users", "active in the export, but their existing accounts stay disabled")
)

// reservedNames have a meaning of their own in mentions and in the CLI's tokens.
var reservedNames = []chat.UserID{"all", "here", "operator"}

// naming is the search for one user's account.
type naming struct {
	*source.User
	mapped  bool // the operator chose the account, so it may be an existing one
	attempt int
	enabled bool // an earlier import created the account, and it is enabled
}

// chooseAccounts gives each user an account, without changing anything on the server. A user gets an existing account only if the operator
// has mapped the user to it, or if an earlier run created it for the same person.
func (r *run) chooseAccounts(ctx context.Context) ([]*naming, error) {
	used := map[chat.UserID]bool{}
	var all []*naming
	for _, u := range r.export.Users {
		used[u.Account], all = true, append(all, &naming{User: u, mapped: u.Account != ""})
	}
	for _, name := range reservedNames {
		used[name] = true
	}
	disabled := func(n *naming) int {
		if n.Disabled() {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b *naming) int { return disabled(a) - disabled(b) }) // people have the first choice
	for open := all; len(open) > 0; {
		proposeNames(open, used)
		states, err := r.postAccounts(ctx, open, true)
		if err != nil {
			return nil, err
		}
		var again []*naming
		var ambiguous []string
		for i, n := range open {
			status, same := states[i].Status, states[i].SameOrigin
			n.enabled = states[i].Disabled != nil && !*states[i].Disabled
			switch {
			case status == imports.Available, status == imports.Imported, status == imports.Taken && n.mapped:
			case same != nil && *same:
				r.tally.Add(deletedUser, 1, string(n.Account))
				n.Deleted, n.Account = true, unknownCreator
			case n.mapped:
				return nil, fmt.Errorf("%s is mapped to the account %s, which has been deleted: map the user to another account", label(n.User), n.Account)
			case status == imports.Deleted && same == nil:
				return nil, fmt.Errorf(deletedFormat, n.Account, label(n.User))
			case status == imports.Taken && n.attempt == 0 && !n.Disabled() && !r.RenameTaken:
				ambiguous = append(ambiguous, label(n.User)+","+string(n.Account))
			default:
				n.Account, again = "", append(again, n)
			}
		}
		if len(ambiguous) > 0 {
			return nil, fmt.Errorf(ambiguousFormat, r.export.System, strings.Join(ambiguous, "\n  "))
		}
		open = again
	}
	return slices.DeleteFunc(all, func(n *naming) bool { return n.Deleted }), nil
}

const deletedFormat = `nothing was imported, because the account %s has been deleted, and the import could bring back its owner's messages.
If %s is another person, map them to a new name with --users. To only replace a password link, run chatnode user reset NAME --link`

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

// label returns the name by which a user map can refer to a user.
func label(u *source.User) string { return cmp.Or(u.Email, u.ID, u.Username) }

// postAccounts sends accounts to the server, or only checks their names. Without a server, it assumes that all names are available.
func (r *run) postAccounts(ctx context.Context, list []*naming, onlyCheck bool) (states []imports.AccountState, err error) {
	if r.Client == nil {
		return slices.Repeat([]imports.AccountState{{Status: imports.Available}}, len(list)), nil
	}
	for some := range slices.Chunk(list, imports.AccountsMax) {
		req := imports.AccountsRequest{DryRun: onlyCheck}
		for _, n := range some {
			req.Users = append(req.Users, imports.Account{
				User: n.Account, Origin: hashOf(n.Origin), Name: prefix(n.Name, 2*chat.NameRunesMax),
				Disabled: n.Disabled() && (!n.Unlisted || !n.enabled), // an export that only mentions a user does not disable them
			})
		}
		var got imports.AccountsResponse
		err := retry(ctx, func() error { return r.Client.Post(ctx, imports.AccountsPath, req, &got) })
		switch {
		case chat.CodeOf(err) == chat.NotFound:
			return nil, fmt.Errorf("the node at %s runs a version that cannot import history: upgrade the cluster first", r.Client.Base)
		case err != nil:
			return nil, err
		case len(got.Users) != len(some):
			return nil, r.Client.NotANode()
		}
		states = append(states, got.Users...)
	}
	return states, nil
}

// createAccounts creates the accounts that do not exist yet, and adds all users to the report.
func (r *run) createAccounts(ctx context.Context, all []*naming) error {
	// Several users can be mapped to one account. Only the first is sent, so that the account does not depend on the order of requests.
	seen := map[chat.UserID]bool{}
	distinct := slices.DeleteFunc(slices.Clone(all), func(n *naming) bool {
		defer func() { seen[n.Account] = true }()
		return seen[n.Account]
	})
	list, err := r.postAccounts(ctx, distinct, r.DryRun)
	if err != nil {
		return err
	}
	states := map[chat.UserID]imports.AccountState{}
	for i, n := range distinct {
		states[n.Account] = list[i]
	}
	for _, n := range all {
		state := states[n.Account]
		existing := state.Status != imports.Available && state.Status != imports.Imported
		disabled := !existing && n.Disabled()
		if state.Disabled != nil && !r.DryRun {
			disabled = *state.Disabled
		}
		switch {
		case existing && !n.mapped:
			return fmt.Errorf("someone registered the name %s during the import: run the command again", n.Account)
		case !disabled && n.Disabled() && (!existing || n.Guest || n.Outsider):
			r.tally.Add(stillEnabled, 1, string(n.Account))
		case disabled && !n.Disabled():
			r.tally.Add(keptDisabled, 1, string(n.Account))
		case n.Outsider:
			r.tally.Add(outsideUser, 1, string(n.Account))
		case !existing && n.Guest && !n.Inactive:
			r.tally.Add(guestUser, 1, string(n.Account))
		case !existing && n.Disabled():
			r.tally.Add(inactiveUser, 1, string(n.Account))
		case !existing && !user.ValidName(n.Account) && !strings.Contains(string(n.Account), ":"): // such as "Ann"; a colon indicates SSO
			r.tally.Add(tokenOnly, 1, string(n.Account))
		}
		if n.attempt > 0 {
			r.tally.Add(renamedUser, 1, string(n.Account))
		}
		r.report.Users = append(r.report.Users, UserReport{
			Account: n.Account, ID: n.ID, Username: n.Username, Email: n.Email, Name: n.Name,
			Existing: existing, Disabled: disabled, Claimable: state.Claimable,
		})
		state.Claimable = false // one link for each account
		states[n.Account] = state
	}
	return nil
}
