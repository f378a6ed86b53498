package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/jsonapi"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// startBackup runs a continuous backup, and restarts it now and then. finish stops it, and completes the repository.
func (r *run) startBackup(ctx context.Context) (finish func() error, err error) {
	if r.plan.fullBackupEvery == 0 {
		return func() error { return nil }, nil
	}
	note := func(text string) { r.cluster.Note("BACKUP", "%s", text) }
	onFull := func(f *backup.Full) { note("took " + f.Name) }
	if r.backups, err = backup.Open(r.plan.backupDir, backup.Options{FullEvery: r.plan.fullBackupEvery, Note: note}); err != nil {
		return nil, err
	}
	source, rnd := &backupSource{cluster: r.cluster}, rand.New(rand.NewPCG(r.plan.seed, 9))
	following, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for mono.Sleep(following, pick(rnd, time.Second, time.Second, 8*time.Second)) {
			once, cancel := context.WithTimeout(following, pick(rnd, 10*time.Second, time.Minute))
			err := r.backups.Follow(once, source, backup.Schedule{Every: 3 * time.Second, Keep: time.Minute, OnFull: onFull, OnStart: func() {}})
			cancel()
			note(fmt.Sprint("stopped: ", err))
		}
	})
	return func() error {
		stop()
		running.Wait()
		_, err := r.backups.Increment(ctx, source, onFull)
		return err
	}, nil
}

// backUpDuringMoves takes one full backup, during which each conversation moves to the first Raft group just before its own group is copied.
func (r *run) backUpDuringMoves(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()
	m, err := r.placement()
	if err != nil || len(m.ConvGroups()) < 2 {
		return err
	}
	if r.backups, err = backup.Open(r.plan.backupDir, backup.Options{Note: func(text string) { r.cluster.Note("BACKUP", "%s", text) }}); err != nil {
		return err
	}
	r.cluster.Note("PHASE", "move slots during a full backup")
	moved := make([]atomic.Bool, r.plan.workload().Conversations)
	_, err = r.backups.Take(ctx, &backupSource{cluster: r.cluster, beforeCopy: func(g shard.GroupID) {
		for i := range moved {
			if room := workload.Room(i); g > 1 && m.GroupOfKey(room) == g && !moved[i].Swap(true) {
				r.require(ruleFault, errors.Join(r.requestMove(ctx, room, 1), r.cluster.SettleSlots(ctx)))
			}
		}
	}})
	return err
}

// checkBackups restores the latest state, a random time, and times at and just before messages that were deleted later. The cluster must be stopped.
func (r *run) checkBackups(ctx context.Context) error {
	verified, errVerify := r.backups.Verify(ctx)
	catalog, errList := r.backups.List(ctx)
	if err := errors.Join(errVerify, errList); err != nil || len(verified.Faults) > 0 || len(catalog.Fulls) == 0 {
		return errors.Join(fmt.Errorf("verify: %+v", verified), err)
	}
	times, rnd := []time.Time{{}}, rand.New(rand.NewPCG(r.plan.seed, 10))
	for _, full := range catalog.Fulls {
		if full.Complete() && len(times) == 1 && r.plan.fullBackupEvery > 0 && !r.plan.needs(rightClocks) { // a point in time follows the leaders' clocks
			span := float64(max(0, verified.Until.Sub(full.Time())))
			times = append(times, full.Time().Add(time.Duration(span*rnd.Float64()/2)))
			if sent := slices.DeleteFunc(r.load.DeletedTimes(), full.Time().Add(time.Millisecond).After); len(sent) > 0 {
				times = append(times, pick(rnd, sent...), pick(rnd, sent...).Add(-time.Millisecond))
			}
		}
	}
	for _, at := range times {
		if err := r.checkRestore(ctx, at, rnd.IntN(4)); err != nil {
			return fmt.Errorf("restore at %s: %w", backup.FormatTime(at), err)
		}
	}
	return nil
}

