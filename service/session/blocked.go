package session

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// A block is stored in the direct conversation of the two users, which may be in another Raft group than the conversation
// that somebody is added to. So it is checked here, before the command is proposed. A block that is set in the same moment,
// or whose group has no leader, does not stop the request: the blocker can still leave.

// blockingNewcomer returns a user whom a request would add to a group, channel or private conversation and who has blocked the caller, or "".
func blockingNewcomer(b Backend, req wire.Request, caller chat.UserID) chat.UserID {
	conv, m := req.Head().Conv, b.Map()
	create, creates := req.(*wire.CreateRequest)
	direct := rows.IsDirect(conv) || creates && create.Kind == chat.Direct
	if beginsPrivate := creates && chat.IsPrivate(conv); direct && !beginsPrivate || m == nil || b.Level() < fsm.Level2 {
		return ""
	}
	var directs []reads.Shared
	for _, c := range rolesGiven(req) {
		if c.User != "" && c.User != caller && c.Role != chat.NoRole {
			directs = append(directs, reads.Shared{User: caller, Conv: chat.DirectID(caller, c.User), Users: []chat.UserID{c.User}})
		}
	}
	blockers := outsiders(b, directs)
	if len(blockers) > 0 && !creates { // a block does not protect a member from getting another role
		blockers = outsiders(b, []reads.Shared{{User: caller, Conv: conv, Users: blockers}})
	}
	if len(blockers) == 0 {
		return ""
	}
	return blockers[0]
}

// outsiders returns the users who do not share the conversation that they are asked about. It leaves out the conversations
// that the asking user is not in, and those whose group does not answer in time.
func outsiders(b Backend, questions []reads.Shared) (users []chat.UserID) {
	if len(questions) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), accountWait)
	defer cancel()
	batch, err := router.WithStableMap(b, func(m *shard.Map) ([]router.GroupRead, error) {
		batch := make([]router.GroupRead, len(questions))
		for i, q := range questions {
			batch[i].Group = m.GroupOfKey(string(q.Conv))
			batch[i].Request, _ = reads.SharingQuery{In: questions[i : i+1]}.Request() // the ids are valid
		}
		_ = b.ReadEach(ctx, batch, accountWait) // each part says whether it was answered
		return batch, nil
	})
	if err != nil {
		return nil
	}
	for i, q := range questions {
		answers, err := reads.SharingQuery{In: questions[i : i+1]}.Decode(batch[i].Answer)
		if !batch[i].Answered || err != nil || answers[0].Members == 0 {
			continue
		}
		for k, shares := range answers[0].Is {
			if !shares {
				users = append(users, q.Users[k])
			}
		}
	}
	return users
}

// blameBlock gives the real reason why a command that could only pass as a retry was refused.
func blameBlock(r fsm.Result, blocker chat.UserID) fsm.Result {
	if blocker == "" || r.Code == chat.OK || r.Code == chat.Conflict {
		return r
	}
	return fsm.Refuse(chat.Forbidden, "you cannot add "+string(blocker)+"; continue without this user, or ask another admin to add them")
}
