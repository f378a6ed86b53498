package backup

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

// Point is a restore point: the cluster's state at a point in time. For each Raft group, it consists of a snapshot and the log
// entries that follow it.
type Point struct {
	Base        *Full
	Increments  int       // number of incremental backups applied on top of Base
	Until       time.Time // every write acknowledged before this time is included
	Level       uint32
	Bytes       uint64   // approximate size of the rows
	DiskBytes   []uint64 // approximate size of each Raft group's tables once it is restored, starting with group 1
	Files       FileCount
	Interrupted []string // names of newer full backups that are incomplete

	// OpenGaps lists the Raft groups whose restored state ends before a gap in their log, because no usable full backup closes it.
	OpenGaps []shard.GroupID

	repo    *Repository
	catalog *Catalog
	at      time.Time // requested time; zero for the latest
	groups  []groupPoint
	keys    map[string]*Key // by key ID; "" stands for unencrypted data
	salts   []salt

	listed  sync.Once
	noFiles bool // the backups were taken without attachments
}

// groupPoint describes how to restore one Raft group.
type groupPoint struct {
	snapshot Group
	stream   stream
	sections []section
	index    uint64    // last log index that the snapshot and the incremental backups cover
	until    time.Time // like Point.Until, for this group
	done     bool      // true if later incremental backups are not needed for this group
}

// Point returns the restore point at the given time, or the latest one before it. The zero time selects the latest restore point. Point
// fails if the configured secret keys cannot decrypt the backups.
func (p *Repository) Point(ctx context.Context, at time.Time) (*Point, error) {
	return p.PointIn(ctx, at, nil)
}

// Extent identifies the backups that a repository contained at one moment.
type Extent struct {
	Fulls         []string // all but those that were incomplete
	LastIncrement string
}

// Extent returns the backups from which the restore point was selected.
func (pt *Point) Extent() *Extent {
	e := new(Extent)
	for _, f := range pt.catalog.Fulls {
		if !f.Interrupted {
			e.Fulls = append(e.Fulls, f.Name)
		}
	}
	if all := pt.catalog.Increments; len(all) > 0 {
		e.LastIncrement = all[len(all)-1].name
	}
	return e
}

// narrow removes the backups that were added after the extent.
func (c *Catalog) narrow(e *Extent) {
	c.Fulls = slices.DeleteFunc(c.Fulls, func(f *Full) bool { return !f.Interrupted && !slices.Contains(e.Fulls, f.Name) })
	c.Increments = c.Increments[:1+slices.IndexFunc(c.Increments, func(inc Increment) bool { return inc.name == e.LastIncrement })]
}

// PointIn is like [Repository.Point], but ignores backups beyond the extent e, unless that is nil. Several processes can thus select the same
// restore point while backups continue.
func (p *Repository) PointIn(ctx context.Context, at time.Time, e *Extent) (*Point, error) {
	c, err := p.List(ctx)
	if err != nil {
		return nil, err
	}
	if e != nil {
		c.narrow(e)
	}
	pt, err := p.plan(ctx, c, at)
	if err != nil {
		return nil, err
	}
	return pt, pt.unlock()
}

func (pt *Point) unlock() error {
	for _, k := range pt.keys {
		s, err := pt.repo.openKey(k)
		if err != nil {
			return err
		}
		pt.salts = append(pt.salts, s)
	}
	return nil
}

// plan selects the backups for a restore point. It needs no secret key. If two full backups ran concurrently, the incremental backups may
// continue only from the earlier one, so plan falls back to the earlier full backup.
func (p *Repository) plan(ctx context.Context, c *Catalog, at time.Time) (*Point, error) {
	var cut []string
	var failed error
	for _, f := range slices.Backward(c.Fulls) {
		switch {
		case !at.IsZero() && f.Time().After(at):
			continue
		case f.Interrupted:
			cut = append(cut, f.Name)
			continue
		case failed != nil && (f.Fault != nil || len(cut) > 0):
			return nil, failed
		case f.Fault != nil:
			return nil, explainCorruptFull(f, f.Fault)
		}
		pt, err := p.planFrom(ctx, c, f, at)
		switch {
		case err == nil:
			pt.Interrupted = cut
			return pt, nil
		case failed != nil:
			return nil, failed
		case !isCorruption(err):
			return nil, err
		}
		failed = err
	}
	if failed != nil {
		return nil, failed
	}
	if i := slices.IndexFunc(c.Fulls, (*Full).Complete); i >= 0 {
		return nil, newError(opRead, chat.NotFound, "the backups in %s begin after the requested time: the earliest restore point is %s",
			p, FormatTime(c.Fulls[i].Ended))
	}
	if len(cut) > 0 {
		return nil, newError(opRead, chat.NotFound,
			"there is no complete backup in %s, because the backup %s was interrupted: run chatnode backup again while the cluster is running", p, cut[0])
	}
	return nil, newError(opRead, chat.NotFound, "there is no backup in %s yet: run chatnode backup while the cluster is running", p)
}

