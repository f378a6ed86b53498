package liveview

import (
	"context"
	"slices"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard/router"
)

// missedChangesMax is the number of older messages that may have changed during an absence. Each costs a read, so more cause a reset.
const missedChangesMax = 50

// resume adds to e what has changed since a cursor. It returns false if a reset is needed instead.
func (t *timeline) resume(ctx context.Context, cursor string, head chat.Seq, e *Event) (bool, error) {
	first, after, ok := t.parseCursor(cursor)
	if !ok || after > head {
		return false, nil
	}
	missed, err := router.Ask(ctx, t.s.deps.Backend, reads.Query{Conv: t.Conv, User: t.reader(), Mode: reads.After, Seq: after})
	if err != nil {
		return false, err
	}
	if err := t.setAccess(&missed); err != nil {
		return false, err
	}
	changed, resumable := t.changedBy(&missed, after)
	if !resumable {
		return false, nil
	}
	posts, complete, err := t.readMissed(ctx, after, changed, len(missed.Entries) > 0)
	if err != nil || !complete {
		return false, err
	}
	known, err := t.latestUsers(ctx)
	if err != nil {
		return false, err
	}
	users := addPosts(e, posts, t.room.retentionMS)
	t.names.add(ctx, e, append(users, known...), nameAgeInRequest)
	for i := range missed.Entries {
		e.Drop = appendDeparted(e.Drop, &missed.Entries[i])
	}
	t.first = first
	return true, t.expire(e)
}

// latestUsers returns the users on the latest page, whose names may have changed during an absence.
func (t *timeline) latestUsers(ctx context.Context) (users []chat.UserID, err error) {
	latest, err := router.Ask(ctx, t.s.deps.Backend, t.query(t.reader(), reads.Latest, 0, pagePosts))
	for i := range latest.Entries {
		users = append(users, usersOf(&latest.Entries[i])...)
	}
	return users, err
}

// parseCursor is the inverse of [timeline.cursor].
func (t *timeline) parseCursor(cursor string) (first, sent chat.Seq, ok bool) {
	number, rest, ok := t.cursors.adopt(cursor)
	position, err := strconv.ParseUint(rest, 10, 64)
	return chat.Seq(number), chat.Seq(position), ok && err == nil
}

// changedBy returns the messages that have to be read singly because of the missed entries, unless those require a reset.
func (t *timeline) changedBy(missed *reads.Page, after chat.Seq) (messages []chat.Seq, resumable bool) {
	// The page lacks some entries if the viewer was not a member for a while, or if they have expired.
	gapless := !missed.After && after+chat.Seq(len(missed.Entries)) == missed.Head
	for i := range missed.Entries {
		entry := &missed.Entries[i]
		if needsReset(entry) {
			return nil, false
		}
		for _, c := range appendChanges(nil, entry) {
			if t.hidesRecount(c) {
				return nil, false
			}
			// A later message is on the page of missed ones, but only its own read tells which thread a deletion has changed.
			if (c.message <= after || c.deletes) && t.access.Sees(c.message) {
				messages = append(messages, c.message)
			}
		}
	}
	slices.Sort(messages)
	messages = slices.Compact(messages)
	return messages, gapless && len(messages) <= missedChangesMax
}

// readMissed returns the given older messages as far as they belong to the view, and with `grown` the posts after `after`.
func (t *timeline) readMissed(ctx context.Context, after chat.Seq, changed []chat.Seq, grown bool) (posts []post, complete bool, err error) {
	for i := 0; i < len(changed); i++ {
		snap, err := t.s.readSnapshot(ctx, t.room.roomKey, t.reader(), changed[i])
		if err != nil {
			return nil, false, err
		}
		if t.shows(snap) {
			posts = append(posts, *snap.post)
		}
		if root := snap.recounted(); t.access.Sees(root) && !slices.Contains(changed, root) {
			changed = append(changed, root)
		}
	}
	if !grown {
		return posts, true, nil
	}
	p, err := t.s.readPage(ctx, t.query(t.reader(), reads.After, after, chat.PageEntriesMax))
	if err != nil {
		return nil, false, err
	}
	return append(posts, p.posts...), !p.After, nil
}
