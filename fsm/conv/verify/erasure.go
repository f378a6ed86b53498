package verify

import (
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
	listed := map[string]bool{}
	err := v.r.Scan(v.prefix.Key(nil, rows.KindAuthor), v.prefix.Key(nil, rows.KindAuthor+1), false, func(key, val []byte) (bool, error) {
		listed[string(key[rows.PrefixBytes+1:])] = true
		return true, rows.Decode(key, val, nil)
	})
	if err != nil || !listed[""] {
		return err
	}
	return rows.ScanEntries(v.r, &v.prefix, 1, rows.End, false, func(e *rows.Stored) (bool, error) {
		if rows.NeedsNoMembership(&e.View) && !listed[string(e.Sender)] {
			return false, v.broken("the sender of an entry is missing from the list of authors", "seq", e.Seq)
		}
		return true, nil
	})
}
