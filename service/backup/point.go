package backup

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// Point is a restore point: the cluster's state at a point in time. For each Raft group, it consists of a snapshot and the log
// entries that follow it. It is selected from the manifests and the headers of the incremental backups alone, so its other objects may turn
// out to be damaged; see [Point.Salvage].
type Point struct {
	Base        *Full
	Increments  int       // number of incremental backups applied on top of Base
	Until       time.Time // every write acknowledged before this time is included, unless objects are damaged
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
	groups  []chain
	keys    map[string]*Key // by key ID; "" stands for unencrypted data
	salts   []salt
	files   *pointFiles
	earlier *earlierPoints
	forks   forkSearch
	skipped error // the damage for which a later full backup is not used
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
	l, err := p.requireConfig(ctx, opRead)
	if err != nil {
		return nil, err
	}
	p = p.forRestore()
	c, err := p.catalog(ctx, l)
	if err != nil {
		return nil, p.explain(opRead, err)
	}
	if e != nil {
		c.narrow(e)
	}
	pt, err := p.plan(ctx, c, at)
	if err != nil {
		return nil, err
	}
	if pt.forks.found, err = p.findForks(ctx, c); err != nil {
		return nil, err
	}
	if err := p.requireKept(ctx, pt.Base); err != nil { // the plan may lack incremental backups that were pruned with it
		return nil, err
	}
	pt.repo = p.readerOf(pt.Base)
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
	// A Raft group that falls back to an earlier backup may refer to attachments that are stored only under that backup's key.
	for _, f := range pt.catalog.Fulls {
		if f.Key == nil || slices.ContainsFunc(pt.salts, func(s salt) bool { return s.id() == f.Key.ID }) {
			continue
		}
		if s, err := pt.repo.openKey(f.Key); err == nil {
			pt.salts = append(pt.salts, s)
		}
	}
	return nil
}

