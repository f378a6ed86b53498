package admin

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// BackupProgressPath is the endpoint that accepts a [tail.Progress] report and forwards it to all nodes.
const BackupProgressPath = BackupPath + "/progress"

// Limits on the continuous backups that a node tracks.
const (
	archivesMax         = 8 // if there are more backups, the one that reported least recently is dropped
	archiveNameBytesMax = 64
)

// Backups is the backup progress that has been reported to a node.
type Backups struct {
	Saved     time.Time                    `json:"saved,omitzero"` // all writes acknowledged before this time are in a backup
	Full      time.Time                    `json:"full,omitzero"`  // like Saved, but for full backups only
	Following map[string]raftgroup.Archive `json:"following,omitempty"`

	Destinations []shard.BackupDestination `json:"destinations,omitempty"` // replaced, but never modified
}

// Archives supports continuous backups: it serves Raft log segments, delays log truncation until the segments are
// backed up, and tracks backup progress. Each node stores the progress in a local file instead of replicating it
// through Raft, so that tracking also works before the cluster enables newer data formats (ADR 0064).
type Archives struct {
	copies *Copies
	dir    *store.Dir
	reads  chan struct{} // semaphore that limits the segments being served

	writing wake.Mutex // serializes writes of the file; acquire this lock before mu
	mu      sync.Mutex // guards the fields below; the map in `known` is replaced but never modified
	known   Backups
	latest  tail.Progress // the latest report of a continuous backup
	heard   time.Time     // when it arrived
}

var _ peer.Archives = (*Archives)(nil)

// OpenArchives loads the backup progress stored in the data directory dir. Call it before the node's replicas start.
func OpenArchives(dir *store.Dir, copies *Copies) *Archives {
	a := &Archives{copies: copies, dir: dir, reads: make(chan struct{}, logReadsMax)}
	text, err := dir.ReadFile(datadir.BackupsFile)
	if err == nil {
		err = json.Unmarshal(text, &a.known)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		a.known = Backups{}
		copies.Logger.Warn("cannot read the time of the last backup; it is unknown until the next backup completes", "err", err)
	}
	copies.Host.KeepLogsFor(slices.Collect(maps.Values(a.known.Following)))
	return a
}

// Backups returns the reported backup progress. The caller must not modify the map in the result.
func (a *Archives) Backups() Backups {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.known
}

func (a *Archives) heardFrom(p tail.Progress) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if p.Overdue != nil || p.Archive == a.latest.Archive { // the final report of a stopped backup has no Overdue
		a.latest, a.heard = p, time.Now()
	}
}

// Continuous returns the status of the continuous backup, or nil if none is running. It forgets a backup that has been silent for a day.
func (a *Archives) Continuous() *shard.BackupStatus {
	a.mu.Lock()
	defer a.mu.Unlock()
	overdue, silent := a.latest.Overdue, time.Since(a.heard)
	if overdue == nil || silent > 24*time.Hour {
		return nil
	}
	return &shard.BackupStatus{SilentMS: silent.Milliseconds(), OverdueMS: overdue.IncrementMS, FullOverdueMS: overdue.FullMS}
}

func decodeProgress(text []byte) (p tail.Progress, err error) {
	if err := json.Unmarshal(text, &p); err != nil || len(p.Archive) > archiveNameBytesMax || len(p.Indexes) > shard.GroupsMax || p.AgeMS < 0 || p.AgeMS > 1<<40 {
		return p, chat.E("backup", chat.Invalid, "invalid backup progress report: use chatnode backup to call this endpoint", err)
	}
	if p.Findings != nil && !p.Findings.Valid() {
		return p, chat.E("backup", chat.Invalid, "invalid findings in a backup progress report: use chatnode backup to call this endpoint", nil)
	}
	return p, nil
}

// Progressed implements [peer.Archives].
func (a *Archives) Progressed(text []byte) error {
	p, err := decodeProgress(text)
	if err != nil {
		return err
	}
	a.heardFrom(p)
	a.writing.Lock()
	defer a.writing.Unlock()
	known := a.Backups().with(p, a.copies.Clock.Now(), a.copies.Clock.Expiry())
	a.mu.Lock()
	a.known = known
	a.mu.Unlock()
	a.copies.Host.KeepLogsFor(slices.Collect(maps.Values(known.Following)))
	if text, err = json.Marshal(known); err != nil {
		return err
	}
	return a.dir.ReplaceFile(datadir.BackupsFile, text)
}

// with returns a copy of b that includes the progress report p.
func (b Backups) with(p tail.Progress, now, expiry time.Time) Backups {
	advance := func(known *time.Time) {
		// Keep the later of the stored and the reported time, because a long full backup can finish after newer incremental backups. A
		// stored time in the future came from a wrong clock, so replace that time.
		if at := now.Add(-time.Duration(p.AgeMS) * time.Millisecond); at.After(*known) || known.After(now) {
			*known = at
		}
	}
	if p.Saved {
		advance(&b.Saved)
	}
	if p.Saved && p.Full {
		advance(&b.Full)
	}
	if p.Findings != nil {
		b.Destinations = withFindings(b.Destinations, p.Findings, now)
	}
	following := map[string]raftgroup.Archive{}
	maps.Copy(following, b.Following)
	if p.Archive != "" {
		following[p.Archive] = raftgroup.Archive{Indexes: p.Indexes, Heard: now}
	}
	newest := slices.SortedFunc(maps.Keys(following), func(x, y string) int { return following[y].Heard.Compare(following[x].Heard) })
	for i, name := range newest {
		if i >= archivesMax || following[name].Gone(expiry) {
			delete(following, name)
		}
	}
	b.Following = following
	return b
}

// backupProgress forwards a backup's progress report to all reachable nodes. An unreachable node catches up with the
// next report.
func (a *admin) backupProgress(r *http.Request) (any, error) {
	var req tail.Progress
	if err := a.decode(r, &req, bodyShape{example: `the report that chatnode backup sends`}); err != nil {
		return nil, err
	}
	text, _ := json.Marshal(req) // cannot fail: req was decoded from JSON
	p, err := decodeProgress(text)
	if err != nil {
		return nil, err
	}
	m, err := a.backedUp(p.Cluster)
	if err != nil {
		return nil, err
	}
	told := []shard.NodeID{}
	for _, n := range askAll(r.Context(), m, func(ctx context.Context, id shard.NodeID) (struct{}, error) {
		if id == a.Self {
			return struct{}{}, a.Archives.Progressed(text)
		}
		return struct{}{}, a.Copies.Pool.Progressed(ctx, id, text)
	}) {
		if err = n.err; err == nil {
			told = append(told, n.node)
		}
	}
	if len(told) == 0 {
		return nil, chat.E("backup", chat.Unavailable, "no node recorded the progress of the backup: check chatnode status", err)
	}
	return map[string]any{"told": told}, nil
}
