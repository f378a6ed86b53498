package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire/imports"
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
	if all.repeat && !slices.ContainsFunc(all.users, untracked) {
		return nil
	}
	ours := map[string]bool{}
	for _, c := range r.export.Conversations {
		ours[r.originOf(c)] = true
	}
	all.members = map[chat.UserID]bool{}
	earlier, err := r.listEarlier(ctx)
	for _, c := range earlier {
		if origin, _, _ := strings.Cut(c.Source, ":"); err == nil && ours[origin] && !c.Deleted {
			err = r.readEnds(ctx, c.Conv, &all.unrecorded)
		}
	}
	for _, k := range all.Users {
		delete(all.members, k.User)
	}
	delete(all.members, unknownCreator)
	return err
}

func (r *run) readEnds(ctx context.Context, id chat.ConvID, found *unrecorded) error {
	const tailEntries = 500 // reactions, pins and departures can follow the last message
	for after := chat.Seq(0); ; {
		var page imports.Log
		if err := retry(ctx, func() error {
			return r.Client.Get(ctx, fmt.Sprintf("%s?after=%d", imports.BatchPath(id), after), &page)
		}); err != nil {
			return err
		}
		for _, e := range slices.DeleteFunc(page.Records, func(e imports.Record) bool { return e.Local }) {
			for _, m := range e.Members {
				found.members[m.User] = true
			}
			// The time of an added message can be that of a local one before it.
			if asOf := r.export.AsOfMS; e.Type == imports.Message && !r.Latest && asOf != 0 && asOf < cmp.Or(page.AsOfMS, e.TimeMS) {
				found.older = true
			}
		}
		if page.Next == 0 || page.Next >= page.Head {
			return nil
		}
		after = max(page.Next, page.Head-min(page.Head, tailEntries))
	}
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
