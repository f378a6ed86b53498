package verify

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// wantMemberIndexes adds the member indexes of a large channel to the expected rows.
func (v *verifier) wantMemberIndexes() error {
	for user, member := range v.users {
		if member.Role == chat.NoRole || !v.row.Indexing.Covers(user) {
			continue
		}
		v.want[string(rows.IndexOf(member.Role).Key(&v.prefix, user))] = &rows.Member{Access: rows.Access{Role: member.Role}, Seq: member.Seq}
		mark, _, err := rows.ReadMark(v.r, v.group, user, v.row.ID)
		if err != nil {
			return err
		}
		if mark.Notify == chat.NotifyAll {
			v.want[string(rows.NotifyAllIndex.Key(&v.prefix, user))] = nil
		}
	}
	return nil
}
