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
)

var (
	noEmail       = source.Changed("users", "no usable email address for --sso-prefix; given accounts with passwords")
	keptAccount   = source.Changed("users", "--sso-prefix would give them other IDs now; their history stays with the accounts of the earlier import")
	inferredSSO   = source.Changed("users", "new; given SSO accounts like the users of the earlier import")
	lowercasedSSO = source.Changed("users", "their SSO IDs are in lowercase, unlike their addresses; use --users if the identity provider sends capital letters")
	uncheckedSSO  = source.Changed("users", "--sso-prefix was not checked, which requires a node that is newer than release 0.4.0")
)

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
	for _, n := range all.users {
		id := cmp.Or(existing[n.address()], chat.UserID(issuerPrefix+n.address()))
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
		default:
			n.Account, n.mapped, n.bySSO = id, true, true
			count(r.SSOPrefix == "", inferredSSO)
			count(existing[n.address()] == "" && n.Email != strings.ToLower(n.Email), lowercasedSSO)
			count(!all.listed, uncheckedSSO)
		}
	}
	return nil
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
// checkIssuer returns the issuer's accounts that no import has created, by lowercase address.
func (r *run) checkIssuer(ctx context.Context, all *roster, issuerPrefix string) (map[string]chat.UserID, error) {
	existing := map[string]chat.UserID{}
	if !all.listed {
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
	var accounts admin.UsersAnswer
	if err := retry(ctx, func() error { return r.Client.Get(ctx, adminclient.UsersPath, &accounts) }); err != nil {
		return nil, err
	}
	created := map[chat.UserID]bool{}
	for _, k := range all.Users {
		created[k.User] = k.Origin != ""
	}
	for _, a := range accounts.Users {
		if name, ok := strings.CutPrefix(string(a.User), issuerPrefix); ok && !created[a.User] {
			key := strings.ToLower(name)
			existing[key] = max(existing[key], a.User) // of several spellings, lowercase wins
		}
	}
	proven := slices.ContainsFunc(all.users, func(n *naming) bool { return existing[n.address()] != "" }) // a claim such as upn can hold addresses
	if claim := all.Issuers[at].UserClaim; claim != "email" && !proven && r.SSOPrefix != "" {
		return nil, fmt.Errorf("nothing was imported, because --sso-prefix needs user IDs that are email addresses, but the issuer with the prefix %q has "+
			"user_claim: %s. Map the users with --users. If that claim holds the address, let one of them sign in first", issuerPrefix, claim)
	}
	return existing, nil
}
