package backup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

const (
	reportInterval   = 30 * time.Second // maximum interval between progress reports, even during a long snapshot
	lastRoundLimit   = 20 * time.Second
	lastReportLimit  = 5 * time.Second
	fullRetryMax     = 10 * time.Minute
	reminderInterval = time.Minute // interval between reminders to the operator about an ongoing failure
)

var errNotReported = errors.New("cannot report backup progress to the nodes")

// Schedule configures a continuous backup.
type Schedule struct {
	Every   time.Duration // interval between incremental backups
	Keep    time.Duration // retention period, applied after each full backup; 0 disables pruning
	OnFull  func(*Full)   // called after each full backup
	OnStart func()        // called when incremental backups begin
}

// follower adds incremental backups to a repository. Each incremental backup is taken in one round, and only one goroutine runs the rounds.
type follower struct {
	*Repository
	src     Source
	config  repoConfig
	archive string // identifies the repository to the nodes
	key     *Key
	salt    salt

	continuous bool // false if the command exits after one incremental backup

	written time.Time // timestamp in the name of the latest incremental backup
	pending []upload
	held    map[shard.GroupID]held
	retaken int          // number of snapshots that were held back and then had to be discarded
	groups  atomic.Int64 // number of Raft groups that the cluster is known to have

	mu    sync.Mutex // guards the fields below; a round may read `at` and `level` without it
	at    []section  // backed-up log position of each Raft group
	level uint32
	full  *Full     // the latest full backup, without its parts; nil until there is one
	due   time.Time // when the next incremental backup should be complete; zero unless a continuous backup is running
}

// Increment backs up all writes acknowledged since the last backup. It returns the time up to which the repository is now
// complete. If the repository has no full backup, Increment takes one first.
func (p *Repository) Increment(ctx context.Context, src Source, onFull func(*Full)) (until time.Time, err error) {
	err = p.following(ctx, src, onFull, func(f *follower) error {
		return p.retry(ctx, "the Raft log", func() error {
			r, err := f.catchUp(ctx)
			if err == nil {
				until = r.Started
			}
			return err
		})
	})
	return until, p.explain(opTake, err)
}

// Follow runs a continuous backup: it takes incremental and full backups until ctx is canceled, and then takes a final
// incremental backup. It retries when the cluster or the repository fails, and returns early only for an error that an operator
// must fix. It also fails if the final backup is incomplete.
func (p *Repository) Follow(ctx context.Context, src Source, s Schedule) error {
	return p.explain(opTake, p.following(ctx, src, s.OnFull, func(f *follower) error {
		var fulls sync.WaitGroup
		defer fulls.Wait()
		background, stop := context.WithCancel(ctx)
		defer stop()
		f.continuous = true
		f.expect(time.Now().Add(s.Every))
		s.OnStart()
		fulls.Go(func() { f.takeFulls(background, s) })
		if err := f.runRounds(ctx, s.Every); err != nil {
			return err
		}
		f.expect(time.Time{})
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastRoundLimit)
		defer cancel()
		return f.finish(last)
	}))
}

// finish takes the last incremental backup of a continuous backup. It fails if acknowledged writes may not have been backed up.
func (f *follower) finish(ctx context.Context) error {
	var err error // of the last attempt that the time limit did not cut short
	failed := f.retry(ctx, "the last incremental backup", func() error {
		_, attempt := f.catchUp(ctx)
		if err == nil || ctx.Err() == nil {
			err = attempt
		}
		return attempt
	})
	if failed == nil {
		return nil
	}
	f.reportStop(ctx)
	if errors.Is(err, errNotReported) {
		f.o.Note(humanize.Of(err))
		return nil
	}
	return newError(opTake, chat.Unavailable,
		"the last incremental backup is incomplete (%s): fix the cause, then run chatnode backup --incremental", humanize.Reason(err))
}

// reportStop sends the final report in place of a failed last round, so that the nodes do not consider the stopped backup overdue.
func (f *follower) reportStop(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastReportLimit)
	defer cancel()
	_ = report(ctx, f.src, f.progress()) // the error of the last round matters more
}

