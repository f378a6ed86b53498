package account

import (
	"context"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// RejectedMembers is the error for an edit of a SCIM group that was not applied, because it adds members who cannot be added.
type RejectedMembers struct{ user.GroupChange }

func (*RejectedMembers) Error() string { return "some members cannot be added to the SCIM group" }

// checkAdditions returns a [RejectedMembers] error if the state machine would skip one of the changes. It cannot reject the edit itself,
// because a large edit takes several commands.
func (r *Roster) checkAdditions(ctx context.Context, id chat.ClientID, changes map[chat.ClientID]bool) error {
	g, err := r.Group(ctx, id)
	if err != nil {
		return err
	}
	var rejected RejectedMembers
	var added, unseen []chat.ClientID // a member of any group is known to exist
	for records := range slices.Chunk(slices.Collect(maps.Keys(changes)), user.ListMax) {
		memberships, err := r.Memberships(ctx, records)
		if err != nil {
			return err
		}
		for _, record := range records {
			groups := memberships[record]
			switch isMember := slices.ContainsFunc(groups, func(m user.Membership) bool { return m.Group == id }); {
			case isMember == changes[record]:
			case isMember:
				g.Members--
			case len(groups) >= user.GroupsPerUserMax:
				rejected.OverLimit = append(rejected.OverLimit, record)
			case len(groups) == 0:
				added, unseen = append(added, record), append(unseen, record)
			default:
				added = append(added, record)
			}
		}
	}
	rejected.OverLimit = append(rejected.OverLimit, added[min(len(added), user.GroupMembersMax-g.Members):]...)
	if rejected.Unknown, err = r.missing(ctx, unseen); err != nil || len(rejected.Unknown)+len(rejected.OverLimit) == 0 {
		return err
	}
	return &rejected
}

// missing returns the IDs for which the roster has no record.
func (r *Roster) missing(ctx context.Context, ids []chat.ClientID) (missing []chat.ClientID, err error) {
	for batch := range slices.Chunk(ids, shard.GroupsBeforeLevel6) { // every release accepts this many reads in one request
		parts := make([]router.GroupRead, len(batch))
		for i, id := range batch {
			parts[i].Group = r.s.deps.Store.Map().GroupOfKey(r.name)
			if parts[i].Request, err = (user.RosterQuery{Roster: r.name, Term: user.IDTerm(id), Limit: 1}).Request(); err != nil {
				return nil, err
			}
		}
		if err := router.ReadAll(ctx, r.s.deps.Store, parts, proposeWait); err != nil {
			return nil, err
		}
		for i, part := range parts {
			page, err := user.RosterQuery{}.Decode(part.Answer)
			if err != nil {
				return nil, err
			}
			if len(page.Records) == 0 {
				missing = append(missing, batch[i])
			}
		}
	}
	return missing, nil
}