// plan selects the backups for a restore point: the latest full backup that has a manifest, and the incremental backups that follow it. It
// needs no secret key.
func (p *Repository) plan(ctx context.Context, c *Catalog, at time.Time) (*Point, error) {
	var cut []string
	var unreadable *Full // the latest backup whose manifest is damaged
	for i, f := range slices.Backward(c.Fulls) {
		_, isDamaged := damageIn(f.Fault)
		switch {
		case !at.IsZero() && f.Time().After(at):
		case f.Interrupted:
			cut = append(cut, f.Name)
		case f.hasManifest():
			pt, err := p.planFromEither(ctx, c, i, at)
			if err != nil {
				return nil, err
			}
			pt.Interrupted = cut
			if unreadable != nil {
				pt.fallShortOf(unreadable)
			}
			return pt, nil
		case isDamaged:
			unreadable = cmp.Or(unreadable, f)
		default: // for example, it needs a newer version
			return nil, chat.Plain(opRead, chat.Corrupt, fmt.Sprintf(
				"cannot restore the backup %s (%v): restore from another copy, or move this backup away to restore the previous one", f.Path, f.Fault), f.Fault)
		}
	}
	if unreadable != nil {
		return nil, chat.Plain(opRead, chat.Corrupt, fmt.Sprintf(
			"cannot restore the backup %s (%v), and there is no earlier one: restore from another copy", unreadable.Path, unreadable.Fault), unreadable.Fault)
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

// planFromEither plans from the full backup at an index of the catalog, or from the one before it if only that one is continued by the
// incremental backups. This happens if the two ran concurrently.
func (p *Repository) planFromEither(ctx context.Context, c *Catalog, i int, at time.Time) (*Point, error) {
	pt, err := p.planFrom(ctx, c, c.Fulls[i], at)
	isBroken := isCorruption(err) || err == nil && pt.broken() != nil
	if !isBroken {
		return pt, err
	}
	for _, f := range slices.Backward(c.Fulls[:i]) {
		if !at.IsZero() && f.Time().After(at) {
			continue
		}
		if !f.hasManifest() {
			break
		}
		if other, err := p.planFrom(ctx, c, f, at); err == nil && other.broken() == nil && len(other.OpenGaps) == 0 {
			return other, nil
		}
		break
	}
	return pt, err
}

func (p *Repository) planFrom(ctx context.Context, c *Catalog, base *Full, at time.Time) (*Point, error) {
	pt := &Point{
		Base: base, Level: base.Level, Files: base.Files,
		repo: p, catalog: c, at: at, keys: map[string]*Key{}, files: new(pointFiles), earlier: new(earlierPoints),
	}
	pt.use(base.Key)
	pt.files.addList(base.dir(), base.Names)
	for _, g := range base.Groups {
		pt.groups = append(pt.groups, base.chain(g.Group))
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
			pt.forks.see(inc, h)
			err = pt.add(inc, h, late)
		}
		if late && isCorruption(err) || !slices.ContainsFunc(pt.groups, func(g chain) bool { return !g.done }) {
			return errStopFetching
		}
		if _, isDamage := damageIn(err); isDamage { // the next header shows which Raft groups had entries in it
			for i := range pt.groups {
				pt.groups[i].breakOff(err)
			}
			return nil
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

// fallShortOf records that the Raft groups lack writes unless incremental backups have brought them up to a full backup that cannot be read.
func (pt *Point) fallShortOf(unreadable *Full) {
	pt.skipped = unreadable.Fault
	for i := range pt.groups {
		g := &pt.groups[i]
		if g.until.Before(unreadable.Time()) || g.until.Equal(pt.Base.Started) {
			g.broken = cmp.Or(g.broken, unreadable.Fault)
		}
	}
}

// damage returns the first known damage that the restore point has to work around, or nil.
func (pt *Point) damage() error { return cmp.Or(pt.skipped, pt.Base.Fault, pt.broken()) }

// broken returns why the first Raft group whose chain is broken ends early, or nil.
func (pt *Point) broken() error {
	for i := range pt.groups {
		if err := pt.groups[i].broken; err != nil {
			return err
		}
	}
	return nil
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
		pt.groups = append(pt.groups, chain{until: pt.reached()})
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
			g.strand(s, corruptf("log entries %d to %d of Raft group %d are missing before %s", g.index+1, s.After, s.Group, inc.name))
			continue
		case s.Snapshot != nil:
			g.restart(s.Snapshot, h.Key)
			pt.files.addList(s.Snapshot.dir(), s.Snapshot.Names)
			used = true
		default:
			g.extend(s)
			g.done = s.Bytes > 0 && misdated && late // [Point.Tail] stops at these entries
			used = true
		}
		g.mend()
		if s.Current && !misdated {
			g.reach(h, pt.at)
		}
	}
	if used {
		pt.Increments, pt.Level = pt.Increments+1, max(pt.Level, h.Level)
		pt.Files.add(h.Files)
		pt.files.addNames(h.Names)
		pt.use(h.Key)
	}
	return nil
}

// misdated reports whether an incremental backup was taken while the clock was ahead. Its time does not show which writes it includes.
func (pt *Point) misdated(h *header) bool {
	now, started := pt.repo.now(), h.Started.Add(-clustertime.LargeStep)
	return started.After(now) && started.After(pt.at) && !now.Before(pt.Base.Started) // otherwise this machine's clock may be behind
}

// reached returns the time up to which this restore point contains all writes. It leaves out the Raft groups whose chains are broken, unless
// all are, because their losses are reported separately.
func (pt *Point) reached() time.Time {
	groups := slices.DeleteFunc(slices.Clone(pt.groups), func(g chain) bool { return g.broken != nil })
	if len(groups) == 0 {
		groups = pt.groups
	}
	return slices.MinFunc(groups, func(a, b chain) int { return a.until.Compare(b.until) }).until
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
	if pt.skipped != nil {
		all = append(all, fmt.Sprintf("%s is used instead of a newer backup, because %v", pt.Base.Name, pt.skipped))
	}
	if n := pt.catalog.DamagedFiles(); n > 0 {
		all = append(all, fmt.Sprintf("%d attachments or previews in the destination are known to be damaged, and the restore may need them", n))
	}
	for _, text := range pt.forks.warnings() {
		all = append(all, "WARNING: "+text)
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

// Has reports whether the Raft group g has data at this restore point. A group that had just been created at that time may have no
// snapshot, in which case it held no data.
func (pt *Point) Has(g shard.GroupID) bool {
	if int(g) > len(pt.groups) {
		return false
	}
	return pt.groups[g-1].snapshot.Index > 0 || pt.groups[g-1].broken != nil
}

// IsDamage reports whether an error of [Point.Snapshot] or [Point.Tail] is due to the content of the repository, so that only [Point.Salvage]
// can help. Other errors may pass.
func IsDamage(err error) bool { return isCorruption(err) }

func (pt *Point) explainDamage(g shard.GroupID, why error) error {
	if !isCorruption(why) {
		return why
	}
	return chat.Plain(opRead, chat.Corrupt, fmt.Sprintf("cannot restore the backup of Raft group %d in %s: %v", g, pt.repo, why), why)
}

// Snapshot writes the snapshot stream of a Raft group. After an error, the stream is incomplete and must be discarded.
func (pt *Point) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) (err error) {
	switch c := &pt.groups[g-1]; {
	case c.broken != nil:
		err = c.broken
	case c.snapshot.Tables != nil:
		err = pt.repo.copyTables(ctx, c, to)
	default:
		err = pt.repo.copyStream(ctx, c.stream, to)
	}
	return pt.explainDamage(g, err)
}

// Tail calls the function `apply` for each log entry that follows a Raft group's snapshot. The argument `after` must be the snapshot's
// index. Tail stops before the first entry whose leader timestamp is later than the requested time.
func (pt *Point) Tail(ctx context.Context, id shard.GroupID, after uint64, apply func(tail.Entry) error) error {
	g := &pt.groups[id-1]
	if after != g.snapshot.Index {
		return pt.explainDamage(id, corruptf("its snapshot does not match the manifest"))
	}
	return inOrder(ctx, objectsInFlight, g.sections,
		func(ctx context.Context, s section) (tail.Segment, error) { return pt.repo.readSegment(ctx, &s) },
		func(_ section, segment tail.Segment, err error) error {
			if err != nil {
				return pt.explainDamage(id, err)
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
