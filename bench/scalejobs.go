package bench

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	recentMessages = 20 // sent to each conversation before one of them is deleted
	oldDeletions   = 16
	movedSlots     = 64
	allSlots       = 4096
)

// shortenDeadline restarts the node, which also flushes its recent messages to tables, and waits until it is idle.
func (s *scaled) shortenDeadline(ctx context.Context) error {
	if err := s.restart(ctx, "--storage-erase-within="+s.w.EraseWithin.String()); err != nil {
		return err
	}
	_, err := s.awaitStableFiles(ctx)
	return err
}

// erase deletes one message in each conversation, as the given users.
func (s *scaled) erase(ctx context.Context, convs []chat.ConvID, users []chat.UserID, seq func(i int) chat.Seq) error {
	clients, err := s.connect(ctx, users)
	defer closeAll(clients)
	if err != nil {
		return err
	}
	begin := time.Now()
	err = each(len(convs), atOnce, func(i int) error { _, err := clients[i].Erase(ctx, convs[i], seq(i)); return err })
	if err == nil && time.Since(begin) > s.w.EraseWithin/2 {
		return errors.New("the purge may have begun before the last deletion: increase --erase-within")
	}
	return err
}

// eraseOld deletes the first message of random conversations.
func (s *scaled) eraseOld(ctx context.Context) error {
	convs, owners := s.pick(oldDeletions, true)
	return s.erase(ctx, convs, owners, func(int) chat.Seq { return firstMessage })
}

// purgeRecent deletes messages that are scattered over the conversations, and have reached the tables but not the old history.
func (s *scaled) purgeRecent(ctx context.Context) error {
	convs, senders := s.pick(s.w.Requests, false)
	clients, err := s.connect(ctx, senders)
	last := make([]chat.Seq, len(convs))
	for round := 0; round < recentMessages && err == nil; round++ {
		err = each(len(convs), len(convs), func(i int) error {
			ack, err := clients[i].Send(ctx, client.Message{Conv: convs[i], Text: s.texts[(i*recentMessages+round)%len(s.texts)]})
			last[i] = ack.Seq
			return err
		})
	}
	closeAll(clients)
	if err == nil {
		err = s.shortenDeadline(ctx)
	}
	if err == nil {
		err = s.erase(ctx, convs, senders, func(i int) chat.Seq { return last[i] - chat.Seq(i%recentMessages) })
	}
	if err != nil {
		return err
	}
	bytes, seconds, err := s.awaitPurge(ctx)
	s.add("purge_recent_bytes", bytes, 1)
	s.add("purge_recent_cpu_ms", seconds*1000, 1)
	return err
}

// purgeOld deletes messages of the old history, as erasing a user does.
func (s *scaled) purgeOld(ctx context.Context) error {
	if err := s.shortenDeadline(ctx); err != nil {
		return err
	}
	if err := s.eraseOld(ctx); err != nil {
		return err
	}
	bytes, seconds, err := s.awaitPurge(ctx)
	s.add("purge_old_bytes_per_message", bytes, oldDeletions)
	s.add("rewrite_bytes_per_core_s", bytes, seconds)
	return err
}

// window returns the node's CPU seconds during the measurement window, or until done returns true.
func (s *scaled) window(ctx context.Context, done func() (bool, error)) (float64, error) {
	end := time.Now().Add(s.w.Window)
	return s.cpu(func() error {
		return poll(ctx, func() (bool, error) {
			finished, err := done()
			return finished || time.Now().After(end), err
		})
	})
}

// scrub lets the node verify its tables continuously.
func (s *scaled) scrub(ctx context.Context) error {
	if err := s.restart(ctx, "--storage-scrub-every=1s"); err != nil {
		return err
	}
	read := launch.CountReads(s.Target.PIDs())
	seconds, err := s.window(ctx, func() (bool, error) { return false, nil })
	s.add("scrub_bytes_per_core_s", float64(read()), seconds)
	return err
}

// index lets the node begin to build its search index from the whole history.
func (s *scaled) index(ctx context.Context) error {
	const metric = "chatnode_search_indexed_entries_total"
	if err := s.restart(ctx, "--search-index=true"); err != nil {
		return err
	}
	before, _, err := s.metric(ctx, metric)
	if err != nil {
		return err
	}
	var after float64
	seconds, err := s.window(ctx, func() (_ bool, err error) {
		after, _, err = s.metric(ctx, metric)
		return after >= float64(s.set.Messages), err
	})
	s.add("index_cpu_us", seconds*1e6, after-before)
	return err
}

