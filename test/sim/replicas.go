package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// Replica is the content of a Raft group on one disk.
type Replica struct {
	Index, Term uint64 // of the last applied entry
	Rows        map[string]string
}

// Equal reports whether two replicas have the same position and rows.
func (r Replica) Equal(other Replica) bool {
	return r.Index == other.Index && r.Term == other.Term && maps.Equal(r.Rows, other.Rows)
}

// ReadReplicas returns the Raft groups that have a log in a copy of a disk's data directory, which need not belong to a cluster yet.
func ReadReplicas(disk *simdisk.Disk) (_ map[shard.GroupID]Replica, err error) {
	disk = disk.Clone()
	dir, err := store.OpenDir(disk.Store(), DataDir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	kinds := datadir.LogKinds()
	kind := kinds[max(0, slices.IndexFunc(kinds, func(kind string) bool { return datadir.CheckLogKind(dir, kind) == nil }))]
	stores, err := datadir.OpenStores(dir, datadir.Options{Kind: kind, Files: fdbudget.Share(fdbudget.Limit())})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, stores.Close()) }()
	all := map[shard.GroupID]Replica{}
	for _, g := range stores.Logs.Groups() {
		if all[g], err = readReplica(stores.State, g); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func readReplica(s *store.State, g shard.GroupID) (Replica, error) {
	r := Replica{Rows: map[string]string{}}
	state, err := s.Group(g)
	if err != nil {
		return r, err
	}
	view, err := state.View()
	if err != nil {
		return r, err
	}
	view.ShowHidden()
	r.Index, r.Term = state.Applied()
	err = view.Scan(fsm.AppendPrefix(nil, uint32(g), fsm.AreaGroup), fsm.AppendPrefix(nil, uint32(g), fsm.AreaEnd), false, func(key, val []byte) (bool, error) {
		r.Rows[string(key)] = string(val)
		return true, nil
	})
	return r, errors.Join(err, view.Close())
}

// committedGroups cuts the power of the disks as they were at the commit, and requires that they have all planned replicas, with equal rows.
func (r *restoring) committedGroups() (map[shard.GroupID]Replica, error) {
	var record datadir.Restoring
	var plan rebuild.Plan
	text, err := fs.ReadFile(r.committed[slices.Index(r.Nodes, r.founder)], path.Join(DataDir, restoringFile))
	if err == nil {
		err = json.Unmarshal(text, &record)
	}
	if err = errors.Join(err, json.Unmarshal(record.Plan, &plan)); err != nil {
		return nil, fmt.Errorf("read the plan of the restore: %w", err)
	}
	held := map[shard.NodeID]map[shard.GroupID]Replica{}
	for i, m := range r.Nodes {
		r.committed[i].LosePower(r.rnd, 0)
		if held[shard.NodeID(m.ID())], err = ReadReplicas(r.committed[i]); err != nil {
			return nil, fmt.Errorf("open the disk that %s had at the commit: %w", m.ID(), err)
		}
	}
	groups := map[shard.GroupID]Replica{}
	for i, replicas := range plan.Replicas {
		g, first := shard.GroupID(i+1), plan.Nodes[replicas[0].Node].ID
		groups[g] = held[first][g]
		for _, planned := range replicas {
			id := plan.Nodes[planned.Node].ID
			if got, want := held[id][g], groups[g]; got.Index == 0 {
				return nil, fmt.Errorf("at the commit, %s had no durable replica of group %d", id, g)
			} else if !got.Equal(want) {
				return nil, fmt.Errorf("at the commit, group %d differed: %s had %d rows after entry %d, and %s had %d after entry %d",
					g, first, len(want.Rows), want.Index, id, len(got.Rows), got.Index)
			}
		}
	}
	return groups, nil
}