func (r *run) checkRestore(ctx context.Context, at time.Time, groups int) error {
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()
	point, err := r.backups.Point(ctx, at)
	if err != nil {
		return err
	}
	r.cluster.Note("BACKUP", "restore %s and %d increments until %v, with gaps in %v", point.Base.Name, point.Increments, point.Until, point.OpenGaps)
	var later *backup.Deletions
	heads := r.headsAt(time.Now())
	if !at.IsZero() {
		heads = r.headsAt(point.Until)
		if later, err = point.LaterDeletions(ctx); err != nil {
			return err
		}
	}
	m := r.cluster.AddMachine()
	m.Install("recovered", simdisk.New())
	defer m.Kill()
	if _, err := rebuild.Restore(ctx, point, later, r.rebuildOptions(m, groups)); err != nil {
		return err
	}
	if err := m.Start().AwaitReady(ctx); err != nil {
		return err
	}
	if err := r.load.CheckCopy(ctx, m.Client(), heads, at); err != nil || !at.IsZero() {
		return err
	}
	return r.load.CheckSleepers(ctx, "http://"+m.Client())
}

// rebuildOptions describes a new cluster on one machine. With 0 groups, it keeps their number.
func (r *run) rebuildOptions(m *sim.Machine, groups int) rebuild.Options {
	on := m.Disk().Store()
	on.Sizes = r.plan.sizes
	return rebuild.Options{Disk: on, DataDir: sim.DataDir, Node: "recovered", Log: r.plan.logStore, Logger: slog.New(slog.DiscardHandler), Groups: groups}
}

// backupSource implements [backup.Source] over the admin API. After an error, it turns to the next node.
type backupSource struct {
	cluster    *sim.Cluster
	failures   atomic.Int64
	beforeCopy func(shard.GroupID) // may be nil
}

func (s *backupSource) call(ctx context.Context, method, path string, in any, to io.Writer) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	failures := s.failures.Load()
	defer func() {
		if err != nil {
			s.failures.CompareAndSwap(failures, failures+1)
		}
	}()
	req, err := jsonapi.NewRequest(ctx, method, "http://"+s.cluster.Nodes[int(failures)%len(s.cluster.Nodes)].Client()+path, s.cluster.Token, in)
	if err != nil {
		return err
	}
	resp, err := s.cluster.HTTP.Do(req)
	if err != nil {
		return chat.Plain("backup", chat.Unavailable, err.Error(), nil)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if resp.StatusCode/100 != 2 {
		if problem, ok := jsonapi.Problem(body); ok {
			return problem
		}
		return chat.Plain("backup", chat.Unavailable, resp.Status, nil)
	}
	if _, failed := to.Write(body); failed != nil || err == nil {
		return failed
	}
	return chat.Plain("backup", chat.Unavailable, err.Error(), nil)
}

func (s *backupSource) Map(ctx context.Context) (*shard.Map, error) {
	var body bytes.Buffer
	if err := s.call(ctx, http.MethodGet, admin.BackupPath, nil, &body); err != nil {
		return nil, err
	}
	var view admin.BackupView
	if err := json.Unmarshal(body.Bytes(), &view); err != nil {
		return nil, err
	}
	return shard.Decode(view.Map)
}

func (s *backupSource) Copy(ctx context.Context, g shard.GroupID, to io.Writer) error {
	if s.beforeCopy != nil {
		s.beforeCopy(g)
	}
	return s.call(ctx, http.MethodGet, fmt.Sprintf("%s/%d?cluster=%s", admin.BackupPath, g, s.cluster.ID()), nil, to)
}

func (s *backupSource) CopyTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer) error {
	if s.beforeCopy != nil {
		s.beforeCopy(g)
	}
	return s.call(ctx, http.MethodPost, fmt.Sprintf("%s/%d?cluster=%s", admin.BackupPath, g, s.cluster.ID()), ask, to)
}

func (s *backupSource) CopyFile(ctx context.Context, f rows.File, preview bool, to io.Writer) error {
	return s.call(ctx, http.MethodGet, admin.BackupFilePath+"?"+admin.BackupFileQuery(f, preview).Encode(), nil, to)
}

func (s *backupSource) Log(ctx context.Context, ask tail.Ask, to io.Writer) error {
	return s.call(ctx, http.MethodGet, admin.BackupLogURL(s.cluster.ID(), ask), nil, to)
}

func (s *backupSource) Position(context.Context) (uint64, error) { return 0, nil }

func (s *backupSource) Report(ctx context.Context, p tail.Progress) error {
	return s.call(ctx, http.MethodPost, admin.BackupProgressPath, p, io.Discard)
}
