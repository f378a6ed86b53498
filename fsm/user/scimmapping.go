package user

import (
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// MappingsMax is the maximum number of conversations that one SCIM group is mapped to, and of SCIM groups that are mapped to one
// conversation.
const MappingsMax = 100

// Mapping lists the SCIM groups of one identity provider whose members belong in a conversation. A mapping without groups is kept until
// the members that it added have been removed.
type Mapping struct {
	Conv    chat.ConvID
	Groups  []chat.ClientID
	Version uint64 // the stamp of the last change to the list of groups or to their members
	Synced  uint64 // the version that was last applied to the conversation
	Skipped Skipped
}

// Walk implements [fsm.Walker].
func (m *Mapping) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &m.Conv)
	walkIDs(f, 2, &m.Groups, MappingsMax)
	fsm.Uint(f, 3, &m.Version, math.MaxInt64)
	fsm.Uint(f, 4, &m.Synced, math.MaxInt64)
	fsm.One(f, 5, &m.Skipped)
}

// Pending reports whether the conversation has not received the latest changes yet.
func (m *Mapping) Pending() bool { return m.Synced != m.Version }

// Skipped counts the changes that the last synchronization of a [Mapping] could not make.
type Skipped struct {
	Banned    int // users who are banned from the conversation
	OverLimit int // users who do not fit within the conversation's member limit
	LastOwner int // the conversation's only owner, who is no longer in any of the groups
}

// Walk implements [fsm.Walker].
func (s *Skipped) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &s.Banned, math.MaxInt32)
	fsm.Uint(f, 2, &s.OverLimit, math.MaxInt32)
	fsm.Uint(f, 3, &s.LastOwner, math.MaxInt32)
}

// MapGroup maps a SCIM group to a conversation, or removes that mapping. Mapping a group again schedules another synchronization.
type MapGroup struct {
	Roster string
	Group  chat.ClientID
	Conv   chat.ConvID
	Remove bool
}

// Walk implements [fsm.Walker].
func (c *MapGroup) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Roster)
	fsm.ID(f, 2, &c.Group)
	fsm.Text(f, 3, &c.Conv)
	fsm.Bool(f, 4, &c.Remove)
}

// Tag implements [fsm.Command].
func (MapGroup) Tag() fsm.Tag { return fsm.TagMapGroup }

// Subjects implements [fsm.Overwriter].
func (c MapGroup) Subjects() []string { return fsm.SubjectOf("mapping", c.Group, c.Conv) }

// AppendBody implements [fsm.Command].
func (c MapGroup) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// SyncOutcome is the way in which the synchronization of a [Mapping] ended.
type SyncOutcome uint8

// The outcomes of a synchronization.
const (
	SyncApplied  SyncOutcome = iota
	SyncOutdated             // work remains, or the conversation has seen a higher version after a restore; the mapping gets a new version
	SyncConvGone             // the conversation was deleted; the mapping is deleted too
)

// EndSync records the outcome of synchronizing a [Mapping]. It has no effect if the mapping has changed since.
type EndSync struct {
	Roster  string
	Conv    chat.ConvID
	Version uint64
	Outcome SyncOutcome
	Skipped Skipped
}

// Walk implements [fsm.Walker].
func (c *EndSync) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Roster)
	fsm.Text(f, 2, &c.Conv)
	fsm.Uint(f, 3, &c.Version, math.MaxInt64)
	fsm.Uint(f, 4, &c.Outcome, uint64(SyncConvGone))
	fsm.One(f, 5, &c.Skipped)
}

// Tag implements [fsm.Command].
func (EndSync) Tag() fsm.Tag { return fsm.TagEndSync }

// AppendBody implements [fsm.Command].
func (c EndSync) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (ro roster) mappingKey(conv chat.ConvID) []byte { return ro.key(rosterMapping, []byte(conv)...) }