// takeBackup takes a full backup and deletes it. It returns the CPU time of the backup process.
func (s *scaled) takeBackup(ctx context.Context, flags ...string) (time.Duration, error) {
	dir := filepath.Join(s.Target.Dir, "backup")
	used, err := s.Target.Command(ctx, append([]string{"backup", dir}, flags...)...)
	return used, errors.Join(err, os.RemoveAll(dir))
}

func (s *scaled) backup(ctx context.Context) error {
	var own time.Duration
	seconds, err := s.cpu(func() (err error) { own, err = s.takeBackup(ctx, "--rate=0"); return err })
	if err != nil {
		return err
	}
	s.add("backup_bytes_per_core_s", s.stored, seconds)
	s.add("backup_process_bytes_per_core_s", s.stored, own.Seconds())
	return nil
}

// move moves slots to another Raft group, and waits until their old copy is purged.
func (s *scaled) move(ctx context.Context) error {
	if err := s.shortenDeadline(ctx); err != nil {
		return err
	}
	seconds, err := s.cpu(func() error {
		if err := s.Target.MoveSlots(ctx, 0, movedSlots, 2); err != nil {
			return err
		}
		_, _, err := s.awaitPurge(ctx)
		return err
	})
	if err != nil {
		return err
	}
	s.add("move_bytes_per_core_s", s.stored*movedSlots/allSlots, seconds)
	return nil
}

// replace adds an empty node, which receives a snapshot of every Raft group.
func (s *scaled) replace(ctx context.Context) error {
	begin := time.Now()
	seconds, err := s.cpu(func() error {
		if err := s.Target.AddNodes(ctx, 1); err != nil {
			return err
		}
		return poll(ctx, func() (bool, error) { return s.replicasCurrent(ctx) })
	})
	if err != nil {
		return err
	}
	s.add("snapshot_bytes_per_core_s", s.stored, seconds)
	s.add("replace_seconds", time.Since(begin).Seconds(), 1)
	return nil
}

// maintenanceStart is the time from a node's start to its first scrub.
const maintenanceStart = time.Minute

// mixed measures the mixed workload without maintenance, and then while the node builds its search index, scrubs, purges old messages,
// moves slots and serves a backup. The jobs run at their default rates.
func (s *scaled) mixed(ctx context.Context) error {
	w := DefaultMixed()
	w.Users, w.Duration = s.w.Users, 2*s.w.Window
	measure := func(name string) error {
		res, err := s.measureMixed(ctx, w)
		s.add(name+"_p99_ms", res.Latency["delivery"].P99, 1)
		s.add(name+"_node_cores", res.Values["node_cores"], 1)
		return err
	}
	if err := s.restart(ctx); err != nil {
		return err
	}
	if err := measure("mixed_quiet"); err != nil {
		return err
	}
	// A purge begins after half of its deadline, so it coincides with the first scrub.
	if err := s.restart(ctx, "--search-index=true", "--storage-erase-within="+(2*maintenanceStart).String()); err != nil {
		return err
	}
	w.Warmup = maintenanceStart
	stop := s.startMaintenance(ctx)
	err := errors.Join(measure("mixed_maintenance"), stop())
	s.add("mixed_p99_growth", s.res.Values["mixed_maintenance_p99_ms"], s.res.Values["mixed_quiet_p99_ms"])
	return err
}

// startMaintenance deletes old messages, and repeats backups and slot moves from shortly before maintenanceStart until stop is called.
func (s *scaled) startMaintenance(ctx context.Context) (stop func() error) {
	running, cancel := context.WithCancel(ctx)
	var jobs errgroup.Group
	repeat := func(job func(round int) error) {
		jobs.Go(func() error {
			mono.Sleep(running, maintenanceStart-2*time.Second)
			return repeatJob(running, job)
		})
	}
	jobs.Go(func() error { return s.eraseOld(ctx) })
	repeat(func(int) error { _, err := s.takeBackup(running); return err })
	repeat(func(round int) error { return s.moveBackAndForth(ctx, round) }) // a move is never interrupted
	return func() error {
		cancel()
		return jobs.Wait()
	}
}
