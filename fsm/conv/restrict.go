package conv

import (
	"cmp"
	"math"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

// Restrict imposes or lifts a ban or a timed restriction. The change is recorded as an edit of the conversation's first entry. A ban
// of a member first appends the entry that removes the member.
type Restrict struct {
	Conv       chat.ConvID
	Actor      chat.UserID
	Device     chat.DeviceID
	ClientID   chat.ClientID
	User       chat.UserID
	Ban        bool  // the command concerns a ban instead of a timed restriction
	Lift       bool  // lift the ban or restriction instead of imposing it
	DurationMS int64 // of a new restriction; a duration instead of a deadline, so that the admin's clock does not matter
	Reason     string
	Successor  chat.UserID // like [ChangeMembers.Successor]
}

// Tag implements [fsm.Command].
func (Restrict) Tag() fsm.Tag { return fsm.TagRestrict }

// Subjects implements [fsm.Overwriter].
func (c Restrict) Subjects() []string { return memberSubjects(c.User) }

// AppendBody implements [fsm.Command].
func (c Restrict) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Restrict) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.Actor, &c.Device, &c.ClientID)
	fsm.Text(f, 5, &c.User)
	fsm.Bool(f, 6, &c.Ban)
	fsm.Bool(f, 7, &c.Lift)
	fsm.Uint(f, 8, &c.DurationMS, math.MaxInt64)
	fsm.Text(f, 9, &c.Reason)
	fsm.Text(f, 10, &c.Successor)
}

// text returns the JSON text of the entry that records the change; see [chat.RestrictionChange]. The output must never change, because
// it is stored and hashed. It omits the reason, because all members can read the entry and message retention never deletes it.
func (c *Restrict) text() string {
	user := string(wire.AppendString(nil, string(c.User)))
	switch {
	case c.Ban && c.Lift:
		return `{"unban":` + user + `}`
	case c.Ban:
		return `{"ban":` + user + `}`
	case c.Lift:
		return `{"unrestrict":` + user + `}`
	}
	return `{"restrict":` + user + `,"duration_ms":` + strconv.FormatInt(c.DurationMS, 10) + `}`
}

// Check validates the fields that do not depend on the conversation's state.
func (c *Restrict) Check() fsm.Result {
	timed := !c.Ban && !c.Lift
	switch {
	case !chat.ValidUserID(string(c.User)):
		return fsm.Refuse(chat.Invalid, "the user ID must be "+chat.UserIDRule)
	case c.User == c.Actor:
		return fsm.Refuse(chat.Invalid, "you cannot change your own ban or restriction")
	case timed && (c.DurationMS < chat.MinRestrictionDuration.Milliseconds() || c.DurationMS > chat.MaxRestrictionDuration.Milliseconds()):
		return fsm.Refuse(chat.Invalid, "duration_ms must be from 1000 (one second) to 31622400000 (366 days)")
	case !timed && c.DurationMS != 0, c.Lift && c.Reason != "":
		return fsm.Refuse(chat.Invalid, "only a new restriction has a duration, and only a new ban or restriction has a reason")
	}
	return fsm.Refuse(chat.CheckRestrictionReason(c.Reason))
}

// restrict applies [Restrict].
func (m *Machine) restrict(c *Restrict) (fsm.Result, error) {
	text := c.text()
	a, res, err := m.start(c.Conv, c.Actor, c.Device, c.ClientID, alters(text))
	if a == nil {
		return res, err
	}
	h := a.h
	switch res := c.Check(); {
	case a.role == chat.NoRole:
		return a.keep(h.membersOnly())
	case h.Kind == chat.Direct:
		return fsm.Refuse(chat.Invalid, "a direct conversation has no bans or restrictions: block the user instead"), nil
	case !a.may(rows.Moderate):
		return a.keep(fsm.Refuse(chat.Forbidden, "only admins can ban or restrict users").WithReason(chat.ReasonAdminRequired))
	case !chat.ValidID(c.Device):
		return badDevice, nil
	case res.Refused():
		return res, nil
	}
	old, err := rows.ReadRestriction(m.tx.W, &h.Prefix, &h.Conv, c.User)
	if err != nil {
		return res, err
	}
	if c.Lift {
		res, err = a.lift(c, old)
	} else {
		res, err = a.impose(c, old)
	}
	if err != nil || res.Refused() {
		return res, err
	}
	m.purgeReason(h, old)
	return a.alter(text)
}