// changeMapping applies change to the mapping of a conversation, and gives the mapping a new version.
func (e groupEditor) changeMapping(conv chat.ConvID, change func(*Mapping)) error {
	m, _, err := find[Mapping](e.r, e.mappingKey(conv))
	if err != nil {
		return err
	}
	change(&m)
	m.Conv, m.Version = conv, e.counts.stamp
	return set(e.w, e.mappingKey(conv), fsm.Write(nil, m))
}

// scheduleSync marks the mappings of a group's conversations as pending.
func (e groupEditor) scheduleSync(g *Group) error {
	for _, conv := range g.Convs {
		if err := e.changeMapping(conv, func(*Mapping) {}); err != nil {
			return err
		}
	}
	return nil
}

// unmap removes a conversation from g, and the group from the conversation's mapping. The caller stores g.
func (e groupEditor) unmap(g *Group, conv chat.ConvID) error {
	g.Convs = slices.DeleteFunc(g.Convs, func(other chat.ConvID) bool { return other == conv })
	return e.changeMapping(conv, func(m *Mapping) {
		m.Groups = slices.DeleteFunc(m.Groups, func(id chat.ClientID) bool { return id == g.ID })
	})
}

func mapGroup(tx *fsm.Tx, c MapGroup) (fsm.Result, error) {
	return editGroups(tx, c.Roster, func(e groupEditor) (fsm.Result, error) {
		g, exists, err := find[Group](e.r, e.groupKey(c.Group))
		if err != nil || !exists {
			return noGroup(), err
		}
		m, _, err := find[Mapping](e.r, e.mappingKey(c.Conv))
		switch mapped := slices.Contains(g.Convs, c.Conv); {
		case err != nil:
			return fsm.Result{}, err
		case !chat.ValidConvID(c.Conv):
			return fsm.Refuse(chat.Invalid, "the conversation ID is malformed"), nil
		case c.Remove && !mapped:
			return fsm.Result{}, nil
		case c.Remove:
			err = e.unmap(&g, c.Conv)
		case mapped:
			err = e.changeMapping(c.Conv, func(*Mapping) {})
		case len(g.Convs) == MappingsMax:
			return overLimit("a SCIM group can be mapped to at most %d conversations", MappingsMax).
				WithReason(chat.ReasonLimitReached).WithArgs(chat.Args{Limit: MappingsMax}), nil
		case len(m.Groups) == MappingsMax:
			return overLimit("at most %d SCIM groups can be mapped to one conversation", MappingsMax).
				WithReason(chat.ReasonLimitReached).WithArgs(chat.Args{Limit: MappingsMax}), nil
		default:
			g.Convs = append(g.Convs, c.Conv)
			err = e.changeMapping(c.Conv, func(m *Mapping) { m.Groups = append(m.Groups, g.ID) })
		}
		if err != nil {
			return fsm.Result{}, err
		}
		return fsm.Result{}, e.storeGroup(&g)
	})
}

func endSync(tx *fsm.Tx, c EndSync) (fsm.Result, error) {
	return editGroups(tx, c.Roster, func(e groupEditor) (fsm.Result, error) {
		m, exists, err := find[Mapping](e.r, e.mappingKey(c.Conv))
		switch {
		case err != nil || !exists || m.Version != c.Version:
			return fsm.Result{}, err
		case c.Outcome == SyncOutdated:
			return fsm.Result{}, e.changeMapping(c.Conv, func(*Mapping) {})
		case c.Outcome == SyncConvGone, len(m.Groups) == 0 && c.Skipped == Skipped{}:
			return fsm.Result{}, e.deleteMapping(&m)
		}
		m.Synced, m.Skipped = c.Version, c.Skipped
		return fsm.Result{}, set(e.w, e.mappingKey(c.Conv), fsm.Write(nil, m))
	})
}

func (e groupEditor) deleteMapping(m *Mapping) error {
	for _, id := range m.Groups {
		g, _, err := find[Group](e.r, e.groupKey(id))
		if err != nil {
			return err
		}
		g.Convs = slices.DeleteFunc(g.Convs, func(conv chat.ConvID) bool { return conv == m.Conv })
		if err := e.storeGroup(&g); err != nil {
			return err
		}
	}
	return e.w.Delete(e.mappingKey(m.Conv))
}