// following determines the last backed-up log positions and calls the function `run`. While that function executes, the nodes retain their
// Raft logs from those positions on.
func (p *Repository) following(ctx context.Context, src Source, onFull func(*Full), run func(*follower) error) error {
	if err := p.checkWithoutFiles(ctx); err != nil {
		return err
	}
	if err := p.Prunable(); err != nil { // a continuous backup must be pruned eventually
		return err
	}
	m, err := p.fetchMap(ctx, src)
	if err != nil {
		return err
	}
	host, _ := os.Hostname() // the same path on two machines is two different repositories
	f := &follower{Repository: p, src: src, archive: hexSum([]byte(host + " " + p.String()))[:16], level: m.Level, at: make([]section, len(m.Groups)-1)}
	f.held = make(map[shard.GroupID]held)
	f.saw(m)
	change, err := p.checkConfig(ctx, m)
	if err == nil && change.has.Format > 0 {
		err = p.claim(ctx, change) // a repair or a change of the layout applies even if this run takes no full backup
	}
	if err != nil {
		return err
	}
	f.config = change.want
	if f.key, f.salt, err = p.newKey(m.Cluster); err != nil {
		return err
	}
	resumed, err := f.resume(ctx)
	if err != nil {
		return err
	}
	if err := p.retry(ctx, "Raft log retention", func() error { return src.Report(ctx, f.progress()) }); err != nil {
		return err
	}
	var holding sync.WaitGroup
	defer holding.Wait()
	background, stop := context.WithCancel(ctx)
	defer stop()
	holding.Go(func() { f.keepReporting(background) })
	if !resumed {
		full, err := p.Take(ctx, src)
		if err != nil {
			return err
		}
		onFull(full)
		f.startAt(full)
	}
	return run(f)
}

// resume continues from the latest incremental backup, or from the latest full backup if that is more recent.
func (f *follower) resume(ctx context.Context) (ok bool, err error) {
	c, err := f.catalog(ctx, f.config)
	if err != nil {
		return false, err
	}
	if n := len(c.Increments); n > 0 {
		f.written = c.Increments[n-1].Time
	}
	full := c.newest()
	if full == nil {
		return false, nil
	}
	if displaced, err := f.isDisplaced(ctx, c); err != nil {
		return false, err
	} else if displaced {
		f.o.Note("taking a full backup first, because the latest backups belong to another history of the cluster")
		return false, nil
	}
	if f.written.Before(full.Started) {
		f.startAt(full)
		return true, nil
	}
	h, err := f.readHeader(ctx, f.config, c.Increments[len(c.Increments)-1])
	if isCorruption(err) {
		f.o.Note("taking a full backup first, because " + err.Error())
		return false, nil
	}
	if err == nil {
		f.sawFull(full)
		f.advance(h.Groups)
	}
	return true, err
}

func (f *follower) startAt(full *Full) {
	f.sawFull(full)
	f.advance(full.logEnd().groups)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.level = max(f.level, full.Level)
}

func (f *follower) sawFull(full *Full) {
	brief := &Full{Manifest: Manifest{Started: full.Started}}
	for _, g := range full.Groups {
		brief.Groups = append(brief.Groups, Group{Index: g.Index})
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.full = brief
}

func (f *follower) expect(due time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.due = due
}

func (f *follower) advance(to []section) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.at = to
}

func (f *follower) progress() tail.Progress {
	f.mu.Lock()
	defer f.mu.Unlock()
	p := tail.Progress{Cluster: f.config.Cluster, Archive: f.archive}
	for _, s := range f.at {
		p.Indexes = append(p.Indexes, s.Last)
	}
	if !f.due.IsZero() && fsm.Level(f.level) >= fsm.Level6 { // older nodes log a warning about an unknown field
		full := f.now().Sub(f.full.Started) - 2*f.o.FullEvery // one interval until the next full backup starts, and one to take it
		p.Overdue = &tail.Overdue{IncrementMS: max(time.Since(f.due), 0).Milliseconds(), FullMS: max(full, 0).Milliseconds()}
	}
	return p
}

// hold periodically reports the backup's progress to the nodes, so that they keep the Raft log entries that are not backed up yet. It also
// discovers new nodes and Raft groups. It ignores errors, because the incremental backups report the same errors.
func (f *follower) keepReporting(ctx context.Context) {
	for mono.Sleep(ctx, reportInterval) {
		_ = report(ctx, f.src, f.progress())
		if m, err := f.src.Map(ctx); err == nil {
			f.saw(m)
		}
	}
}

