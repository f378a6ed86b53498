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
	limitedUser  = source.Changed("users", "guests; they can use only their own conversations")
	unclearUser  = source.Changed("users", "not known to be full members; they are guests until you run chatnode user guest NAME --off")
	tokenOnly    = source.Changed("users", "mapped to new IDs that are not valid usernames; they cannot sign in with a password")
	inactiveUser = source.Changed("users", "bots, deactivated or unknown users; their accounts are disabled")
	outsideUser  = source.Changed("users", "not in the invite-only team; their accounts are disabled")
	stillEnabled = source.Changed("users", "without full access in the export, but their existing accounts stay enabled and can read all public channels")
	keptDisabled = source.Changed("users", "active in the export, but their existing accounts stay disabled")
	nowDisabled  = source.Changed("users", "without full access in this export; their accounts are now disabled")
	nowEnabled   = source.Changed("users", "active in this export; their accounts are now enabled")
	olderUser    = source.Changed("users", "a newer export has been imported; their accounts are unchanged")
)

var nameOutcomes = map[imports.Outcome]source.Reason{
	imports.Updated: source.Changed("display names", "updated from the export"),
	imports.Kept:    source.Omitted("display names", "the account keeps the name that it has in chatnode"),
}

var emailOutcomes = map[imports.Outcome]source.Reason{
	imports.Updated:    source.Changed("email addresses", "updated from the export"),
	imports.Unverified: source.Changed("email addresses", "imported for signing in; they get no email until their users verify them"),
	imports.Kept:       source.Omitted("email addresses", "changed in chatnode since the last import"),
	imports.InUse:      source.Omitted("email addresses", "another account has the address, or this one has too many"),
	imports.Malformed:  source.Omitted("email addresses", "not valid, or longer than 100 bytes"),
	imports.Protected:  source.Omitted("email addresses", "the account has an administrative role"),
}

// createAccounts creates or updates the accounts, and adds all users to the report.
func (r *run) createAccounts(ctx context.Context, all *roster) error {
	if err := r.recordAliases(ctx, all, true); err != nil { // once all accounts are tracked, no run looks for unrecorded ones
		return err
	}
	owners := all.owners()
	list, err := r.updateAccounts(ctx, all, owners)
	if err != nil {
		return err
	}
	states := map[chat.UserID]imports.AccountState{}
	for i, n := range owners {
		if isExisting(list[i]) && !n.mapped && n.known == nil {
			return fmt.Errorf("someone registered the name %s during the import: run the command again", n.Account)
		}
		states[n.Account] = list[i]
	}
	for _, n := range all.users {
		state := states[n.Account]
		if !n.Deleted {
			n.GuestHere = state.Guest
			r.reportUser(n, state)
			state.Claimable, state.Changes = false, imports.Changes{} // once for each account
			states[n.Account] = state
		}
	}
	return r.recordAliases(ctx, all, false)
}

func isExisting(s imports.AccountState) bool {
	return s.Status != imports.Available && s.Status != imports.Imported
}

// owners returns one user for each account, because several can be mapped to it: the one for whom it was created, or else the first.
func (all *roster) owners() []*naming {
	owner := map[chat.UserID]*naming{}
	for _, n := range all.users {
		if owner[n.Account] == nil || n.successor || n.known != nil && n.known.Origin == hashOf(n.Origin) {
			owner[n.Account] = n
		}
	}
	return slices.DeleteFunc(slices.Clone(all.users), func(n *naming) bool { return n.Deleted || owner[n.Account] != n })
}

// recordAliases stores the identifiers that the server lacks, either of the accounts in [unrecorded] or of the others.
func (r *run) recordAliases(ctx context.Context, all *roster, unrecorded bool) error {
	if r.DryRun {
		return nil
	}
	var list []imports.Account
	for _, n := range all.users {
		account := cmp.Or(n.former, n.Account)
		if all.members[account] != unrecorded || n.Deleted && !unrecorded {
			continue
		}
		for _, alias := range n.aliases() {
			list = append(list, imports.Account{User: account, Origin: alias, Alias: true, SlackID: n.slackID(), Guest: n.isGuest() && !n.presumedGuest})
		}
	}
	_, err := r.postAccounts(ctx, list, false)
	return err
}

