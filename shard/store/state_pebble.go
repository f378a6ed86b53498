package store

import (
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
)

// formatMajor is Pebble's own ratchet. Raising it makes the directory unreadable
// for older binaries, so it moves with a release that says so.
const formatMajor = pebble.FormatTableFormatV6

const (
	// bytesPerSync is after how many bytes of a table the disk is told to begin
	// with them: the log's fsyncs must not queue behind many megabytes.
	bytesPerSync = 1 << 20
	// l0Compact is when tables over each other may be merged. Pebble counts each
	// twice, so two are enough; mergeLayers is what load may gather.
	l0Compact = 4
	// lBaseMax is the size of the level that tables over each other are merged with.
	lBaseMax = 256 << 20
	// baseTableBytes is the size of tables in that level. It doubles with each lower level, and a purge rewrites one table of each.
	baseTableBytes = 2 << 20
	// lastLevel is the lowest level of the LSM tree.
	lastLevel = len(pebble.Options{}.Levels) - 1
	// blockBytes is how much is packed, and read, at once.
	blockBytes = 32 << 10
	savingMin  = 2 // percent
	// loadBytes is what makes a flush a sign of load; others come once in a while.
	loadBytes = 8 << 20
)

// How rows are packed: lightly when they are flushed and while there is load, which it
// would cost a fifth of the processors, and tightly when they are merged after that, as
// history stays for ever. Messages are short of what repeats, so each saving counts that
// is larger than the cost of unpacking.
var (
	lightly = packing(sstable.FastestCompression)
	tightly = packing(sstable.BalancedCompression)
	// forGood is for merges into the last level, where old history rests: a fifteenth less room, in four times the time.
	forGood = packing(zstdAt(7))
)

func zstdAt(level uint8) *sstable.CompressionProfile {
	own := *sstable.BalancedCompression
	own.DataBlocks.Level, own.ValueBlocks.Level = level, level
	return &own
}

// packing is a profile of Pebble's that leaves a block as it is only where little is saved.
func packing(p *sstable.CompressionProfile) *sstable.CompressionProfile {
	own := *p
	own.MinReductionPercent, own.AdaptiveReductionCutoffPercent = savingMin, savingMin
	return &own
}

// pebbleOptions are made for a database that only ingests: its log is off and its
// memtable stays empty.
func (s *State) pebbleOptions() *pebble.Options {
	opts := &pebble.Options{
		FormatMajorVersion:    formatMajor,
		DisableWAL:            true,
		MemTableSize:          1 << 20,
		L0CompactionThreshold: l0Compact,
		L0StopWritesThreshold: 2 * l0Stop,
		LBaseMaxBytes:         s.levelBytes,
		BytesPerSync:          bytesPerSync,
	}
	opts.TargetFileSizes[1] = s.baseTableBytes
	s.engine.Configure(opts)
	s.engine.enableOverrides(opts)
	s.urgency.countLayers = s.layers
	opts.FS = pacedFS{opts.FS, s.cpu, &s.urgency, ratelimit.NewBytes(int64(s.engine.merging.slots) * compactionBytesPerSec)}
	opts.EventListener.CompactionEnd = func(i pebble.CompactionInfo) {
		s.engine.mergeEnds(i)
		s.compacted.Notify()
	}
	for i := range opts.Levels {
		l := &opts.Levels[i]
		l.BlockSize = min(s.blockBytes, int(s.baseTableBytes/4))
		l.IndexBlockSize = 64 << 10
		l.FilterPolicy = bloom.FilterPolicy(10)
		l.FilterType = pebble.TableFilter
	}
	opts.Experimental.SpanPolicyFunc = s.spanPolicy
	if s.numbers.of != nil {
		opts.BlockPropertyCollectors = []func() pebble.BlockPropertyCollector{s.numbers.collector}
	}
	for i := range opts.Levels {
		opts.Levels[i].Compression = s.packing
	}
	opts.Levels[0].Compression = func() *sstable.CompressionProfile { return lightly }
	opts.Levels[lastLevel].Compression = s.lastPacking
	return opts
}

// packing is asked for each table of a merge.
func (s *State) packing() *sstable.CompressionProfile {
	if s.baseTableBytes < baseTableBytes { // setting up zstd for each small table would take most of the time
		return lightly
	}
	if at := s.loaded.Load(); at != 0 && mono.Since(at) < mergeAfter {
		return lightly
	}
	return tightly
}

// lastPacking is packing for the last level.
func (s *State) lastPacking() *sstable.CompressionProfile {
	if p := s.packing(); p != tightly {
		return p
	}
	return forGood
}

// mergeIn is how long merging waits after the flush of l.
func (s *State) mergeIn(l *layer) time.Duration {
	levels := s.db.Metrics().Levels
	top, below := levels[0].TablesSize, int64(0)
	if l != nil {
		top += l.buf.Bytes()
	}
	for _, level := range levels[1:] {
		if level.Score >= 1 { // it is to be merged as well, and that pays
			below = 0
			break
		}
		if below == 0 {
			below = min(level.TablesSize, s.levelBytes)
		}
	}
	return putOff(int(levels[0].Sublevels)+1, top, below)
}

// layers is how many tables lie over each other where that is most.
func (s *State) layers() int { return int(s.db.Metrics().Levels[0].Sublevels) }