// catchUp takes incremental backups until one of them is not cut short by the size limit, and returns the state of that last backup.
func (f *follower) catchUp(ctx context.Context) (*round, error) {
	for {
		r, err := f.round(ctx)
		if err != nil {
			return nil, err
		}
		p := f.progress()
		p.Saved, p.AgeMS = !r.behind && r.failed == nil, max(0, f.now().Sub(r.Started).Milliseconds())
		if err := report(ctx, f.src, p); r.failed == nil && err != nil {
			r.failed = fmt.Errorf("%w: %s", errNotReported, humanize.Reason(err))
		}
		if !r.behind {
			return r, r.failed
		}
	}
}

// runRounds takes an incremental backup at each interval. It returns nil when ctx is canceled.
func (f *follower) runRounds(ctx context.Context, every time.Duration) error {
	var failures int
	var lastWarning time.Time
	for {
		began := time.Now()
		_, err := f.catchUp(ctx)
		if err == nil {
			f.expect(time.Now().Add(every))
		}
		pause := every - time.Since(began)
		switch {
		case ctx.Err() != nil:
			return nil //nolint:nilerr // it is the end that was asked for
		case needsOperator(err):
			return err
		case err != nil:
			failures++
			if time.Since(lastWarning) >= reminderInterval {
				lastWarning = time.Now()
				f.o.Note("the continuous backup has fallen behind and will retry: " + humanize.Of(f.explain(opTake, err)))
			}
			pause = min(every, f.o.backoff.Delay(failures))
		case failures > 0:
			failures, lastWarning = 0, time.Time{}
			f.o.Note("the continuous backup is up to date again")
		}
		mono.Sleep(ctx, pause)
	}
}

// takeFulls takes a full backup whenever the latest full backup is too old, regardless of which process took that backup, or leaves a gap
// in a log. It then prunes old backups.
func (f *follower) takeFulls(ctx context.Context, s Schedule) {
	every, failed := f.o.FullEvery, false
	age := f.now().Sub(f.full.Started).Abs() // after a clock correction, point-in-time recovery needs a new full backup
	for due := f.now().Add(every - age); f.awaitFull(ctx, min(due.Sub(f.now()), every), !failed); {
		newest, err := f.takeFull(ctx, s)
		due, failed = newest.Add(every), err != nil
		if failed && ctx.Err() == nil {
			due = f.now().Add(min(every, fullRetryMax))
			f.o.Note("a full backup failed and will be retried later: " + humanize.Of(err))
		}
	}
}

// awaitFull waits for a duration or, if orGap is set, until a log has a gap. It reports false if ctx is canceled.
func (f *follower) awaitFull(ctx context.Context, wait time.Duration, orGap bool) bool {
	for end := time.Now().Add(wait); time.Now().Before(end) && (!orGap || !f.hasGap()); {
		if !mono.Sleep(ctx, min(time.Until(end), reportInterval)) {
			return false
		}
	}
	return ctx.Err() == nil
}

func (f *follower) takeFull(ctx context.Context, s Schedule) (started time.Time, err error) {
	c, err := f.catalog(ctx, f.config)
	if err != nil {
		return started, err
	}
	full, isOurs := c.newest(), false
	if full != nil {
		if isOurs, err = f.continuesBackup(ctx, full.logEnd()); err != nil {
			return started, err
		}
	}
	if isOurs { // a clone's backup is no base for this cluster's increments
		f.sawFull(full)
	}
	if !isOurs || f.now().Sub(full.Started).Abs() >= f.o.FullEvery || f.hasGap() {
		if full, err = f.Take(ctx, f.src); err != nil {
			return started, err
		}
		f.sawFull(full)
		s.OnFull(full)
	}
	if s.Keep > 0 {
		if _, err := f.Prune(ctx, s.Keep); err != nil && !errors.Is(err, context.Canceled) && chat.CodeOf(err) != chat.Busy {
			f.o.Note("could not remove all old backups: " + humanize.Of(err))
		}
	}
	return full.Started, nil
}
