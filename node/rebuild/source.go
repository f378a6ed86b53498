package rebuild

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

// Source is what is left of a cluster.
type Source interface {
	Origin() Origin
	// Snapshot writes the state of a group as a stream of package store.
	Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error
	// Tail gives the entries of a group's log that follow its snapshot, which ends with the index after.
	Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error
	// OpenFile opens an uploaded file or its preview. The caller checks its hash. The file counts as missing
	// after fs.ErrNotExist and after an error with the code corrupt.
	OpenFile(ctx context.Context, c files.Copy) (io.ReadCloser, error)
}

// Origin describes a [Source].
type Origin struct {
	Name      string
	Cluster   string
	Level     fsm.Level // that the cluster had at least; its logs may raise it
	Groups    int
	Slots     []shard.GroupID // the group of each slot, as some map had it; nil for [shard.Spread]
	Lost      []shard.GroupID // of which nothing is left: they begin empty
	Until     time.Time       // all that was acknowledged before is there
	Bytes     uint64          // of rows and tails
	FileBytes uint64
}

func (o *Origin) slots() []shard.GroupID {
	if o.Slots == nil {
		return shard.Spread(o.Groups)
	}
	return o.Slots
}

// has reports whether something is left of a group.
func (o *Origin) has(g shard.GroupID) bool { return int(g) <= o.Groups && !slices.Contains(o.Lost, g) }

// Entry is an entry of a group's log. Indexes rise and may leave gaps; terms do not fall.
type Entry struct {
	Index, Term uint64
	Batch       []byte // nil for an entry without commands; not kept
}
