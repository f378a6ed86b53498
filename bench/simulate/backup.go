package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// startBackup runs a continuous backup, and restarts it now and then. finish stops it, and completes the repository.
//
// The destination is on the real disk, so its modification times are decades behind the virtual clock. That is a fault of every seed, and
// must stay one: pruning must never compare the two clocks.
func (r *run) startBackup(ctx context.Context) (finish func() error, err error) {
	if r.plan.fullBackupEvery == 0 {
		return func() error { return nil }, nil
	}
	note := func(text string) { r.cluster.Note("BACKUP", "%s", text) }
	onFull := func(f *backup.Full) { note("took " + f.Name) }
	if r.backups, err = backup.Open(r.plan.backupDir, backup.Options{FullEvery: r.plan.fullBackupEvery, VerifyEvery: time.Hour, Note: note}); err != nil {
		return nil, err
	}
	source, rnd := &sim.BackupSource{Cluster: r.cluster}, rand.New(rand.NewPCG(r.plan.seed, 9))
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
	_, err = r.backups.Take(ctx, &sim.BackupSource{Cluster: r.cluster, BeforeCopy: func(g shard.GroupID) {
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
	onNodes := r.plan.restoreOnNodes(len(times))
	for i, at := range times {
		if err := r.checkRestore(ctx, at, rnd.IntN(4), i == onNodes); err != nil {
			return fmt.Errorf("restore at %s: %w", backup.FormatTime(at), err)
		}
	}
	return nil
}

func (r *run) checkRestore(ctx context.Context, at time.Time, groups int, onNodes bool) error {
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
	verify := func(ctx context.Context, m *sim.Machine) error {
		if err := r.load.CheckCopy(ctx, m.Client(), heads, at); err != nil || !at.IsZero() {
			return err
		}
		return r.load.CheckSleepers(ctx, "http://"+m.Client())
	}
	if onNodes {
		return r.restoreOnNodes(ctx, rebuild.Spec{Dest: r.plan.backupDir, At: at, Groups: groups}, verify)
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
	return verify(ctx, m)
}

// rebuildOptions describes a new cluster on one machine. With 0 groups, it keeps their number.
func (r *run) rebuildOptions(m *sim.Machine, groups int) rebuild.Options {
	on := m.Disk().Store()
	on.Sizes = r.plan.sizes
	return rebuild.Options{Disk: on, DataDir: sim.DataDir, Node: "recovered", Log: r.plan.logStore, Logger: slog.New(slog.DiscardHandler), Groups: groups}
}