// purgeReason has the reason of a replaced or deleted restriction removed from the disk.
func (m *Machine) purgeReason(h *hot, old chat.Restriction) {
	if old.Reason != "" {
		key := rows.Named(&h.Prefix, rows.KindRestriction, old.User)
		m.tx.Erase(key, key)
	}
}

// impose stores a ban or restriction in place of the user's previous one, and removes a banned member.
func (a *action) impose(c *Restrict, old chat.Restriction) (res fsm.Result, err error) {
	m, h := a.m, a.h
	member, _, err := rows.ReadMember(m.tx.W, &h.Prefix, c.User)
	switch {
	case err != nil:
		return res, err
	case !a.may(rows.RoleChange(member.Role, chat.NoRole)):
		return a.keep(fsm.Refuse(chat.Forbidden, "only an owner can ban an admin or another owner, and admins cannot be restricted").
			WithReason(chat.ReasonOwnerRequired))
	case !c.Ban && !(rows.Actor{Role: member.Role}).Restrictable(m.tx.Level):
		return a.refuse(chat.Forbidden, "an admin or owner cannot be restricted: change the user's role first")
	case !c.Ban && old.Banned:
		return a.refuse(chat.Invalid, "this user is banned: lift the ban first")
	}
	if old.User == "" {
		if full, err := m.expireRestrictions(h); err != nil || full {
			return fsm.Refuse(chat.TooLarge, "this conversation has reached the limit of 10,000 bans and restrictions: lift some of them first").
				WithReason(chat.ReasonLimitReached).WithArgs(chat.Args{Limit: chat.RestrictionsMax}), err
		}
	}
	if c.Ban && member.Role != chat.NoRole {
		a.successor = c.Successor
		a.unnamed = true // only the last entry carries the client ID, so that a retry finds that entry
		remove := func() (fsm.Result, error) { return a.changeMembers([]chat.Change{{User: c.User}}, entrance{}) }
		if res, err := m.withOwnSalt(0, remove); err != nil || res.Refused() { // the next entry may use the command's salt as a secret seed
			return res, err
		}
		a.unnamed = false
	}
	if !c.Ban && m.tx.Level >= fsm.Level5 { // otherwise the member's links would keep bringing in others
		if err := m.endInvitations(h, []chat.UserID{c.User}); err != nil {
			return res, err
		}
	}
	row := rows.Restriction{Restriction: chat.Restriction{Banned: c.Ban, Reason: c.Reason, By: a.user, TimeMS: m.now(h)}}
	if !c.Ban {
		row.UntilMS = row.TimeMS + c.DurationMS
	}
	if at := h.place([]byte(c.User)); at >= 0 {
		h.roles[at].unrestricted = false
	}
	h.Moderated = true
	index := rows.RestrictionID{User: c.User, Conv: h.ID}.IndexKey(m.tx.Group)
	return res, cmp.Or(m.put(rows.Named(&h.Prefix, rows.KindRestriction, c.User), &row), m.put(index, nil))
}

// lift deletes a ban or restriction. Lifting a ban does not restore the membership.
func (a *action) lift(c *Restrict, old chat.Restriction) (res fsm.Result, err error) {
	m, h := a.m, a.h
	switch {
	case c.Ban && !old.Banned:
		return a.refuse(chat.Invalid, "this user is not banned")
	case !c.Ban && old.UntilMS <= m.now(h):
		return a.refuse(chat.Invalid, "this user is not restricted")
	}
	return res, m.removeRestriction(h, c.User)
}

// removeRestriction deletes a user's ban or restriction, and updates [rows.Conv.Moderated]. The caller must store the conversation's row.
func (m *Machine) removeRestriction(h *hot, user chat.UserID) error {
	if err := m.deleteRestrictionRows(h, user); err != nil {
		return err
	}
	rest, err := rows.Keys(m.tx.W, h.Prefix.Key(nil, rows.KindRestriction), h.Prefix.Key(nil, rows.KindRestriction+1), 1)
	h.Moderated = len(rest) > 0
	return err
}

