package router

import (
	"cmp"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// Some commands batch items from many slots of one Raft group. If one of those slots has moved, the state machine
// rejects the whole command, and no group would accept it unchanged. The items are idempotent and unordered, so the
// router splits the command and proposes one command per slot.

// gathers reports whether an encoded command batches items from several slots.
func gathers(cmd []byte) bool {
	tag, _, _ := fsm.Split(cmd)
	return tag == fsm.TagMarks || tag == fsm.TagTouch || tag == fsm.TagDue || tag == fsm.TagBulkDue || tag == fsm.TagEmailDue
}

// split divides a command that contains items of several slots into one command per slot.
func split(cmd []byte) (map[shard.Slot][]byte, error) {
	switch tag, body, _ := fsm.Split(cmd); tag {
	case fsm.TagMarks:
		c, err := fsm.Read[conv.Marks](body)
		return bySlot(c.Items, func(i conv.MarkItem) string { return string(i.Conv) },
			func(part []conv.MarkItem) fsm.Command { return conv.Marks{Conv: part[0].Conv, Items: part} }), err
	case fsm.TagTouch:
		c, err := fsm.Read[user.Touch](body)
		return bySlot(c.Seen, func(s user.Seen) string { return string(s.User) },
			func(part []user.Seen) fsm.Command { return user.Touch{User: part[0].User, Seen: part} }), err
	case fsm.TagEmailDue:
		c, err := fsm.Read[user.EmailDue](body)
		return bySlot(c.News, func(n user.News) string { return string(n.User) },
			func(part []user.News) fsm.Command { return user.NewEmailDue(part, c.Bulk) }), err
	default:
		c, err := fsm.Read[user.Due](body)
		return bySlot(c.News, func(n user.News) string { return string(n.User) },
			func(part []user.News) fsm.Command { return user.NewDue(part, tag == fsm.TagBulkDue) }), err
	}
}

func bySlot[T any](items []T, key func(T) string, command func([]T) fsm.Command) map[shard.Slot][]byte {
	parts := make(map[shard.Slot][]T)
	for _, item := range items {
		slot := shard.SlotOf(key(item))
		parts[slot] = append(parts[slot], item)
	}
	cmds := make(map[shard.Slot][]byte, len(parts))
	for slot, part := range parts {
		cmds[slot] = fsm.Encode(nil, command(part))
	}
	return cmds
}

// proposeApart splits a command that contains items of several slots, and proposes one part for each slot. When all
// parts have completed, it calls the function `done` with the first failure, if any.
func (r *Router) proposeApart(cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	parts, err := split(cmd)
	if err != nil || len(parts) == 0 {
		done(fsm.Result{}, err)
		return
	}
	var mu sync.Mutex // guards the variables `first`, `failed` and `open`
	var first fsm.Result
	var failed error
	open := len(parts)
	for slot, part := range parts {
		r.enqueue(r.newOrder(r.toSlot(slot), part, deadline, func(res fsm.Result, err error) {
			mu.Lock()
			if first.Code == chat.OK {
				first = res
			}
			failed, open = cmp.Or(failed, err), open-1
			last := open == 0
			mu.Unlock()
			if last {
				done(first, failed)
			}
		}))
	}
}