// FormatTime formats a time in the form that --at accepts.
func FormatTime(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// explainCorruptFull wraps a corruption error of a full backup with advice on how to restore the previous backup.
func explainCorruptFull(f *Full, why error) error {
	if !isCorruption(why) {
		return why
	}
	return chat.Plain(opRead, chat.Corrupt, fmt.Sprintf(
		"cannot restore the backup %s (%v): restore from another copy, or move this backup away to restore the previous one", f.Path, why), why)
}

// endsEarly is wrapped in the error returned when incremental backups can be restored only up to a certain time.
type endsEarly struct {
	before time.Time
	why    error
}

func (e endsEarly) Error() string { return e.why.Error() }
func (e endsEarly) Unwrap() error { return e.why }

// explainCorruptIncrement wraps a corruption error of an incremental backup with advice on how to restore the data before it.
func (p *Repository) explainCorruptIncrement(at time.Time, why error) error {
	if !isCorruption(why) {
		return why
	}
	end := endsEarly{at.Add(-time.Millisecond), why}
	return chat.Plain(opRead, chat.Corrupt, fmt.Sprintf(
		"cannot restore all incremental backups in %s (%v): restore from another copy, or restore the earlier data with --at %s",
		p, why, FormatTime(end.before)), end)
}

func (p *Repository) planFrom(ctx context.Context, c *Catalog, base *Full, at time.Time) (*Point, error) {
	pt := &Point{Base: base, Level: base.Level, Files: base.Files, repo: p, catalog: c, at: at, keys: map[string]*Key{}}
	pt.use(base.Key)
	for i, g := range base.Groups {
		pt.groups = append(pt.groups, groupPoint{snapshot: g, stream: base.stream(&base.Groups[i]), index: g.Index, until: base.Started})
	}
	first, err := p.firstIncrementAfter(ctx, c, base)
	if err != nil {
		return nil, err
	}
	err = p.eachHeader(ctx, c.config, c.Increments[first:], func(inc Increment, h *header, err error) error {
		late := !at.IsZero() && inc.Time.After(at)
		if err == nil && late { // this incremental backup is optional, so verify it now, not halfway through the restore
			err = p.checkSections(ctx, h)
		}
		if err == nil {
			err = pt.add(inc, h, late)
		}
		if late && isCorruption(err) || !slices.ContainsFunc(pt.groups, func(g groupPoint) bool { return !g.done }) {
			return errStopFetching
		}
		return p.explainCorruptIncrement(inc.Time, err)
	})
	pt.Until = pt.reached()
	if !at.IsZero() && pt.Until.After(at) {
		pt.Until = at.UTC()
	}
	for _, g := range pt.groups {
		var logged uint64
		for _, s := range g.sections {
			logged += 2 * uint64(s.Plain) // each entry also creates index rows
		}
		pt.Bytes += g.snapshot.Bytes + logged
		pt.DiskBytes = append(pt.DiskBytes, g.snapshot.diskBytes()+logged)
	}
	return pt, err
}

// diskBytes estimates the size of the tables that a snapshot becomes. Their small blocks compress less than its parts do.
func (g *Group) diskBytes() uint64 {
	if g.Tables != nil {
		return uint64(g.Tables.bytes())
	}
	var stored uint64
	for _, part := range g.Parts {
		stored += uint64(part.Bytes)
	}
	return min(g.Bytes, stored*3/2)
}

func (pt *Point) use(k *Key) {
	if k == nil {
		pt.keys[""] = nil
	} else {
		pt.keys[k.ID] = k
	}
}

func (p *Repository) checkSections(ctx context.Context, h *header) error {
	for _, s := range h.Groups {
		if s.Bytes > 0 {
			if _, err := p.check(ctx, s.at); err != nil {
				return err
			}
		}
	}
	return nil
}

// add adds the next incremental backup to the restore point. If `late` is set, that backup was written after the requested time, but it may
// still contain entries from before that time.
func (pt *Point) add(inc Increment, h *header, late bool) error {
	if h.contradicts(pt.Base) {
		return corruptf("%s does not continue the backup %s, because a data directory was rolled back", inc.name, pt.Base.Name)
	}
	for len(pt.groups) < len(h.Groups) { // a new group owned no slots at the time of the previous incremental backup
		pt.groups = append(pt.groups, groupPoint{until: pt.reached()})
	}
	misdated := pt.misdated(h)
	for i := len(h.Groups); i < len(pt.groups) && !misdated; i++ { // a group that this increment does not list owned no slots yet
		pt.groups[i].reach(h, pt.at)
	}
	used := len(h.Names) > 0 || h.Files.Missing > 0
	for i, s := range h.Groups {
		g := &pt.groups[i]
		switch {
		case g.done:
			continue
		case s.Gap > g.index:
			g.done, pt.OpenGaps = true, append(pt.OpenGaps, s.Group)
			continue
		case s.Last <= g.index:
		case s.After > g.index && late: // the requested time falls into a gap in the log
			g.done = true
			continue
		case s.After > g.index && s.Snapshot == nil:
			return corruptf("log entries %d to %d of Raft group %d are missing before %s", g.index+1, s.After, s.Group, inc.name)
		case s.Snapshot != nil:
			g.snapshot, g.stream, g.sections = s.Snapshot.Group, stream{s.Snapshot.dir(), s.Snapshot.Parts, h.Key != nil}, nil
			g.index, used = s.Last, true
		default:
			g.index, used = s.Last, true
			if s.Bytes > 0 {
				g.sections = append(g.sections, s)
				g.done = misdated && late // [Point.Tail] stops at these entries
			}
		}
		if s.Current && !misdated {
			g.reach(h, pt.at)
		}
	}
	if used {
		pt.Increments, pt.Level = pt.Increments+1, max(pt.Level, h.Level)
		pt.Files.add(h.Files)
		pt.use(h.Key)
	}
	return nil
}

// misdated reports whether an incremental backup was taken while the clock was ahead. Its time does not show which writes it includes.
func (pt *Point) misdated(h *header) bool {
	now, started := pt.repo.now(), h.Started.Add(-clustertime.LargeStep)
	return started.After(now) && started.After(pt.at) && !now.Before(pt.Base.Started) // otherwise this machine's clock may be behind
}

// reach records that the restored state of this Raft group includes every write acknowledged before the incremental backup with the header
// h started.
func (g *groupPoint) reach(h *header, at time.Time) {
	if !g.done && h.Started.After(g.until) {
		g.until, g.done = h.Started, !at.IsZero() && h.Started.After(at)
	}
}

// reached returns the time up to which this restore point contains all writes of all Raft groups.
func (pt *Point) reached() time.Time {
	return slices.MinFunc(pt.groups, func(a, b groupPoint) int { return a.until.Compare(b.until) }).until
}

// untilOf is like [Point.Until] for one Raft group.
func (pt *Point) untilOf(g shard.GroupID) time.Time {
	switch {
	case int(g) > len(pt.groups):
		return pt.Until
	case !pt.at.IsZero() && pt.groups[g-1].until.After(pt.at):
		return pt.at
	}
	return pt.groups[g-1].until
}

// Identity is equal for two restore points of a repository only if they consist of the same backups.
func (pt *Point) Identity() string {
	var indexes uint64
	for i := range pt.groups {
		indexes += pt.groups[i].index
	}
	return fmt.Sprintf("%s/%s+%d@%d", pt.Base.Cluster, pt.Base.Name, pt.Increments, indexes)
}

// Warnings returns what the operator should know before restoring this point.
func (pt *Point) Warnings() (all []string) {
	if len(pt.Interrupted) > 0 {
		all = append(all, pt.Base.Name+" is used, because these newer backups are incomplete: "+strings.Join(pt.Interrupted, ", "))
	}
	if len(pt.OpenGaps) > 0 {
		all = append(all, OpenGapsText(pt.OpenGaps, pt.Until))
	}
	if pt.Until.Before(pt.at) {
		all = append(all, "the backups do not cover the requested time; using the closest earlier time, "+FormatTime(pt.Until))
	}
	return all
}

// OpenGapsText returns the warning about Raft groups that can be restored only up to a gap in their log.
func OpenGapsText(groups []shard.GroupID, until time.Time) string {
	return fmt.Sprintf("WARNING: the logs of the Raft groups %v have a gap that no complete full backup closes, so a restore omits their writes "+
		"after about %s, while other groups may be newer: if the cluster is still running, complete a full backup", groups, FormatTime(until))
}

// Groups returns the number of Raft groups that the cluster had.
func (pt *Point) Groups() int { return len(pt.groups) }

// Has reports whether this restore point includes a snapshot of the Raft group g. A group that had just been created at that time may have
// no snapshot, in which case it held no data.
func (pt *Point) Has(g shard.GroupID) bool {
	return int(g) <= len(pt.groups) && pt.groups[g-1].snapshot.Index > 0
}

// Snapshot writes the snapshot stream of a Raft group. After an error, the stream is incomplete and must be discarded.
func (pt *Point) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	if snap := &pt.groups[g-1].snapshot; snap.Tables != nil {
		return explainCorruptFull(pt.Base, pt.repo.copyTables(ctx, pt.Base, snap, to))
	}
	s := pt.groups[g-1].stream
	err := pt.repo.copyStream(ctx, s, to)
	if s.dir == pt.Base.dir() {
		return explainCorruptFull(pt.Base, err)
	}
	return pt.repo.explainCorruptIncrement(time.UnixMilli(pt.groups[g-1].snapshot.TimeMS), err)
}