// describeAccount returns the request for a user's account.
func (r *run) describeAccount(all *roster, n *naming) imports.Account {
	a := imports.Account{User: n.Account, Origin: hashOf(n.Origin), Name: prefix(n.Name, 2*chat.NameRunesMax), Disabled: n.Disabled()}
	if n.successor {
		a.Origin = cmp.Or(n.known.Origin, a.Origin)
	}
	a.SlackID, a.Guest = n.slackID(), n.isGuest()
	if n.unlisted() { // an export that only mentions a user changes nothing
		a.Alias, a.Disabled = n.known != nil, n.known == nil
		if a.Alias && a.Guest && n.known.Dormant { // an earlier run may have stopped before it made them a guest
			a.Alias, a.Disabled, a.Name = false, true, ""
		}
		return a
	}
	if n.known != nil && n.Name == unnamedBot(n.User) {
		a.Name = ""
	}
	a.AsOfMS, a.Latest, a.Alias = r.export.AsOfMS, r.Latest, all.older && n.known != nil
	return a
}

// updateAccounts sends the accounts, and returns their states. Of several users with one address, its holder or else the first gets it.
func (r *run) updateAccounts(ctx context.Context, all *roster, owners []*naming) ([]imports.AccountState, error) {
	holder := map[string]*naming{}
	for _, n := range owners {
		if address := n.address(); holder[address] == nil || n.known != nil && n.known.Email == address {
			holder[address] = n
		}
	}
	list := make([]imports.Account, len(owners))
	for i, n := range owners {
		list[i] = r.describeAccount(all, n)
		switch address := n.address(); {
		case address == "" || !user.ValidName(n.Account):
		case holder[address] != n:
			r.tally.Add(emailOutcomes[imports.InUse], 1, string(n.Account))
		default:
			list[i].Email = prefix(address, 2*user.HandleBytesMax)
		}
	}
	states, err := r.postAccounts(ctx, list, r.DryRun)
	if err != nil {
		return nil, err
	}
	released := map[string]bool{} // by this run, but possibly after another account asked for them
	for i, n := range owners {
		if o := states[i].Changes.Email; n.known != nil && (o == imports.Updated || o == imports.Unverified || o == imports.InUse) {
			released[n.known.Email] = true
		}
	}
	for i := range states {
		switch outcome := &states[i].Changes.Email; {
		case *outcome != imports.InUse || !released[list[i].Email]:
		case r.DryRun:
			*outcome = imports.Updated
		default:
			again, err := r.postAccounts(ctx, list[i:i+1], false)
			if err != nil {
				return nil, err
			}
			*outcome = again[0].Changes.Email
		}
		if all.older && list[i].Alias {
			states[i].Changes.Disabled = imports.Outdated
		}
	}
	return states, nil
}

func (r *run) reportUser(n *naming, state imports.AccountState) {
	existing, changes := isExisting(state), state.Changes
	disabled := !existing && n.Disabled()
	if state.Disabled != nil {
		disabled = *state.Disabled
	}
	count := func(why source.Reason) { r.tally.Add(why, 1, string(n.Account)) }
	activeGuest := n.isGuest() && !n.presumedGuest && !n.Disabled()
	stateIsNew := !existing || changes.Disabled == imports.Updated
	followsExport := !existing || n.Guest || n.Outsider
	lacksFullAccess := n.isGuest() || n.Disabled() && followsExport
	switch {
	case slices.Contains([]imports.Outcome{changes.Name, changes.Email, changes.Disabled}, imports.Outdated):
		count(olderUser)
	case activeGuest && !disabled && stateIsNew:
		count(limitedUser)
	case changes.Disabled == imports.Updated && disabled:
		count(nowDisabled)
	case changes.Disabled == imports.Updated:
		count(nowEnabled)
	case !disabled && !state.Guest && lacksFullAccess:
		count(stillEnabled)
	case disabled && !n.Disabled():
		count(keptDisabled)
	case n.Outsider:
		count(outsideUser)
	case !existing && n.Disabled():
		count(inactiveUser)
	case !existing && !user.ValidName(n.Account) && !strings.Contains(string(n.Account), ":"): // such as "Ann"; a colon indicates SSO
		count(tokenOnly)
	}
	if n.presumedGuest && state.Guest {
		count(unclearUser)
	}
	if why, ok := nameOutcomes[changes.Name]; ok {
		count(why)
	}
	if why, ok := emailOutcomes[changes.Email]; ok && (n.known != nil || changes.Email != imports.Updated) {
		count(why)
	}
	if n.attempt > 0 {
		count(renamedUser)
	}
	r.report.Users = append(r.report.Users, UserReport{
		Account: n.Account, ID: n.ID, Username: n.Username, Email: n.Email, Name: n.Name,
		Existing: existing, Disabled: disabled, Claimable: state.Claimable,
	})
}
