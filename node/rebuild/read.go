package rebuild

import (
	"bytes"
	"context"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// rowsAtOnce limits the number of rows in the reply to a [Read].
const rowsAtOnce = 256

// Read asks for the first rows of a key range.
type Read struct {
	Group        shard.GroupID
	Old          bool // in the node's directory of the old cluster
	Lower, Upper []byte
	Reverse      bool
	Limit        int
}

func (r *Read) in(s *store.State) (found []Write, _ error) {
	state, err := s.Group(r.Group)
	if err != nil {
		return nil, err
	}
	err = withView(state, func(v *store.View) error {
		return v.Scan(r.Lower, r.Upper, r.Reverse, func(key, val []byte) (bool, error) {
			found = append(found, Write{bytes.Clone(key), bytes.Clone(val)})
			return len(found) < min(r.Limit, rowsAtOnce), nil
		})
	})
	return found, err
}

// remoteRows implements [fsm.Reader] for a Raft group on another node, which must not change meanwhile.
type remoteRows struct {
	ctx  context.Context //nolint:containedctx // the methods of fsm.Reader have no context parameter
	node caller
	of   Read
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
