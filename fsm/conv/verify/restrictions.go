package verify

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// followRestrictions replays an entry that imposes or lifts a ban or restriction.
func (v *verifier) followRestrictions(e *rows.Stored) {
	if !e.Alters() {
		return
	}
	c := chat.ParseRestrictionChange(string(e.Text))
	delete(v.restrictions, cmp.Or(c.Unban, c.Unrestrict, c.Deleted))
	if user := cmp.Or(c.Ban, c.Restrict); user != "" {
		r := chat.Restriction{Banned: c.Ban != "", By: chat.UserID(e.Sender), TimeMS: e.TimeMS}
		if !r.Banned {
			r.UntilMS = e.TimeMS + c.DurationMS
		}
		if v.restrictions == nil {
			v.restrictions = make(map[chat.UserID]chat.Restriction)
		}
		v.restrictions[user] = r
	}
}

// checkRestrictions compares the stored bans and restrictions with the entries, apart from the reasons, which no entry contains. The
// row of an expired restriction may have been deleted.
func (v *verifier) checkRestrictions() error {
	var broken error
	var stored []chat.UserID
	err := rows.Each(v.r, &v.prefix, rows.KindRestriction, func(name []byte, row rows.Restriction) bool {
		user := chat.UserID(name)
		stored, row.Reason = append(stored, user), ""
		want := v.restrictions[user]
		if want.TimeMS <= v.datedMS && fsm.Future(want.TimeMS, row.TimeMS) { // imposed by an entry with a future timestamp
			want.UntilMS, want.TimeMS = max(want.UntilMS-want.TimeMS+row.TimeMS, 0), row.TimeMS
		}
		switch {
		case !v.row.Moderated || row.Restriction != want:
			broken = v.broken("a stored ban or restriction does not match the conversation's entries", "user", user)
		case row.Banned && v.users[user] != nil && v.users[user].Role != chat.NoRole:
			broken = v.broken("a banned user is a member", "user", user)
		}
		delete(v.restrictions, user)
		return broken == nil
	})
	if err := cmp.Or(err, broken); err != nil {
		return err
	}
	for _, user := range stored {
		if indexed, err := rows.Get(v.r, rows.RestrictionID{User: user, Conv: v.row.ID}.IndexKey(v.group), nil); !indexed {
			return cmp.Or(err, v.broken("a ban or restriction is missing from the Raft group's index", "user", user))
		}
	}
	for user, r := range v.restrictions {
		if r.Banned || r.ActiveAt(v.at.TimeMS) && r.TimeMS > v.datedMS {
			return v.broken("the row of a ban or restriction is missing", "user", user)
		}
	}
	err = rows.Each(v.r, &v.prefix, rows.KindAdmission, func(user []byte, _ rows.Admission) bool {
		if v.users[chat.UserID(user)] == nil {
			broken = v.broken("an invitation is recorded as having admitted a user who has never been a member", "user", string(user))
		}
		return broken == nil
	})
	return cmp.Or(err, broken)
}

// checkRestrictionIndex verifies that each ban or restriction in the Raft group's index exists.
func checkRestrictionIndex(r fsm.Reader, group uint32) error {
	list, err := rows.AllRestrictions(r, group)
	if err != nil {
		return err
	}
	for _, id := range list {
		p := rows.PrefixOf(group, id.Conv)
		if exists, err := rows.Get(r, rows.Named(&p, rows.KindRestriction, id.User), new(rows.Restriction)); !exists {
			return cmp.Or(err, invariant.Broken("an indexed ban or restriction does not exist", "conv", id.Conv, "user", id.User))
		}
	}
	return nil
}
