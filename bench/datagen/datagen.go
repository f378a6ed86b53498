// Package datagen generates a data set (see package dataset) by applying commands directly to the state machines, without Raft or a network.
//
// Each Raft group is built in a temporary store, one conversation after another, so that nothing is read back from disk. It is then
// installed like the snapshot of a backup, which leaves all rows in the last level of the LSM tree. Aging then adds messages in the order of time,
// with the flushes, purges and compactions of a running node.
package datagen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"

	"github.com/chatnode/chatnode/bench/dataset"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// bufferBytes is large enough for a Raft group of the default data set, which is then flushed once and never compacted.
const bufferBytes = 1 << 30

// Generate writes a data set to dir, which must be empty or not exist. Messages take their texts from the list in rotation. The function
// `progress` is called with a description of each step.
func Generate(ctx context.Context, dir string, set dataset.Set, texts []string, progress func(step string)) error {
	if err := set.Validate(); err != nil {
		return err
	}
	if set.Level < int(fsm.LevelServed) || set.Level > int(fsm.LevelMax) {
		return fmt.Errorf("level: %d must be between %d and %d", set.Level, fsm.LevelServed, fsm.LevelMax)
	}
	src := &source{Set: set, texts: texts, scratch: filepath.Join(dir, "generating"), progress: progress, lengths: lengths(set)}
	built, err := rebuild.Build(ctx, src, rebuild.Options{DataDir: dir, Node: dataset.Node, Serial: true, Logger: slog.New(slog.DiscardHandler)})
	if err == nil && set.Aged > 0 {
		err = src.age(ctx, dir)
	}
	if err != nil {
		return err
	}
	set.Cluster = built.Cluster
	return set.Write(dir)
}

// lengths returns the number of messages in each conversation before aging. The distribution is log-normal, and every conversation has a message.
func lengths(set dataset.Set) []int {
	rnd := rand.New(rand.NewPCG(set.Seed, math.MaxUint64))
	sums := make([]float64, set.Conversations+1)
	for i := range set.Conversations {
		sums[i+1] = sums[i] + math.Exp(1.6*rnd.NormFloat64())
	}
	before := func(i int) int {
		return i + int(sums[i]/sums[set.Conversations]*float64(set.Messages-set.Aged-set.Conversations))
	}
	all := make([]int, set.Conversations)
	for i := range all {
		all[i] = before(i+1) - before(i)
	}
	return all
}

// source is a [rebuild.Source] that generates each snapshot on demand.
type source struct {
	dataset.Set
	texts    []string
	lengths  []int
	scratch  string
	progress func(step string)
}

// Origin implements [rebuild.Source].
func (s *source) Origin() rebuild.Origin {
	return rebuild.Origin{Name: "dataset", Level: fsm.Level(s.Level), Groups: s.Groups, Bytes: uint64(s.Messages) * uint64(s.Characters+50)}
}

// Snapshot implements [rebuild.Source].
func (s *source) Snapshot(ctx context.Context, id shard.GroupID, to io.Writer) error {
	s.progress(fmt.Sprintf("generating Raft group %d of %d", id, s.Groups))
	// Closing the store between the two steps flushes it at full speed. The flush of a snapshot is throttled.
	err := s.withGroup(id, func(g *store.GroupState) error { return newWriter(s, g).fill(ctx) })
	if err == nil {
		err = s.withGroup(id, func(g *store.GroupState) error {
			snapshot, err := g.Snapshot()
			if err != nil {
				return err
			}
			_, err = io.Copy(to, snapshot)
			return errors.Join(err, snapshot.Close())
		})
	}
	return errors.Join(err, os.RemoveAll(s.scratch))
}

func (s *source) withGroup(id shard.GroupID, use func(*store.GroupState) error) error {
	state, err := store.OpenState(s.scratch, store.StateOptions{BufferBytes: bufferBytes, Number: rows.EntryNumber})
	if err != nil {
		return err
	}
	g, err := state.Group(id)
	if err == nil {
		err = use(g)
	}
	return errors.Join(err, state.Close())
}

// Tail implements [rebuild.Source]. No log entries follow the snapshots.
func (*source) Tail(context.Context, shard.GroupID, uint64, func(rebuild.Entry) error) error {
	return nil
}

// OpenFile implements [rebuild.Source]. A data set has no attachments.
func (*source) OpenFile(context.Context, files.Copy) (io.ReadCloser, error) {
	return nil, fs.ErrNotExist
}
