package account

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard/router"
)

// RejectedMembers is the error for an edit of a SCIM group that was not applied, because it adds members who cannot be added.
type RejectedMembers struct{ user.GroupChange }

func (*RejectedMembers) Error() string { return "some members cannot be added to the SCIM group" }

// ExternalIDTerm returns the search term that finds SCIM records by their externalId.
func ExternalIDTerm(id string) string { return "x" + id }

// checkReplacement rejects a list that would remove a member because it names them by their externalId. Many providers' IDs are UUIDs
// too, and would otherwise pass for those of deleted users.
func (r *Roster) checkReplacement(ctx context.Context, add []chat.ClientID, changes map[chat.ClientID]bool) error {
	found, err := r.findEach(ctx, add, func(id chat.ClientID) string { return ExternalIDTerm(id.String()) })
	for external, record := range found {
		if stays, changed := changes[record]; changed && !stays {
			return chat.E(opGroup, chat.Invalid,
				"nothing was changed, because "+external.String()+" is a member's externalId; list that user by the SCIM ID "+record.String(), nil)
		}
	}
	return err
}

// checkAdditions returns a [RejectedMembers] error if the state machine would skip one of the additions. It cannot reject the edit itself,
// because a large edit takes several commands. A full list may have unknown IDs if it adds someone, because it repeats them every time.
func (r *Roster) checkAdditions(ctx context.Context, id chat.ClientID, add []chat.ClientID, fullList bool) error {
	g, err := r.Group(ctx, id)
	if err != nil {
		return err
	}
	var rejected RejectedMembers
	var added, unseen []chat.ClientID // a member of any group is known to exist
	for records := range slices.Chunk(add, user.ListMax) {
		memberships, err := r.Memberships(ctx, records)
		if err != nil {
			return err
		}
		for _, record := range records {
			groups := memberships[record]
			switch {
			case slices.ContainsFunc(groups, func(m user.Membership) bool { return m.Group == id }):
			case len(groups) >= user.GroupsPerUserMax:
				rejected.OverLimit = append(rejected.OverLimit, record)
			case len(groups) == 0:
				unseen = append(unseen, record)
			default:
				added = append(added, record)
			}
		}
	}
	found, err := r.findEach(ctx, unseen, user.IDTerm)
	if err != nil {
		return err
	}
	for _, record := range unseen {
		if _, exists := found[record]; exists {
			added = append(added, record)
		} else {
			rejected.Unknown = append(rejected.Unknown, record)
		}
	}
	rejected.OverLimit = append(rejected.OverLimit, added[min(len(added), user.GroupMembersMax-g.Members):]...)
	if len(rejected.OverLimit) == 0 && (len(rejected.Unknown) == 0 || fullList && len(added) > 0) {
		return nil
	}
	return &rejected
}

// recordsPerRequest limits the reads that [Roster.findEach] sends to a node at once.
const recordsPerRequest = 256

// findEach maps each ID to the first record that matches its search term, if there is one.
func (r *Roster) findEach(ctx context.Context, ids []chat.ClientID, term func(chat.ClientID) string) (found map[chat.ClientID]chat.ClientID, err error) {
	found = make(map[chat.ClientID]chat.ClientID)
	for batch := range slices.Chunk(ids, recordsPerRequest) {
		parts := make([]router.GroupRead, len(batch))
		for i, id := range batch {
			parts[i].Group = r.s.deps.Store.Map().GroupOfKey(r.name)
			if parts[i].Request, err = (user.RosterQuery{Roster: r.name, Term: term(id), Limit: 1}).Request(); err != nil {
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
			if len(page.Records) > 0 {
				found[batch[i]] = page.Records[0].ID
			}
		}
	}
	return found, nil
}
