package user

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/invariant"
)

// VerifyGroups checks that the rows of the SCIM groups in a Raft group agree with each other and with the provisioned users.
func VerifyGroups(r fsm.Reader, group uint32) error {
	lower, upper := fsm.AppendPrefix(nil, group, fsm.AreaRoster), fsm.AppendPrefix(nil, group, fsm.AreaRoster+1)
	for {
		ro := roster{r: r}
		err := r.Scan(lower, upper, false, func(key, _ []byte) (bool, error) {
			ro.place = slices.Clone(key[:min(len(key), placeAt+len(Place{}))])
			return false, nil
		})
		if err != nil || ro.place == nil {
			return err
		}
		if err := ro.verifyGroups(); err != nil {
			return err
		}
		lower = ro.key(0xff)
	}
}

// verifyGroups starts at the groups and looks up every row that they imply. It then compares the numbers of rows to find surplus ones.
func (ro roster) verifyGroups() error {
	var groups, members, mappings int
	for q := (GroupsQuery{}); ; {
		page, err := ro.readGroups(&q)
		if err != nil {
			return err
		}
		for _, g := range page.Groups {
			if err := ro.verifyGroup(&g); err != nil {
				return err
			}
			groups, members, mappings, q.After = groups+1, members+g.Members, mappings+len(g.Convs), g.ID
		}
		if !page.More {
			break
		}
	}
	surplus := map[byte]int{rosterGroupName: -groups, rosterMember: -members, rosterMemberships: -members, rosterMapping: -mappings}
	err := scanRows(ro.r, ro.key(rosterGroupName), ro.key(rosterMapping+1), func(key, val []byte) (bool, error) {
		switch kind := key[len(ro.place)]; kind {
		case rosterMemberships:
			l, err := readRow[idList](val)
			surplus[kind] += len(l.ids)
			return true, err
		case rosterMapping:
			m, err := readRow[Mapping](val)
			surplus[kind] += len(m.Groups)
			return true, err
		default:
			surplus[kind]++
			return true, nil
		}
	})
	if err != nil {
		return err
	}
	for kind := rosterGroupName; kind <= rosterMapping; kind++ {
		if surplus[kind] != 0 {
			return invariant.Broken("the number of stored rows does not match the SCIM groups", "kind", kind, "surplus", surplus[kind])
		}
	}
	counts, _, err := find[rosterCounts](ro.r, ro.key(rosterHead))
	if err == nil && counts.groups != uint64(groups) {
		return invariant.Broken("the stored number of SCIM groups is wrong", "stored", counts.groups, "found", groups)
	}
	return err
}

func (ro roster) verifyGroup(g *Group) error {
	broken := func(err error, rule string) error {
		if err != nil {
			return err
		}
		return invariant.Broken(rule, "scim_group", g.ID.String())
	}
	if owner, _, err := find[idList](ro.r, ro.groupNameKey(g.Name)); !slices.Equal(owner.ids, []chat.ClientID{g.ID}) {
		return broken(err, "a SCIM group is missing from the index of names")
	}
	for _, conv := range g.Convs {
		if m, _, err := find[Mapping](ro.r, ro.mappingKey(conv)); !slices.Contains(m.Groups, g.ID) {
			return broken(err, "a SCIM group is missing from the mapping of its conversation")
		}
	}
	for q := (GroupMembersQuery{Group: g.ID}); ; {
		page, err := ro.readGroupMembers(&q)
		if err != nil {
			return err
		}
		for _, m := range page.Members {
			if l, _, err := ro.first(IDTerm(m.Record)); l.User != m.User {
				return broken(err, "a member of a SCIM group does not match the provisioned user")
			}
			if groups, _, err := find[idList](ro.r, ro.membershipsKey(m.Record)); !slices.Contains(groups.ids, g.ID) {
				return broken(err, "a SCIM group is missing from the groups of its member")
			}
			q.After = m.Record
		}
		if !page.More {
			return nil
		}
	}
}