func (m *Machine) deleteRestrictionRows(h *hot, user chat.UserID) error {
	index := rows.RestrictionID{User: user, Conv: h.ID}.IndexKey(m.tx.Group)
	return cmp.Or(m.tx.W.Delete(rows.Named(&h.Prefix, rows.KindRestriction, user)), m.tx.W.Delete(index))
}

// expireRestrictions deletes the restrictions that had expired by the time of the latest entry, and reports whether the conversation is
// still at its limit.
func (m *Machine) expireRestrictions(h *hot) (full bool, err error) {
	var expired []chat.Restriction
	active := 0
	err = rows.Each(m.tx.W, &h.Prefix, rows.KindRestriction, func(user []byte, r rows.Restriction) bool {
		if r.ActiveAt(m.reached(h)) {
			active++
		} else {
			r.User = chat.UserID(user)
			expired = append(expired, r.Restriction)
		}
		return true
	})
	for _, r := range expired {
		m.purgeReason(h, r)
		err = cmp.Or(err, m.deleteRestrictionRows(h, r.User))
	}
	return active >= chat.RestrictionsMax, err
}

var youAreBanned = fsm.Refuse(chat.Forbidden, "you are banned from this conversation").WithReason(chat.ReasonBanned)

// banned reports whether a user is banned from a conversation.
func (m *Machine) banned(h *hot, user chat.UserID) (bool, error) {
	banned, err := rows.Banned(m.tx.W, &h.Prefix, &h.Conv, user)
	return banned && !sabotage.NoBan(), err
}

// checkBans rejects member changes that would add a banned user.
func (a *action) checkBans(changes []chat.Change) (fsm.Result, error) {
	for _, ch := range changes {
		switch banned, err := a.m.banned(a.h, ch.User); {
		case err != nil:
			return fsm.Result{}, err
		case banned && ch.User == a.user:
			return youAreBanned, nil
		case banned:
			return fsm.Refuse(chat.Forbidden, "the user "+string(ch.User)+" is banned from this conversation: an admin must lift the ban first").
				WithReason(chat.ReasonUserBanned).WithArgs(chat.Args{User: ch.User}), nil
		}
	}
	return fsm.Result{}, nil
}

// rejectNonMember returns the rejection of a write by a user who is not a member. Only a user who already knows that the conversation
// exists is told about a ban.
func (m *Machine) rejectNonMember(h *hot, user []byte) (fsm.Result, error) {
	banned, err := rows.Banned(m.tx.W, &h.Prefix, &h.Conv, user)
	if err != nil || !banned {
		return h.membersOnly(), err
	}
	if _, known, err := rows.ReadMember(m.tx.W, &h.Prefix, user); err != nil || !known && !h.Open {
		return notFound, err
	}
	return youAreBanned, nil
}

// checkRestriction rejects a write by a restricted member. The error code is not `rate_limited`, because SDKs retry that code and
// would post the message when the restriction expires.
func (m *Machine) checkRestriction(h *hot, user []byte, role chat.Role) (fsm.Result, error) {
	if !m.actor(role).Restrictable(m.tx.Level) {
		return fsm.Result{}, nil
	}
	at := h.place(user)
	if at >= 0 && h.roles[at].unrestricted && !m.ahead(h) {
		return fsm.Result{}, nil
	}
	r, err := rows.ReadRestriction(m.tx.W, &h.Prefix, &h.Conv, user)
	if err != nil {
		return fsm.Result{}, err
	}
	// If its start is in the future, a restriction runs from the time at which the conversation was first found to be ahead.
	startMS, err := m.writtenBy(h, 0, r.TimeMS)
	if err != nil {
		return fsm.Result{}, err
	}
	if untilMS := startMS + r.UntilMS - r.TimeMS; untilMS > m.now(h) {
		until := time.UnixMilli(untilMS).UTC().Format(time.RFC3339)
		return fsm.Refuse(chat.Forbidden, "an admin has restricted you in this conversation until "+until).
			WithReason(chat.ReasonRestricted).WithArgs(chat.Args{UntilMS: untilMS}), nil
	}
	// A restriction counts as over only by the time of the latest entry, because the time of the Raft log can go backward.
	if at >= 0 && r.UntilMS <= h.TimeMS {
		h.roles[at].unrestricted = true
	}
	return fsm.Result{}, nil
}
