package rebuild

import (
	"bytes"
	"context"
	"errors"

	"github.com/chatnode/chatnode/shard/store"
)

// Row is a key of a Raft group with its value. In a patch, a nil value deletes the row.
type Row struct{ Key, Value []byte }

// patch writes rows without advancing the group's log index.
func patch(state *store.GroupState, rows []Row) (err error) {
	batch := state.Begin()
	defer batch.Close()
	for _, row := range rows {
		if row.Value == nil {
			err = batch.Delete(row.Key)
		} else {
			err = batch.Set(row.Key, row.Value)
		}
		if err != nil {
			return err
		}
	}
	return batch.Commit(state.Applied())
}

func withView(state *store.GroupState, use func(*store.View) error) error {
	v, err := state.View()
	if err != nil {
		return err
	}
	err = use(v)
	return errors.Join(err, v.Close())
}

// rowsAtOnce limits the number of rows in the reply to a [ReadRequest].
const rowsAtOnce = 256

func (r *ReadRequest) in(s *store.State) (found []Row, _ error) {
	state, err := s.Group(r.Group)
	if err != nil {
		return nil, err
	}
	err = withView(state, func(v *store.View) error {
		return v.Scan(r.Lower, r.Upper, r.Reverse, func(key, val []byte) (bool, error) {
			found = append(found, Row{bytes.Clone(key), bytes.Clone(val)})
			return len(found) < min(r.Limit, rowsAtOnce), nil
		})
	})
	return found, err
}

// remoteRows implements [fsm.Reader] for a Raft group on another node, which must not change meanwhile.
type remoteRows struct {
	ctx  context.Context //nolint:containedctx // the methods of fsm.Reader have no context parameter
	node caller
	of   ReadRequest
}

// Get implements [fsm.Reader].
func (r remoteRows) Get(key []byte) (val []byte, ok bool, err error) {
	err = r.Scan(key, after(key), false, func(_, v []byte) (bool, error) {
		val, ok = v, true
		return false, nil
	})
	return val, ok, err
}

// Scan implements [fsm.Reader]. It begins with a small page, because most callers stop after one row.
func (r remoteRows) Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (bool, error)) error {
	page := r.of
	page.Lower, page.Upper, page.Reverse = lower, upper, reverse
	for page.Limit = 1; ; page.Limit = min(16*page.Limit, rowsAtOnce) {
		reply, err := r.node.call(r.ctx, &Request{Read: &page}, nil)
		if err != nil {
			return err
		}
		for _, row := range reply.Rows {
			if more, err := fn(row.Key, row.Value); err != nil || !more {
				return err
			}
		}
		if len(reply.Rows) < page.Limit {
			return nil
		}
		last := reply.Rows[len(reply.Rows)-1].Key
		if reverse {
			page.Upper = last
		} else {
			page.Lower = after(last)
		}
	}
}

// after returns the smallest key that is greater than the given one.
func after(key []byte) []byte { return append(bytes.Clone(key), 0) }
