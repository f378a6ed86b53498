package conv

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// The sender and the device of the entries that [SyncMembers] appends. Clients cannot use this device ID.
const (
	SCIMSender chat.UserID   = "chatnode:scim"
	SCIMDevice chat.DeviceID = "!scim"
)

// SyncMembers adds or removes members because of the SCIM groups that are mapped to a conversation (ADR 0106). It skips each user whom it
// cannot or need not change, so it is idempotent. It removes only members whom the same source has added. Its result is a [Skipped].
type SyncMembers struct {
	Conv    chat.ConvID
	Source  string // identifies the identity provider
	Version uint64 // the command is rejected with `conflict` if the source has already used a higher version
	Remove  bool
	Users   []chat.UserID // may be empty, which only records the version
}

// Tag implements [fsm.Command].
func (SyncMembers) Tag() fsm.Tag { return fsm.TagSyncMembers }

// Subjects implements [fsm.Overwriter].
func (c SyncMembers) Subjects() []string { return memberSubjects(c.Users...) }

// AppendBody implements [fsm.Command].
func (c SyncMembers) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *SyncMembers) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.Source)
	fsm.Uint(f, 3, &c.Version, math.MaxInt64)
	fsm.Bool(f, 4, &c.Remove)
	fsm.Texts(f, 5, &c.Users, chat.MembersPerCommand)
}

// Skipped counts the changes that a [SyncMembers] command was not allowed to make.
type Skipped struct {
	Banned    int // users who were not added because they are banned
	OverLimit int // users who were not added because the conversation is full
	LastOwner int // users who were not removed because no other owner would remain
}

// Walk implements [fsm.Walker].
func (s *Skipped) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &s.Banned, chat.MembersPerCommand)
	fsm.Uint(f, 2, &s.OverLimit, chat.MembersPerCommand)
	fsm.Uint(f, 3, &s.LastOwner, chat.MembersPerCommand)
}

// syncMembers applies [SyncMembers].
func (m *Machine) syncMembers(c *SyncMembers) (res fsm.Result, err error) {
	h, _, err := m.find([]byte(c.Conv))
	if err != nil || h == nil {
		return notFound, err
	}
	changes := make([]chat.Change, len(c.Users))
	for i, u := range c.Users {
		if !chat.ValidUserID(string(u)) {
			return fsm.Refuse(chat.Invalid, "a member has a malformed user ID"), nil
		}
		changes[i].User = u
	}
	switch {
	case h.Kind == chat.Direct || chat.IsPrivate(h.ID):
		return fsm.Refuse(chat.Invalid, "a SCIM group cannot be mapped to a direct or end-to-end encrypted conversation"), nil
	case c.Source == "" || len(c.Source) > math.MaxUint8 || hasDouble(changes):
		return fsm.Refuse(chat.Invalid, "the source is malformed, or the same user is listed more than once"), nil
	}
	if res, err := m.advanceSyncVersion(h, c); err != nil || res.Refused() {
		return res, err
	}
	var skipped Skipped
	if c.Remove {
		changes, err = m.removable(h, c, &skipped)
	} else {
		changes, err = m.addable(h, c, &skipped)
	}
	if err == nil && len(changes) > 0 {
		res, err = m.writeSynced(h, c, changes)
	}
	if !res.Refused() {
		res.Data = fsm.Write(nil, skipped)
	}
	return res, err
}

// advanceSyncVersion records the command's version, and rejects a command that was computed from an older state of the SCIM groups.
func (m *Machine) advanceSyncVersion(h *hot, c *SyncMembers) (fsm.Result, error) {
	var latest rows.Number
	key := rows.Named(&h.Prefix, rows.KindSyncVersion, c.Source)
	if _, err := rows.Get(m.tx.W, key, &latest); err != nil || uint64(latest) == c.Version {
		return fsm.Result{}, err
	}
	if uint64(latest) > c.Version {
		return fsm.Refuse(chat.Conflict, "a more recent state of the SCIM groups has already been applied"), nil
	}
	return fsm.Result{}, m.put(key, new(rows.Number(c.Version)))
}

// addable returns the additions that the command may make.
func (m *Machine) addable(h *hot, c *SyncMembers, skipped *Skipped) (changes []chat.Change, err error) {
	for _, u := range c.Users {
		member, _, err := rows.ReadMember(m.tx.W, &h.Prefix, u)
		if err != nil {
			return nil, err
		}
		banned, err := m.banned(h, u)
		switch {
		case err != nil:
			return nil, err
		case member.Role != chat.NoRole:
		case banned:
			skipped.Banned++
		case h.Members+len(changes) >= int(h.MembersMax):
			skipped.OverLimit++
		default:
			changes = append(changes, chat.Change{User: u, Role: chat.Writer})
		}
	}
	return changes, nil
}

// removable returns the removals that the command may make.
func (m *Machine) removable(h *hot, c *SyncMembers, skipped *Skipped) (changes []chat.Change, err error) {
	owners := h.Owners
	for _, u := range c.Users {
		var grant rows.Grant
		if _, err := rows.Get(m.tx.W, rows.Named(&h.Prefix, rows.KindGrant, u), &grant); err != nil {
			return nil, err
		}
		member, _, err := rows.ReadMember(m.tx.W, &h.Prefix, u)
		switch {
		case err != nil:
			return nil, err
		case grant.Source != c.Source:
			continue
		case member.Role == chat.Owner && owners == 1:
			skipped.LastOwner++
			continue
		case member.Role == chat.Owner:
			owners--
		}
		changes = append(changes, chat.Change{User: u})
	}
	return changes, nil
}

// writeSynced appends the entry for the changes, and records which members the source has added.
func (m *Machine) writeSynced(h *hot, c *SyncMembers, changes []chat.Change) (fsm.Result, error) {
	defer m.actAs(rows.ByProvisioner, SCIMDevice)()
	a := action{m: m, h: h, user: SCIMSender, role: chat.Owner, device: "scim"}
	res, err := a.changeMembers(changes, entrance{})
	if err != nil || res.Refused() || c.Remove {
		return res, err
	}
	for _, ch := range changes {
		if err := m.put(rows.Named(&h.Prefix, rows.KindGrant, ch.User), &rows.Grant{Source: c.Source}); err != nil {
			return res, err
		}
	}
	return res, nil
}

// endGrant forgets that SCIM added a user whose membership ends.
func (m *Machine) endGrant(h *hot, user chat.UserID) error {
	if m.tx.Level < fsm.Level4 {
		return nil
	}
	return m.tx.W.Delete(rows.Named(&h.Prefix, rows.KindGrant, user))
}

// checkNotSynced rejects the removal of a member whom SCIM added, because the next synchronization would add the member again. Deleted
// accounts are exempt.
func (a *action) checkNotSynced(changes []chat.Change) (fsm.Result, error) {
	if a.m.tx.Level < fsm.Level4 || a.device == DeletedDevice {
		return fsm.Result{}, nil
	}
	for _, ch := range changes {
		if ch.Role != chat.NoRole || ch.User != a.user && !a.may(rows.Moderate) {
			continue
		}
		if _, granted, err := a.m.tx.W.Get(rows.Named(&a.h.Prefix, rows.KindGrant, ch.User)); err != nil || granted {
			return fsm.Refuse(chat.Forbidden, "this membership is managed by your organization's identity provider: "+
				"ask an administrator to remove the user from the group there").WithReason(chat.ReasonManagedByProvider), err
		}
	}
	return fsm.Result{}, nil
}
