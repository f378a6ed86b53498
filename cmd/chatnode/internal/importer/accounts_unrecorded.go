package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// unrecorded is what the conversations of an import below feature level 5 reveal. Such an import recorded neither the time of its export nor
// the existing accounts to which it mapped users, and accounts that were deleted at those levels have lost their origins.
type unrecorded struct {
	members map[chat.UserID]bool // the imported members whose accounts have no origin or alias
	older   bool                 // the conversations have imported entries that are newer than this export
}

// readUnrecorded reads the first and the last imported entries of the export's conversations, unless the accounts have complete records.
func (r *run) readUnrecorded(ctx context.Context, all *roster) error {
	untracked := func(n *naming) bool {
		return n.known != nil && n.known.Origin == hashOf(n.Origin) && !n.known.Tracked && !n.Unlisted
	}
	if !all.Updates || all.repeat && !slices.ContainsFunc(all.users, untracked) {
		return nil
	}
	ours := map[string]bool{}
	for _, c := range r.export.Conversations {
		ours[hashOf(r.Prefix+" "+c.Origin)] = true
	}
	all.members = map[chat.UserID]bool{}
	for _, k := range all.Users {
		delete(all.members, k.User)
	}
	delete(all.members, unknownCreator)
	return nil
}

const unrecordedFormat = `nothing was imported, because an earlier import used accounts that match no user of this export: %.500s.
Map their owners to them with --users or --sso-prefix, even if an account has been deleted. Later imports remember that.
If none of these users owns one of those accounts, add their lines to the file for --users:
  %s`

// checkUnrecorded fails if a user who seems to be new could be the owner of an unrecorded account.
func (all *roster) checkUnrecorded() error {
	ownerless := maps.Clone(all.members)
	var lines []string
	for _, n := range all.users {
		delete(ownerless, cmp.Or(n.former, n.Account))
		name := accountName(n.User, 0)
		usual := n.Account == name || withoutNumber(n.Account) == name || strings.HasSuffix(strings.ToLower(string(n.Account)), ":"+n.address())
		switch {
		case n.known != nil, n.Deleted, n.Bot, all.members[n.Account], n.mapped && !n.bySSO && usual:
		case usual:
			lines = append(lines, mapLine(n, n.Account))
		default:
			lines = append(lines, mapLine(n, name))
		}
	}
	if len(ownerless) == 0 || len(lines) == 0 {
		return nil
	}
	return fmt.Errorf(unrecordedFormat, strings.Trim(fmt.Sprint(slices.Sorted(maps.Keys(ownerless))), "[]"), strings.Join(lines, "\n  "))
}
