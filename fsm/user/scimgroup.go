package user

import (
	"cmp"
	"crypto/sha256"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// SCIM groups are stored in the roster of their identity provider, next to its users (ADR 0106). They require feature level 4.

// Limits of SCIM groups.
const (
	GroupsMax         = 10_000  // per identity provider
	GroupMembersMax   = 100_000 // per SCIM group
	GroupsPerUserMax  = 1000
	GroupTextBytesMax = 1024 // length of a SCIM group's name or external ID
	GroupChangesMax   = 500  // additions, and also removals, in one command; other commands wait while it is applied
)

// The kinds of roster rows for SCIM groups. A member is identified by the ID of its [Record], which stays the same if the user ID changes.
const (
	rosterGroup       byte = 0x07 // ‖ group ID; a [Group]
	rosterGroupName   byte = 0x08 // ‖ 16 bytes of the sha256 of the lowercase name; an [idList] with the group's ID
	rosterMember      byte = 0x09 // ‖ group ID ‖ record ID; the member's user ID
	rosterMemberships byte = 0x0a // ‖ record ID; an [idList] of the member's groups
	rosterMapping     byte = 0x0b // ‖ conversation; a [Mapping]
)

// Group is a SCIM group, without its members.
type Group struct {
	ID         chat.ClientID
	Name       string // unique within the roster, ignoring case
	ExternalID string
	Members    int
	Convs      []chat.ConvID // the conversations that the group is mapped to
	CreatedMS  int64
	Stamp      uint64 // version: the time of the provider's last change in milliseconds, increased if needed to be unique
}

// Walk implements [fsm.Walker].
func (g *Group) Walk(f *fsm.Codec) {
	fsm.ID(f, 1, &g.ID)
	fsm.Text(f, 2, &g.Name)
	fsm.Text(f, 3, &g.ExternalID)
	fsm.Uint(f, 4, &g.Members, GroupMembersMax)
	fsm.Texts(f, 5, &g.Convs, MappingsMax)
	fsm.Uint(f, 6, &g.CreatedMS, math.MaxInt64)
	fsm.Uint(f, 7, &g.Stamp, math.MaxInt64)
}

// idList is an encodable list of IDs.
type idList struct{ ids []chat.ClientID }

// Walk implements [fsm.Walker].
func (l *idList) Walk(f *fsm.Codec) { walkIDs(f, 1, &l.ids, GroupsPerUserMax) }

func walkIDs(f *fsm.Codec, num int, ids *[]chat.ClientID, most int) {
	fsm.List(f, num, ids, most, func(id *chat.ClientID, f *fsm.Codec) { fsm.ID(f, 1, id) })
}

// ChangeGroup creates, changes or deletes a SCIM group. Adding an existing member and removing a non-member have no effect. A member who
// cannot be added does not prevent the other changes. Its result is a [GroupChange].
type ChangeGroup struct {
	Roster string
	ID     chat.ClientID
	Stamp  uint64 // if it is not 0, the command is rejected with `conflict` unless the group has this stamp

	Create bool // create the group unless it exists
	Delete bool // delete the group; the command is rejected with `conflict` if the group has members

	Name           string // "" keeps the name
	SetsExternalID bool
	ExternalID     string
	Remove, Add    []chat.ClientID // record IDs
}

// Walk implements [fsm.Walker].
func (c *ChangeGroup) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Roster)
	fsm.ID(f, 2, &c.ID)
	fsm.Uint(f, 3, &c.Stamp, math.MaxInt64)
	fsm.Bool(f, 4, &c.Create)
	fsm.Bool(f, 5, &c.Delete)
	fsm.Text(f, 6, &c.Name)
	fsm.Bool(f, 7, &c.SetsExternalID)
	fsm.Text(f, 8, &c.ExternalID)
	walkIDs(f, 9, &c.Remove, GroupChangesMax)
	walkIDs(f, 10, &c.Add, GroupChangesMax)
}

// Tag implements [fsm.Command].
func (ChangeGroup) Tag() fsm.Tag { return fsm.TagChangeGroup }

// Subjects implements [fsm.Overwriter].
func (c ChangeGroup) Subjects() []string { return fsm.SubjectOf("group", c.ID) }

