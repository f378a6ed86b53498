package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Limits for one [Backfill] command. A command may exceed the row limit in order to finish the conversation that it is
// processing, which needs one row for each member.
const (
	backfillConversations = 128
	backfillRows          = 2000
)

// beginBackfill starts the [Backfill] job when the Raft group reaches feature level 2. In a group without conversations, the
// backfill is complete immediately.
func (m *Machine) beginBackfill() error {
	next, err := rows.NextConv(m.tx.W, fsm.AppendPrefix(nil, m.tx.Group, fsm.AreaConv))
	if err != nil {
		return err
	}
	return m.setBackfill(next)
}

func (m *Machine) setBackfill(next []byte) error {
	key := rows.BackfillKey(m.tx.Group)
	return m.tx.W.Set(key, fsm.AppendChecksum(key, next))
}

// backfill applies [Backfill]. The result's Data is non-empty if more conversations remain.
func (m *Machine) backfill(*Backfill) (fsm.Result, error) {
	next, _, err := rows.ReadBackfill(m.tx.W, m.tx.Group)
	if err != nil || len(next) == 0 {
		return fsm.Result{}, err
	}
	for n, count := 0, 0; n < backfillConversations && count < backfillRows && len(next) > 0; n++ {
		p := rows.PrefixAt(m.tx.Group, next)
		row, err := rows.ConvAt(m.tx.W, p)
		if err != nil {
			return fsm.Result{}, err
		}
		if _, _, err := m.load([]byte(row.ID)); err != nil {
			return fsm.Result{}, err
		}
		count += 2*row.Members + 2
		if next, err = rows.NextConv(m.tx.W, p.Key(nil, 0xff)); err != nil {
			return fsm.Result{}, err
		}
	}
	res := fsm.Result{}
	if len(next) > 0 {
		res.Data = []byte("more")
	}
	return res, m.setBackfill(next)
}

// BackfillUsers returns the current and former members of the conversations that the next [Backfill] will process, and possibly
// the members of some later conversations. It returns an error with the code `busy` while the group is below feature level 2.
func BackfillUsers(r fsm.Reader, group uint32) (map[chat.UserID]struct{}, error) {
	next, begun, err := rows.ReadBackfill(r, group)
	if err == nil && !begun {
		err = chat.E("backfill", chat.Busy, "cannot build the conversation list rows yet: the Raft group has not reached feature level 2", nil)
	}
	users := make(map[chat.UserID]struct{})
	for n := 0; n < backfillConversations && len(next) > 0 && err == nil; n++ {
		p := rows.PrefixAt(group, next)
		err = rows.Each(r, p, rows.KindMember, func(user []byte, _ rows.Member) bool {
			users[chat.UserID(user)] = struct{}{}
			return true
		})
		if err == nil {
			next, err = rows.NextConv(r, p.Key(nil, 0xff))
		}
	}
	return users, err
}
