package verify

import (
	"bytes"
	"cmp"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// checkErasures verifies the rows of the jobs that delete one user's messages, and that each running job is listed for the leader.
func (v *verifier) checkErasures() error {
	var running []chat.UserID
	var fault error
	err := rows.Each(v.r, &v.prefix, rows.KindErasure, func(user []byte, job rows.Erasure) bool {
		if job.Scanned > job.UpTo || job.UpTo > v.at.Seq {
			fault = v.broken("a job that deletes a user's messages refers to an entry that does not exist", "user", string(user))
		}
		if job.Running() {
			running = append(running, chat.UserID(user))
		}
		return fault == nil
	})
	if err := cmp.Or(err, fault); err != nil {
		return err
	}
	for _, user := range running {
		if listed, err := rows.Get(v.r, rows.ErasureID{Conv: v.row.ID, User: user}.RunningKey(v.group), nil); !listed {
			return cmp.Or(err, v.broken("a running job that deletes a user's messages is missing from the Raft group's list", "user", user))
		}
	}
	return nil
}

// checkRunningErasures verifies that each job in the Raft group's list exists and is running.
func checkRunningErasures(r fsm.Reader, group uint32) error {
	list, err := rows.RunningErasures(r, group, rows.ErasureID{}, math.MaxInt)
	if err != nil {
		return err
	}
	for _, id := range list {
		p := rows.PrefixOf(group, id.Conv)
		if job, err := rows.ReadErasure(r, &p, id.User); err != nil || !job.Running() {
			return cmp.Or(err, invariant.Broken("a listed job that deletes a user's messages is not running", "conv", id.Conv, "user", id.User))
		}
	}
	return nil
}

// checkAuthors verifies a list of authors that claims to be complete, because an erasure would miss anyone whom it lacks.
func (v *verifier) checkAuthors() error {
	listed := map[chat.UserID]bool{}
	err := v.r.Scan(v.prefix.Key(nil, rows.KindAuthor), v.prefix.Key(nil, rows.KindAuthor+1), false, func(key, val []byte) (bool, error) {
		listed[chat.UserID(key[rows.PrefixBytes+1:])] = true
		return true, rows.Decode(key, val, nil)
	})
	backfill, backfillErr := rows.ReadAuthorBackfill(v.r, v.group)
	if err := cmp.Or(err, backfillErr); err != nil || v.row.Deleted || !listed[""] && !backfill.Done {
		return err
	}
	for user := range listed {
		if ok, err := rows.Get(v.r, rows.AuthorKey(v.group, user, v.row.ID), nil); !ok && user != "" {
			return cmp.Or(err, v.broken("the conversation is missing from the list of an author's conversations", "user", user))
		}
	}
	if reports, err := rows.StoresReports(v.r, &v.prefix); err != nil || !listed[""] || reports && !listed[rows.HasReports] {
		return cmp.Or(err, v.broken("the list of authors is incomplete"))
	}
	unlisted := map[chat.UserID]chat.Seq{}
	err = rows.ScanEntries(v.r, &v.prefix, 1, rows.End, false, func(e *rows.Stored) (bool, error) {
		if !listed[chat.UserID(e.Sender)] {
			unlisted[chat.UserID(e.Sender)] = e.Seq
		}
		return true, nil
	})
	delete(unlisted, chat.KeyLogUser(v.row.ID)) // a key log has neither messages to erase nor a read state row
	for user, seq := range unlisted {
		if mark, ok, err := rows.ReadMark(v.r, v.group, user, v.row.ID); !ok || mark.OfDeleted() {
			return cmp.Or(err, v.broken("the sender of an entry is missing from the list of authors", "seq", seq))
		}
	}
	return err
}

// checkAuthorLists verifies that each row of [fsm.AreaAuthor] belongs to a conversation.
func checkAuthorLists(r fsm.Reader, group uint32) error {
	lower, upper := fsm.AppendPrefix(nil, group, fsm.AreaAuthor), fsm.AppendPrefix(nil, group, fsm.AreaAuthor+1)
	for {
		keys, err := rows.Keys(r, lower, upper, verifyChunk)
		if err != nil || len(keys) == 0 {
			return err
		}
		for _, key := range keys {
			user, id, _ := bytes.Cut(key[len(upper):], []byte{0})
			p := rows.PrefixOf(group, id)
			owner := rows.Named(&p, rows.KindAuthor, user)
			if chat.UserID(user) == rows.PendingSegment {
				owner = p.Numbered(rows.KindConv)
			}
			_, sumErr := rows.Get(r, key, nil)
			if _, ok, err := r.Get(owner); !ok || sumErr != nil {
				return cmp.Or(err, sumErr, invariant.Broken("a conversation is listed for an author whom it does not have", "conv", string(id)))
			}
		}
		lower = append(keys[len(keys)-1], 0)
	}
}

// checkSenders verifies that the sender index omits no entry.
func (v *verifier) checkSenders() error {
	indexed, err := rows.SendersIndexed(v.r, &v.prefix)
	if err != nil || v.row.Deleted {
		return err
	}
	if indexed > v.at.Seq || indexed%rows.SegmentEntries != 0 {
		return v.broken("the sender index does not end with a complete segment", "seq", indexed)
	}
	for after := chat.Seq(0); after < indexed; after += rows.SegmentEntries {
		senders, err := rows.ScanSegment(v.r, &v.prefix, after)
		var buckets [rows.SenderBuckets]rows.Senders
		for i := 0; i < len(buckets) && err == nil; i++ {
			_, err = rows.Get(v.r, rows.SendersKey(&v.prefix, byte(i), after), &buckets[i])
		}
		if err != nil {
			return err
		}
		for _, s := range senders {
			if s.Blocks&^buckets[s.Bucket()].Blocks(s.Hash) != 0 {
				return v.broken("an entry is missing from the sender index", "after", after)
			}
		}
	}
	return nil
}
