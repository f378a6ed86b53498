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

// Source provides the remaining data of an old cluster: a backup, or surviving data directories.
type Source interface {
	Origin() Origin
	// Snapshot writes the state of a Raft group in the snapshot format of package store.
	Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error
	// Tail calls the function `apply` for each log entry of Raft group g that follows the group's snapshot. The argument `after` is the
	// last log index in the snapshot.
	Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error
	// OpenFile opens an attachment or its preview. The caller verifies the hash. The file is treated as missing if the
	// error is fs.ErrNotExist or has the code corrupt.
	OpenFile(ctx context.Context, c files.Copy) (io.ReadCloser, error)
}

// Origin describes a [Source].
type Origin struct {
	Name      string
	Cluster   string
	Level     fsm.Level // minimum feature level; replaying the logs may raise it
	Groups    int
	Lost      []shard.GroupID // Raft groups with no remaining data, which start empty
	Until     time.Time       // all writes acknowledged before this time are included
	Bytes     uint64          // size of the rows and log entries
	DiskBytes []uint64        // the space that each group needs, starting with group 1; nil means an equal share of Bytes
	FileBytes uint64

	Damaged []shard.GroupID `json:",omitempty"` // Raft groups whose backup is known to have damaged objects

	// Superseded has the Raft groups that come from the backup although an older replica has survived, with the time of its last entry.
	Superseded map[shard.GroupID]time.Time `json:",omitempty"`

	// These fields come from a recent placement map.
	Slots       []shard.GroupID // the Raft group of each slot; nil means [shard.Spread]
	Balance     shard.Balance
	MovesPaused bool

	PreferredZone string `json:",omitempty"` // likewise

	Files []FileSizes `json:",omitempty"` // of each group, or one total for all groups; nil means that FileBytes are all small
}

// FileSizes are the sizes of attachments.
type FileSizes struct {
	Small uint64 // these stay on the nodes in any case
	Large uint64 // these need no disk space if a bucket has or takes them
}

// fileSizes returns the attachments of each Raft group in a cluster with the given number of groups.
func (o *Origin) fileSizes(groups int) []FileSizes {
	if len(o.Files) == groups {
		return o.Files
	}
	var total FileSizes
	if o.Files == nil {
		total.Small = o.FileBytes
	}
	for _, size := range o.Files {
		total.Small, total.Large = total.Small+size.Small, total.Large+size.Large
	}
	return slices.Repeat([]FileSizes{{total.Small / uint64(groups), total.Large / uint64(groups)}}, groups)
}

func (o *Origin) follow(m *shard.Map) {
	o.Slots, o.Balance, o.MovesPaused = m.SlotTable(), m.Balance, m.MovesPaused
	o.PreferredZone = m.PreferredZone
}

// sizes returns the space that each Raft group needs in a cluster with the given number of groups.
func (o *Origin) sizes(groups int) []uint64 {
	if len(o.DiskBytes) == groups {
		return o.DiskBytes
	}
	total := o.Bytes
	if o.DiskBytes != nil {
		total = 0
		for _, n := range o.DiskBytes {
			total += n
		}
	}
	return slices.Repeat([]uint64{total / uint64(groups)}, groups)
}

func (o *Origin) slots() []shard.GroupID {
	if o.Slots == nil {
		return shard.Spread(o.Groups)
	}
	return o.Slots
}

// has reports whether the source has any data for Raft group g.
func (o *Origin) has(g shard.GroupID) bool { return int(g) <= o.Groups && !slices.Contains(o.Lost, g) }

// Entry is a Raft log entry. Indexes increase and may have gaps. Terms never decrease.
type Entry struct {
	Index, Term uint64
	Batch       []byte // nil for an entry without commands; must not be retained
}
