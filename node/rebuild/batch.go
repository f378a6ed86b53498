package rebuild

import (
	"context"
	"io"
	"slices"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// readsAtOnce limits the length of [Request.Reads].
const readsAtOnce = 4096

// batch implements [caller] for a computation that looks up many single rows on another node. A round trip for each would take hours between
// regions. Instead, a batch pretends that a row is missing until it has been fetched. The computation must therefore have no side effects,
// and be repeated after [batch.fetch] until it wants no more rows.
type batch struct {
	node   caller
	wanted []ReadRequest
	known  map[lookup][]Row
}

// lookup identifies a request for the first row of a range.
type lookup struct {
	group        shard.GroupID
	lower, upper string
	reverse      bool
}

func lookupOf(r *ReadRequest) lookup {
	return lookup{r.Group, string(r.Lower), string(r.Upper), r.Reverse}
}

func newBatch(node caller) *batch {
	return &batch{node: node, known: map[lookup][]Row{}}
}

// call implements [caller].
func (b *batch) call(ctx context.Context, r *Request, stream io.Writer) (Reply, error) {
	if r.Read == nil || r.Read.Limit > 1 {
		return b.node.call(ctx, r, stream)
	}
	key := lookupOf(r.Read)
	rows, known := b.known[key]
	if !known {
		b.known[key] = nil // until it is fetched
		b.wanted = append(b.wanted, ReadRequest{Group: key.group, Lower: []byte(key.lower), Upper: []byte(key.upper), Reverse: key.reverse, Limit: 1})
	}
	return Reply{Rows: rows}, nil
}

// fetch reads the rows that have been wanted since its last call.
func (b *batch) fetch(ctx context.Context) error {
	for reads := range slices.Chunk(b.wanted, readsAtOnce) {
		reply, err := b.node.call(ctx, &Request{Reads: reads}, nil)
		if err != nil {
			return err
		}
		for i, rows := range reply.Pages {
			b.known[lookupOf(&reads[i])] = rows
		}
	}
	b.wanted = nil
	return nil
}

// readEach answers [Request.Reads].
func readEach(s *store.State, reads []ReadRequest) (pages [][]Row, err error) {
	pages = make([][]Row, len(reads))
	for i := 0; i < len(reads) && err == nil; i++ {
		pages[i], err = reads[i].in(s)
	}
	return pages, err
}