// AppendBody implements [fsm.Command].
func (c ChangeGroup) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// GroupChange is the result of a [ChangeGroup] command.
type GroupChange struct {
	Stamp     uint64          // the group's new stamp
	Unknown   []chat.ClientID // not added, because the roster has no such record
	OverLimit []chat.ClientID // not added because of [GroupMembersMax] or [GroupsPerUserMax]
}

// Walk implements [fsm.Walker].
func (r *GroupChange) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &r.Stamp, math.MaxInt64)
	walkIDs(f, 2, &r.Unknown, GroupChangesMax)
	walkIDs(f, 3, &r.OverLimit, GroupChangesMax)
}

func (ro roster) groupKey(id chat.ClientID) []byte { return ro.key(rosterGroup, id[:]...) }

func (ro roster) groupNameKey(name string) []byte {
	sum := sha256.Sum256([]byte(lowerForKey(name)))
	return ro.key(rosterGroupName, sum[:16]...)
}

func (ro roster) memberKey(group, record chat.ClientID) []byte {
	return append(ro.key(rosterMember, group[:]...), record[:]...)
}

func (ro roster) membershipsKey(record chat.ClientID) []byte {
	return ro.key(rosterMemberships, record[:]...)
}

// groupEditor changes the SCIM groups and mappings of a roster on behalf of one command.
type groupEditor struct {
	roster
	w      fsm.Writer
	counts *rosterCounts // its stamp is that of the command
}

// editGroups calls edit with a new stamp, and stores the roster's totals unless edit rejects the command. edit must not write before it
// rejects.
func editGroups(tx *fsm.Tx, name string, edit func(groupEditor) (fsm.Result, error)) (fsm.Result, error) {
	ro := rosterOf(tx.W, tx.Group, name)
	counts, _, err := find[rosterCounts](tx.W, ro.key(rosterHead))
	if err != nil {
		return fsm.Result{}, err
	}
	counts.stamp = max(counts.stamp+1, uint64(tx.TimeMS))
	res, err := edit(groupEditor{ro, tx.W, &counts})
	if err != nil || res.Refused() {
		return res, err
	}
	return res, set(tx.W, ro.key(rosterHead), fsm.Write(nil, counts))
}

func noGroup() fsm.Result { return fsm.Refuse(chat.NotFound, "the SCIM group does not exist") }

func changeGroup(tx *fsm.Tx, c ChangeGroup) (fsm.Result, error) {
	return editGroups(tx, c.Roster, func(e groupEditor) (fsm.Result, error) {
		g, exists, err := find[Group](e.r, e.groupKey(c.ID))
		switch {
		case err != nil:
			return fsm.Result{}, err
		case !exists && (!c.Create || c.Delete):
			return noGroup(), nil
		case c.ID.IsZero() || !exists && c.Name == "":
			return fsm.Refuse(chat.Invalid, "a SCIM group requires an ID and a name"), nil
		case max(len(c.Name), len(c.ExternalID)) > GroupTextBytesMax:
			return overLimit("the displayName and externalId of a group are limited to %d bytes", GroupTextBytesMax), nil
		case c.Stamp != 0 && c.Stamp != g.Stamp, c.Delete && g.Members > 0:
			return fsm.Refuse(chat.Conflict, "the group was changed by another request: try again"), nil
		case c.Delete:
			return fsm.Result{}, e.deleteGroup(&g)
		case !exists && e.counts.groups == GroupsMax:
			return overLimit("an identity provider can provision at most %d groups", GroupsMax), nil
		case !exists:
			e.counts.groups++
			g = Group{ID: c.ID, CreatedMS: int64(e.counts.stamp)}
		}
		if res, err := e.rename(&g, cmp.Or(c.Name, g.Name)); err != nil || res.Refused() {
			return res, err
		}
		if c.SetsExternalID {
			g.ExternalID = c.ExternalID
		}
		done, err := e.changeMembers(&g, c.Remove, c.Add)
		return fsm.Result{Data: fsm.Write(nil, done)}, err
	})
}

