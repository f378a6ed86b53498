package conv

import (
	"errors"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// listFollowed writes a user's [rows.KindFollowed] row.
func (m *Machine) listFollowed(p *rows.Prefix, thread chat.Seq, user chat.UserID) error {
	if m.tx.Level < fsm.Level5 || user == "" {
		return nil
	}
	key := rows.FollowedKey(p, thread, user)
	if m.importedMS != 0 { // looking for the row takes longer than writing it again
		return m.put(key, nil)
	}
	if listed, err := rows.Get(m.tx.W, key, nil); err != nil || listed {
		return err
	}
	return m.put(key, nil)
}

// listImplicitFollowers indexes the users who follow a thread without a follower row, because all its replies were imported or predate
// feature level 3. It returns their number.
func (m *Machine) listImplicitFollowers(p *rows.Prefix, id chat.ConvID, thread chat.Seq) (int, error) {
	if m.tx.Level < fsm.Level5 {
		return 0, nil
	}
	users, err := rows.ImplicitFollowers(m.tx.W, p, id, thread)
	for _, user := range users {
		err = errors.Join(err, m.listFollowed(p, thread, user))
	}
	return len(users), err
}

// completeFollowed indexes a conversation's followers from the key suffix *next on, until *room is used up. It updates both. It visits one
// reply of each thread, and then the follower rows. A row that moves behind *next meanwhile is indexed by [Machine.putCaughtUp].
func (m *Machine) completeFollowed(p *rows.Prefix, id chat.ConvID, next *string, room *int) error {
	for _, kind := range [...]byte{rows.KindReply, rows.KindFollower} {
		start, end := string([]byte{kind}), string([]byte{kind + 1})
		for *room > 0 && *next < end {
			keys, err := rows.Keys(m.tx.W, append(p[:], max(*next, start)...), p.Key(nil, kind+1), 1)
			implicit := 0
			switch {
			case len(keys) == 0:
				*next = end
			case kind == rows.KindReply:
				thread := rows.LastSeq(keys[0][:len(keys[0])-8])
				implicit, err = m.listImplicitFollowers(p, id, thread)
				*next = string(p.Numbered(kind, thread+1)[rows.PrefixBytes:])
			default:
				thread, user, _ := rows.FollowerOf(keys[0])
				err = m.listFollowed(p, thread, user)
				*next = string(keys[0][rows.PrefixBytes:]) + "\x00"
			}
			if err != nil {
				return err
			}
			*room -= (len(keys) + implicit) * lookupWork
		}
	}
	return nil
}