// Tail calls the function `apply` for each log entry that follows a Raft group's snapshot. The argument `after` must be the snapshot's
// index. Tail stops before the first entry whose leader timestamp is later than the requested time.
func (pt *Point) Tail(ctx context.Context, id shard.GroupID, after uint64, apply func(tail.Entry) error) error {
	g := &pt.groups[id-1]
	if after != g.snapshot.Index {
		return explainCorruptFull(pt.Base, corruptf("the snapshot of Raft group %d does not match the manifest", id))
	}
	return inOrder(ctx, objectsInFlight, g.sections,
		func(ctx context.Context, s section) (tail.Segment, error) { return pt.repo.readSegment(ctx, &s) },
		func(s section, segment tail.Segment, err error) error {
			if err != nil {
				inc, _ := incrementOf(object{name: s.at.name})
				return pt.repo.explainCorruptIncrement(inc.Time, err)
			}
			for _, e := range segment.Entries {
				if e.Index <= after { // increments may overlap each other and the snapshot
					continue
				}
				if !pt.at.IsZero() && e.TimeMS() > pt.at.UnixMilli() {
					return errStopFetching
				}
				if err := apply(e); err != nil {
					return err
				}
				after = e.Index
			}
			return nil
		})
}

// OpenFile opens an attachment or its preview. It returns [fs.ErrNotExist] if the backup does not contain the file, and an error with the
// code `corrupt` if the file is corrupt.
func (pt *Point) OpenFile(ctx context.Context, c files.Copy) (io.ReadCloser, error) {
	pt.listed.Do(func() {
		if pt.Files.Bytes == 0 {
			hasFiles, err := pt.repo.hasObjects(ctx, filesDir)
			pt.noFiles = err == nil && !hasFiles
		}
	})
	if pt.noFiles {
		return nil, fs.ErrNotExist
	}
	for _, s := range pt.salts {
		o, err := pt.repo.objects.stat(ctx, s.nameOf(c))
		if err != nil {
			return nil, err
		}
		if o != nil {
			return pt.repo.openFile(ctx, *o, s)
		}
	}
	return nil, fs.ErrNotExist
}
