package verify

import (
	"cmp"
	"math"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/merkle"
)

// checkSparse verifies a deleted conversation that cannot be replayed, because entries have been reclaimed.
func (v *verifier) checkSparse() error {
	v.at, v.annotated, v.summarized = v.end.HeadInfo, v.head.Annotated, v.summary.Seq != 0
	root, err := merkle.RootAt(&rows.Nodes{R: v.r, Prefix: &v.prefix, Conv: v.row.ID, Size: v.at.Seq}, uint64(v.at.Seq))
	if err != nil {
		return err
	}
	if v.row.Trimmed.Seq != v.at.Seq || root != v.end.Tree.Root() || v.summarized && !slices.Equal(v.summary.Peaks, v.end.Tree.Peaks()) {
		return v.broken("the remaining entries of a deleted conversation do not match its other rows")
	}
	var job rows.Reclaim
	queued, err := rows.Get(v.r, rows.ReclaimKey(v.group, v.row.ID), &job)
	if err != nil {
		return err
	}
	return v.r.Scan(v.prefix.Key(nil, 0), v.prefix.Key(nil, 0xff), false, func(key, val []byte) (bool, error) {
		if rows.Reclaimable(key, v.at.Seq) && (!queued || string(key[rows.PrefixBytes:]) < job.Next) {
			return false, v.broken("a deleted conversation has a row that should have been reclaimed", "kind", key[rows.PrefixBytes])
		}
		_, err := fsm.VerifyChecksum(key, val)
		return true, err
	})
}

// checkReclaimQueue verifies that only deleted conversations are queued for the removal of their entries.
func checkReclaimQueue(r fsm.Reader, group uint32) error {
	list, err := rows.Reclaiming(r, group, "", math.MaxInt)
	for _, id := range list {
		row, rowErr := rows.ConvAt(r, new(rows.PrefixOf(group, id)))
		_, jobErr := rows.Get(r, rows.ReclaimKey(group, id), new(rows.Reclaim))
		if err := cmp.Or(rowErr, jobErr); err != nil || !row.Deleted {
			return cmp.Or(err, invariant.Broken("a conversation that is not deleted is queued for the removal of its entries", "conv", id))
		}
	}
	return err
}
