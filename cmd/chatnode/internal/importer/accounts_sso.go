package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/wire/imports"
)

var (
	noEmail       = source.Changed("users", "no usable email address for --sso-prefix; given accounts with passwords")
	keptAccount   = source.Changed("users", "--sso-prefix would give them other IDs now; their history stays with the accounts of the earlier import")
	inferredSSO   = source.Changed("users", "new; given SSO accounts like the users of the earlier import")
	lowercasedSSO = source.Changed("users", "their SSO IDs are in lowercase, unlike their addresses; other spellings can sign in only with user_claim: email")
	uncheckedSSO  = source.Changed("users", "--sso-prefix was not checked, which requires a connection to the cluster")
)

const unclearSSOFormat = `nothing was imported, because these users have several SSO accounts, or are deactivated while someone uses their address.
If they are the same people, save these lines in a file, only one for each user, and pass it with --users:
  %s
For other people, write a new name after the comma`

// mapToSSO sets the account of each remaining person to the ID that an identity provider gives the person's email address.
func (r *run) mapToSSO(ctx context.Context, all *roster) error {
	issuerPrefix := cmp.Or(r.SSOPrefix, all.earlierSSOPrefix())
	if issuerPrefix == "" {
		return nil
	}
	existing, err := r.checkIssuer(ctx, all, issuerPrefix)
	if err != nil {
		return err
	}
	owner := map[chat.UserID]*naming{}
	for _, n := range all.users {
		if n.known != nil {
			owner[n.Account] = n
		}
	}
	var doubts []string
	for _, n := range all.users {
		id, found := chat.UserID(issuerPrefix+n.address()), existing[n.address()]
		if len(found) > 0 {
			id = found[0].User
		}
		usable := n.address() != "" && chat.ValidUserID(string(id))
		count := func(applies bool, why source.Reason) {
			if applies {
				r.tally.Add(why, 1, label(n.User))
			}
		}
		switch {
		case n.mapped || n.Deleted:
		case n.known != nil:
			count(usable && id != n.Account && n.known.Origin != "", keptAccount)
		case !usable:
			count(!n.Disabled(), noEmail)
		case owner[id] != nil && owner[id].address() != n.address():
			return fmt.Errorf("nothing was imported, because %s would get the account %s, which has the history of %s: choose an account with --users",
				label(n.User), id, label(owner[id].User))
		case len(found) > 1, len(found) == 1 && n.Inactive && !found[0].Disabled && !found[0].Deleted:
			for _, a := range found {
				doubts = append(doubts, mapLine(n, a.User))
			}
		default:
			n.Account, n.mapped, n.bySSO = id, true, true
			count(r.SSOPrefix == "", inferredSSO)
			count(len(found) == 0 && n.Email != strings.ToLower(n.Email), lowercasedSSO)
			count(r.Client == nil, uncheckedSSO)
		}
	}
	return doubt(unclearSSOFormat, doubts)
}

// earlierSSOPrefix returns the prefix that earlier imports put before the addresses of most people, if there is one.
func (all *roster) earlierSSOPrefix() string {
	for _, issuer := range all.Issuers {
		lead := 0
		for _, n := range all.users {
			switch {
			case n.known == nil || n.address() == "":
			case strings.EqualFold(string(n.known.User), issuer.Prefix+n.address()):
				lead++
			case n.known.Origin != "" && !strings.HasPrefix(string(n.known.User), issuer.Prefix):
				lead--
			}
		}
		if lead > 0 {
			return issuer.Prefix
		}
	}
	return ""
}

// checkIssuer checks that signing in produces IDs that consist of the prefix and an address. Sign-in keeps the provider's letter case, so
// checkIssuer returns the issuer's users that no import has created, by lowercase address.
func (r *run) checkIssuer(ctx context.Context, all *roster, issuerPrefix string) (map[string][]admin.UserAnswer, error) {
	existing := map[string][]admin.UserAnswer{}
	if r.Client == nil {
		return existing, nil
	}
	var prefixes []string
	for _, issuer := range all.Issuers {
		prefixes = append(prefixes, issuer.Prefix)
	}
	at := slices.Index(prefixes, issuerPrefix)
	if at < 0 {
		return nil, fmt.Errorf("nothing was imported, because no issuer in auth.issuers has the prefix %q (configured: %s): "+
			"correct --sso-prefix, or configure the issuer first", issuerPrefix, cmp.Or(strings.Join(prefixes, " "), "none"))
	}
	spellings, err := r.listSpellings(ctx)
	if err != nil {
		return nil, err
	}
	created := map[chat.UserID]bool{}
	for _, k := range all.Users {
		created[k.User] = k.Origin != ""
	}
	var probes []imports.Account // the users of bearer tokens have no accounts, so only the export's spelling can reveal them
	for _, n := range all.users {
		existing[n.address()] = slices.DeleteFunc(slices.Clone(spellings[strings.ToLower(issuerPrefix)+n.address()]), func(a admin.UserAnswer) bool {
			return created[a.User] || !strings.HasPrefix(string(a.User), issuerPrefix)
		})
		id := issuerPrefix + strings.TrimSpace(n.Email)
		if n.known == nil && len(existing[n.address()]) == 0 && id != issuerPrefix+n.address() && !n.Bot && chat.ValidUserID(id) && !created[chat.UserID(id)] {
			probes = append(probes, imports.Account{User: chat.UserID(id), Origin: hashOf(n.Origin)})
		}
	}
	states, err := r.postAccounts(ctx, probes, true)
	if err != nil {
		return nil, err
	}
	for _, s := range states {
		if s.Status == imports.Taken {
			existing[strings.ToLower(string(s.User[len(issuerPrefix):]))] = []admin.UserAnswer{{User: s.User}}
		}
	}
	proven := slices.ContainsFunc(all.users, func(n *naming) bool { return len(existing[n.address()]) > 0 }) // a claim such as upn can hold addresses
	if claim := all.Issuers[at].UserClaim; claim != "email" && !proven && r.SSOPrefix != "" {
		return nil, fmt.Errorf("nothing was imported, because --sso-prefix needs user IDs that are email addresses, but the issuer with the prefix %q has "+
			"user_claim: %s. Map the users with --users. If that claim holds the address, let one of them sign in first", issuerPrefix, claim)
	}
	return existing, nil
}

// listSpellings returns all accounts by their IDs in lowercase.
func (r *run) listSpellings(ctx context.Context) (map[string][]admin.UserAnswer, error) {
	var accounts admin.UsersAnswer
	err := retry(ctx, func() error { return r.Client.Get(ctx, adminclient.UsersPath, &accounts) })
	spellings := map[string][]admin.UserAnswer{}
	for _, a := range accounts.Users {
		key := strings.ToLower(string(a.User))
		spellings[key] = append(spellings[key], a)
	}
	return spellings, err
}
