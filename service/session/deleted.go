package session

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// Whether a user was deleted is asked here, before a command is proposed: the account may be in another group than the
// conversation, and a group cannot ask another one while it applies its log.

const (
	accountWait  = time.Second            // for any replica
	accountsWait = 200 * time.Millisecond // for the leaders, when there are many users
	accountsFew  = 4                      // are read one by one

	directsMax = 1 << 16
	// From level 3 on, deleting a user blocks his direct conversations. The next look only catches one that began meanwhile.
	directTrust      = 10 * time.Minute
	directTrustBrief = 5 * time.Second // below level 3, or after a look that failed
)

// blameDeleted gives the real reason why a command that could only pass as a retry was refused.
func blameDeleted(r fsm.Result, u chat.UserID) fsm.Result {
	if u == "" || r.Code == chat.OK || r.Code == chat.Conflict {
		return r
	}
	return fsm.Refuse(chat.Forbidden, "the user "+string(u)+" has been deleted")
}

// firstDeleted returns one of the users who was deleted, or "". The error says that not all could be looked up.
func firstDeleted(b Backend, users ...chat.UserID) (deleted chat.UserID, failed error) {
	m := b.Map()
	if len(users) == 0 || m == nil || b.Level() < fsm.LevelOf(fsm.TagDeleteUser) {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), accountWait)
	defer cancel()
	batch := make([]router.GroupRead, len(users))
	if len(users) > accountsFew {
		for i, u := range users {
			batch[i].Group = m.GroupOfKey(string(u))
			batch[i].Request, _ = user.AccountQuery{User: u, Level: wire.Leader}.Request() // the id is valid
		}
		brief, cancel := context.WithTimeout(ctx, accountsWait)
		_ = b.ReadEach(brief, batch, accountsWait) // what is missing is read below
		cancel()
	}
	for i, u := range users {
		q := user.AccountQuery{User: u, Level: wire.Stale} // which needs no leader
		known, err := q.Decode(batch[i].Answer)
		if !batch[i].Answered {
			known, err = router.Ask(ctx, b, q)
		}
		if err == nil && known.Flags&user.Deleted != 0 {
			return u, nil
		}
		failed = cmp.Or(failed, err)
	}
	return "", failed
}

// deletedMember returns a deleted user to whom a request would give a role, or "". While an account cannot be read, only
// making an owner has to wait: a wrong member can be removed later, a wrong owner cannot.
func deletedMember(b Backend, req wire.Request, caller chat.UserID) (chat.UserID, error) {
	var users []chat.UserID
	if t := req.Type(); t == wire.Create || t == wire.Accept {
		users = append(users, caller) // whose connection outlives the account by a moment
	}
	owner := false
	for _, c := range rolesGiven(req) {
		if c.User != "" && c.Role != chat.NoRole {
			users, owner = append(users, c.User), owner || c.Role == chat.Owner
		}
	}
	deleted, err := firstDeleted(b, users...)
	if err != nil && owner {
		return "", RetryAfter(chat.Busy, "the account of the new owner cannot be checked right now; try again", accountWait)
	}
	return deleted, nil
}

// retryOnly changes a command so that the log acknowledges it if it was accepted before, and refuses it otherwise. Every
// release looks for the first attempt before it checks the field that is cleared here, so this works at any level.
func retryOnly(cmd fsm.Command) fsm.Command {
	switch c := cmd.(type) {
	case conv.Create:
		c.ClientID = chat.ClientID{}
		return c
	case conv.ChangeMembers:
		c.Device = ""
		return c
	case conv.CreatePrivate:
		c.ClientID = chat.ClientID{}
		return c
	case conv.Key:
		c.Device = ""
		return c
	case conv.Accept:
		c.Device = ""
		return c
	}
	return cmd
}

// peerCache remembers the direct conversations whose users were there at the last look, so that their messages need none.
type peerCache struct {
	mu    sync.RWMutex          // guards until; taken alone
	until map[chat.ConvID]int64 // as mono.Now
}

func (d *peerCache) trusted(id chat.ConvID) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	until, ok := d.until[id]
	return ok && mono.Now() < until
}

func (d *peerCache) trust(id chat.ConvID, span time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.until == nil || len(d.until) >= directsMax {
		d.until = make(map[chat.ConvID]int64)
	}
	d.until[chat.ConvID(strings.Clone(string(id)))] = mono.Now() + int64(span)
}

// screen keeps a message to a deleted user out of the log. It returns the function that takes the result instead of done.
func (d *peerCache) screen(b Backend, a *conv.Append, done func(fsm.Result, error)) func(fsm.Result, error) {
	id := a.Conv
	if !rows.IsDirect(id) || d.trusted(id) {
		return done
	}
	peer := chat.DirectPeer(id, a.Sender)
	if peer == "" {
		return done
	}
	deleted, err := firstDeleted(b, peer)
	if deleted != "" {
		// A retry of a message from before the deletion still has to get its ack. The log gives exactly that to a message
		// that names itself as its predecessor, and refuses a new one.
		a.After = a.ClientID
		return func(r fsm.Result, err error) { done(blameDeleted(r, deleted), err) }
	}
	if err != nil || b.Level() < fsm.Level3 {
		d.trust(id, directTrustBrief)
		return done
	}
	d.trust(id, directTrust)
	return func(r fsm.Result, err error) {
		if err != nil || r.Code != chat.OK { // the conversation may not exist, and then no deletion would block it
			d.trust(id, 0)
		}
		done(r, err)
	}
}