// rename sets the name of a group in g and in the index of names.
func (e groupEditor) rename(g *Group, name string) (fsm.Result, error) {
	if name == g.Name {
		return fsm.Result{}, nil
	}
	owner, _, err := find[idList](e.r, e.groupNameKey(name))
	if err != nil {
		return fsm.Result{}, err
	}
	if len(owner.ids) > 0 && owner.ids[0] != g.ID {
		return fsm.Refuse(chat.Exists, "this displayName already belongs to the group with ID "+owner.ids[0].String()), nil
	}
	if g.Name != "" {
		if err := e.w.Delete(e.groupNameKey(g.Name)); err != nil {
			return fsm.Result{}, err
		}
	}
	g.Name = name
	return fsm.Result{}, set(e.w, e.groupNameKey(name), fsm.Write(nil, idList{[]chat.ClientID{g.ID}}))
}

// changeMembers removes and then adds members, and stores the group. If the members changed, it schedules the synchronization of the
// group's conversations.
func (e groupEditor) changeMembers(g *Group, remove, add []chat.ClientID) (done GroupChange, err error) {
	before := g.Members
	for _, record := range remove {
		if err := e.removeMember(g, record); err != nil {
			return done, err
		}
	}
	kept := g.Members
	for _, record := range add {
		if err := e.addMember(g, record, &done); err != nil {
			return done, err
		}
	}
	if kept != before || kept != g.Members {
		if err := e.scheduleSync(g); err != nil {
			return done, err
		}
	}
	g.Stamp, done.Stamp = e.counts.stamp, e.counts.stamp
	return done, e.storeGroup(g)
}

func (e groupEditor) storeGroup(g *Group) error {
	return set(e.w, e.groupKey(g.ID), fsm.Write(nil, *g))
}

func (e groupEditor) addMember(g *Group, record chat.ClientID, done *GroupChange) error {
	groups, _, err := find[idList](e.r, e.membershipsKey(record))
	if err != nil || slices.Contains(groups.ids, g.ID) {
		return err
	}
	l, exists, err := e.first(IDTerm(record))
	switch {
	case err != nil:
		return err
	case !exists:
		done.Unknown = append(done.Unknown, record)
		return nil
	case g.Members == GroupMembersMax || len(groups.ids) == GroupsPerUserMax:
		done.OverLimit = append(done.OverLimit, record)
		return nil
	}
	g.Members++
	groups.ids = append(groups.ids, g.ID)
	if err := set(e.w, e.membershipsKey(record), fsm.Write(nil, groups)); err != nil {
		return err
	}
	return set(e.w, e.memberKey(g.ID, record), []byte(l.User))
}

func (e groupEditor) removeMember(g *Group, record chat.ClientID) error {
	key := e.membershipsKey(record)
	groups, _, err := find[idList](e.r, key)
	at := slices.Index(groups.ids, g.ID)
	if err != nil || at < 0 {
		return err
	}
	g.Members--
	if err := e.w.Delete(e.memberKey(g.ID, record)); err != nil {
		return err
	}
	if groups.ids = slices.Delete(groups.ids, at, at+1); len(groups.ids) == 0 {
		return e.w.Delete(key)
	}
	return set(e.w, key, fsm.Write(nil, groups))
}

// deleteGroup deletes a group that has no members, and its mappings.
func (e groupEditor) deleteGroup(g *Group) error {
	for _, conv := range slices.Clone(g.Convs) {
		if err := e.unmap(g, conv); err != nil {
			return err
		}
	}
	e.counts.groups--
	if err := e.w.Delete(e.groupNameKey(g.Name)); err != nil {
		return err
	}
	return e.w.Delete(e.groupKey(g.ID))
}

// followRecord updates the groups of a record whose user ID has changed to u. If u is "", the record was removed and leaves its groups.
func (e groupEditor) followRecord(record chat.ClientID, u chat.UserID) error {
	groups, _, err := find[idList](e.r, e.membershipsKey(record))
	if err != nil {
		return err
	}
	for _, id := range groups.ids {
		g, _, err := find[Group](e.r, e.groupKey(id))
		if err != nil {
			return err
		}
		if u == "" {
			_, err = e.changeMembers(&g, []chat.ClientID{record}, nil)
		} else if err = e.scheduleSync(&g); err == nil {
			err = set(e.w, e.memberKey(id, record), []byte(u))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
