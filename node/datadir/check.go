package datadir

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// Report is the result of an offline check of a data directory.
type Report struct {
	Node       shard.NodeID  `json:"node"`
	Cluster    string        `json:"cluster"`
	Sound      bool          `json:"sound"`           // the node and all its replicas can start
	Fault      string        `json:"fault,omitempty"` // a problem with the directory as a whole
	LogsUnread bool          `json:"logs_unread"`     // always false; kept because scripts may read it
	Groups     []GroupReport `json:"groups"`
	Files      FileReport    `json:"files"`

	Outdated bool `json:"outdated,omitempty"` // a peer has rejected the directory as an outdated copy, so its node does not start
}

// GroupReport is the result of checking one Raft group.
type GroupReport struct {
	Group         shard.GroupID `json:"group"`
	First         uint64        `json:"first"` // first index in the Raft log
	Last          uint64        `json:"last"`
	Applied       uint64        `json:"applied"`
	Term          uint64        `json:"term"`
	Conversations int           `json:"conversations"`
	Entries       int           `json:"entries"`
	Erasures      uint64        `json:"erasures"` // deleted messages that may not be purged from disk yet
	Hash          string        `json:"hash"`     // hash of the whole logical state at Applied
	Fault         string        `json:"fault"`    // description of the corruption; "" if there is none

	Diverged string `json:"diverged,omitempty"` // why the replica has stopped as different from the others
}

// Check verifies the data directory of a stopped node without changing the directory's content. It applies the same
// rules as a starting node. The files must be writable, because they are opened as the node would open them. Missing
// stores are treated as empty and are not created.
func Check(ctx context.Context, on store.Disk, path, storage, filesDir string) (r Report, err error) {
	if _, err := on.Stat(path); err != nil {
		return r, err
	}
	dir, err := store.OpenDir(on, path)
	if err != nil {
		return r, err
	}
	defer dir.Close() //nolint:errcheck // the lock is released when the process exits, even if Close fails
	id, ok := dir.Identity()
	if !ok {
		return r, chat.E("check", chat.Invalid, path+" is not the data directory of a node that has joined a cluster", nil)
	}
	r.Node, r.Cluster, r.Groups = id.Node, id.Cluster, []GroupReport{}
	scratch, err := disk.MkdirTemp(on, "chatnode-check-")
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, on.RemoveAll(scratch)) }()
	c := checker{self: id.Node, dir: dir, scratch: scratch, filesDir: cmp.Or(filesDir, dir.Join(files.DefaultDir))}
	kind, err := kindOf(dir, storage)
	if err != nil {
		return r, err
	}
	if c.Stores, err = openAt(on, c.place, Options{Kind: kind, Files: fdbudget.Share(fdbudget.Limit())}); err != nil {
		return r, err
	}
	err = c.check(ctx, &r)
	return r, errors.Join(err, c.Close())
}

// kindOf returns the name of the Raft log storage engine. If the argument `said` is set, kindOf validates and returns
// it. Otherwise it returns the engine found in the directory.
func kindOf(dir *store.Dir, said string) (string, error) {
	if said != "" {
		if !slices.Contains(LogKinds(), said) {
			return "", chat.E("check", chat.Invalid, fmt.Sprintf("unknown Raft log storage engine %q: must be one of %s", said, strings.Join(LogKinds(), ", ")), nil)
		}
		return said, nil
	}
	kept, err := logKind(dir)
	return cmp.Or(kept, LogKinds()[0]), err
}

// checker holds a data directory that is open for checking.
type checker struct {
	Stores
	self     shard.NodeID
	dir      *store.Dir
	filesDir string
	scratch  string // temporary substitute for missing subdirectories
}

// place returns the path of a subdirectory, or a path in the scratch directory if the subdirectory is missing.
func (c *checker) place(name string) string {
	path := c.dir.Join(name)
	if _, err := c.dir.Disk().Stat(path); errors.Is(err, os.ErrNotExist) {
		return filepath.Join(c.scratch, name)
	}
	return path
}

func (c *checker) check(ctx context.Context, r *Report) error {
	m, err := ReadMap(c.dir.Disk(), c.dir.Path())
	if err != nil {
		return err
	}
	_, unfinished, err := ReadPlan(c.dir.Disk(), c.dir.Path())
	if err != nil {
		return err
	}
	ledger, err := ReadLedger(c.dir, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	r.Outdated, r.Sound = ledger.Outdated != nil, ledger.Outdated == nil
	for _, g := range groupsOf(c.self, m, c.dir, c.Logs) {
		if err := ctx.Err(); err != nil {
			return err
		}
		one := GroupReport{Group: g}
		if err := c.look(&one); err != nil {
			one.Fault, r.Sound = err.Error(), false
		} else if err := c.lookFiles(ctx, g, &r.Files); err != nil {
			return err
		}
		r.Groups, r.Sound = append(r.Groups, one), r.Sound && one.Diverged == ""
	}
	r.Sound = r.Sound && len(r.Files.Damaged) == 0
	// A joining node saves the placement map before its identity, and a node that creates a cluster keeps its bootstrap
	// plan file until the meta group exists. Either the map or the plan must therefore be present.
	if m == nil && !unfinished && len(r.Groups) == 0 {
		r.Fault, r.Sound = "the data directory has an identity file but no placement map and no replicas: its data is missing", false
	}
	return nil
}

// groupsOf returns the Raft groups that appear in the directory's placement map, in its Raft log or in its watermarks
// (the terms and indexes that its replicas have acknowledged).
func groupsOf(self shard.NodeID, m *shard.Map, dir *store.Dir, logs store.Log) []shard.GroupID {
	all := slices.Concat(dir.Promised(), logs.Groups())
	if m != nil {
		for _, g := range m.Groups {
			if g.Has(self) {
				all = append(all, g.ID)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (c *checker) look(g *GroupReport) error {
	st, err := c.State.Group(g.Group)
	if err != nil {
		return err
	}
	g.Applied, g.Term = st.Applied()
	g.Erasures = st.Erasures().Waiting
	promise, _ := c.dir.Watermark(g.Group)
	if err := c.lookLog(g, st, promise); err != nil {
		return err
	}
	v, err := st.View()
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	if err := fsm.VerifyRequests(v, uint32(g.Group)); err != nil {
		return err
	}
	var hash chat.Hash
	if g.Group == shard.Meta {
		hash, err = meta.Fingerprint(v)
	} else {
		verified, bad := verify.Group(v, uint32(g.Group))
		if bad != nil {
			return bad
		}
		if _, bad := webhook.All(v, uint32(g.Group)); bad != nil {
			return bad
		}
		for _, check := range []func(fsm.Reader, uint32) error{
			user.VerifyGroups, user.VerifyUserGroups, listindex.Verify, user.VerifyFactors, user.VerifyAdmins, user.VerifyScheduled, user.VerifySignIns,
		} {
			if err := check(v, uint32(g.Group)); err != nil {
				return err
			}
		}
		g.Conversations, g.Entries = verified.Conversations, int(verified.Entries)
		hash, err = fsm.Fingerprint(v, uint32(g.Group))
	}
	if err != nil {
		return err
	}
	g.Hash = hex.EncodeToString(hash[:])
	return nil
}

func (c *checker) lookLog(g *GroupReport, st *store.GroupState, promise store.Watermark) error {
	log, err := c.Logs.Group(g.Group)
	if err != nil {
		return err
	}
	g.First, g.Last, g.Diverged = log.FirstIndex(), log.LastIndex(), raftgroup.Divergence(log)
	return raftgroup.CheckLog(log, st, promise)
}
