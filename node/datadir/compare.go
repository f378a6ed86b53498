package datadir

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// Replica is the data of one Raft group in the directory of a stopped node.
type Replica struct {
	raftgroup.OfflineState
	State *store.GroupState
	Log   store.GroupLog
}

// Replica reads the directory's replica of g. Its Index is 0 if there is none.
func (s *Stopped) Replica(g shard.GroupID) (r Replica, err error) {
	if r.State, err = s.State.Group(g); err != nil {
		return r, err
	}
	if r.Log, err = s.Logs.Group(g); err != nil {
		return r, err
	}
	promise, _ := s.Dir.Watermark(g)
	r.OfflineState, err = raftgroup.Examine(r.Log, r.State, promise)
	return r, err
}

// Fork names a conversation that has different entries under the same sequence numbers in the two replicas, or returns "".
func (r *Replica) Fork(other *Replica) (_ chat.ConvID, err error) {
	if r.State.ID() == shard.Meta {
		return "", nil
	}
	a, err := r.State.View()
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, a.Close()) }()
	b, err := other.State.View()
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, b.Close()) }()
	return verify.Fork(a, b, uint32(r.State.ID()))
}

// Outdated reports for each directory whether it is known to lack something that its node has written: either a peer has rejected it, or
// one of the other directories has seen a later state of that node.
func Outdated(dirs []*Stopped) (outdated []bool, err error) {
	ledgers, outdated := make([]transport.Ledger, len(dirs)), make([]bool, len(dirs))
	for i, d := range dirs {
		if ledgers[i], err = ReadLedger(d.Dir, slog.New(slog.DiscardHandler)); err != nil {
			return nil, err
		}
	}
	for i := range ledgers {
		id, _ := dirs[i].Dir.Identity()
		outdated[i] = IsOutdated(id.Node, &ledgers[i], ledgers)
	}
	return outdated, nil
}

// IsOutdated is like [Outdated] for the ledger of one node's directory.
func IsOutdated(node shard.NodeID, own *transport.Ledger, all []transport.Ledger) bool {
	return own.Outdated != nil || slices.ContainsFunc(all, func(witness transport.Ledger) bool { return own.Behind(node, witness) })
}

// Comparison is the result of checking several data directories of one cluster.
type Comparison struct {
	Sound       bool         `json:"sound"` // every directory is sound and current, and no replicas differ
	Directories []Report     `json:"directories"`
	Outdated    []string     `json:"outdated"` // the paths of outdated copies
	Differences []Difference `json:"differences"`
}

// Difference describes two replicas of a Raft group that hold different histories.
type Difference struct {
	Group  shard.GroupID `json:"group"`
	Dirs   [2]string     `json:"dirs"`
	Reason string        `json:"reason"`
}

// Compare checks each of the directories as [Check] does, and compares their replicas with each other.
func Compare(ctx context.Context, disks store.Disks, paths []string, storage string) (c Comparison, err error) {
	c = Comparison{Outdated: []string{}, Differences: []Difference{}}
	for _, path := range paths {
		r, err := Check(ctx, disks.Of(path), path, storage, "")
		if err != nil {
			return c, fmt.Errorf("%s: %w", path, err)
		}
		if c.Directories = append(c.Directories, r); r.Cluster != c.Directories[0].Cluster {
			return c, chat.Plain("check", chat.WrongClust, paths[0]+" and "+path+" belong to different clusters: check them separately", nil)
		}
	}
	var dirs []*Stopped
	defer func() {
		for _, d := range dirs {
			err = errors.Join(err, d.Close())
		}
	}()
	for _, path := range paths {
		d, err := OpenStopped(disks.Of(path), path, len(paths))
		if errors.Is(err, store.ErrLocked) { // Check has just had the lock
			return c, chat.Plain("check", chat.Invalid, path+" is listed twice: list each directory once", nil)
		} else if err != nil {
			return c, err
		}
		dirs = append(dirs, d)
	}
	outdated, err := Outdated(dirs)
	if err != nil {
		return c, err
	}
	for i, path := range paths {
		if outdated[i] {
			c.Outdated = append(c.Outdated, path)
		}
	}
	for i := range dirs {
		for j := range i {
			if err := c.compare(ctx, dirs, paths, j, i); err != nil {
				return c, err
			}
		}
	}
	c.Sound = len(c.Outdated)+len(c.Differences) == 0 && !slices.ContainsFunc(c.Directories, func(r Report) bool { return !r.Sound })
	return c, nil
}

// compare adds the differences between the intact replicas of two directories.
func (c *Comparison) compare(ctx context.Context, dirs []*Stopped, paths []string, i, j int) error {
	for _, a := range c.Directories[i].Groups {
		at := slices.IndexFunc(c.Directories[j].Groups, func(b GroupReport) bool { return b.Group == a.Group && b.Fault == "" })
		if at < 0 || a.Fault != "" {
			continue
		}
		reason, err := c.difference(dirs[i], dirs[j], a.Group)
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		if b := c.Directories[j].Groups[at]; reason == "" && a.Applied == b.Applied && a.Hash != b.Hash {
			reason = fmt.Sprintf("their content hashes differ after log entry %d", a.Applied)
		}
		if reason != "" {
			c.Differences = append(c.Differences, Difference{a.Group, [2]string{paths[i], paths[j]}, reason})
		}
	}
	return nil
}

func (c *Comparison) difference(one, other *Stopped, g shard.GroupID) (reason string, err error) {
	a, errA := one.Replica(g)
	b, errB := other.Replica(g)
	if err := errors.Join(errA, errB); err != nil {
		return "", err
	}
	conv, err := a.Fork(&b)
	if conv != "" {
		return fmt.Sprintf("conversation %s has different entries under the same sequence numbers", conv), err
	}
	// Without a rollback, conflicting entries at the end of a log were never acknowledged.
	rolledBack := len(c.Outdated) > 0 || a.Diverged+b.Diverged != ""
	if shared, _ := a.Shared(&b.OfflineState); rolledBack && min(a.LastCommand, b.LastCommand) > shared {
		return fmt.Sprintf("their logs have different writes after entry %d", shared), err
	}
	return a.Conflict(&b.OfflineState), err
}
