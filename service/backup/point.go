package backup

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

// Point is the state of a cluster at a moment, as a place has it: for each group a snapshot, and the log behind it.
type Point struct {
	Base       *Full
	Increments int       // that add to it
	Until      time.Time // all that was acknowledged before is there
	Level      uint32
	Bytes      uint64 // that the rows take, about
	Files      FileCount
	Cut        []string // newer full backups that are not whole

	place   *Repository
	catalog *Catalog
	at      time.Time // zero for the newest
	groups  []groupPoint
	keys    map[string]*Key // by id; "" for what is not encrypted
	salts   []salt
	files   map[string]int64 // the sizes of uploaded files, once one was asked for
}

// groupPoint is how one group gets there.
type groupPoint struct {
	snapshot Group
	stream   stream
	sections []section
	index    uint64    // that they reach
	until    time.Time // as of the point
	done     bool      // later increments have nothing for it
}

// Point finds what restores the cluster as it was at a moment, or as late as possible before it. The zero time is the
// newest. The identities have to open it.
func (p *Repository) Point(ctx context.Context, at time.Time) (*Point, error) {
	c, err := p.List(ctx)
	if err != nil {
		return nil, err
	}
	pt, err := p.plan(ctx, c, at)
	if err != nil {
		return nil, err
	}
	return pt, pt.unlock()
}

func (pt *Point) unlock() error {
	for _, k := range pt.keys {
		s, err := pt.place.openKey(k)
		if err != nil {
			return err
		}
		pt.salts = append(pt.salts, s)
	}
	return nil
}

// plan needs no key. Of two full backups that were made side by side, the increments may follow the earlier one only.
func (p *Repository) plan(ctx context.Context, c *Catalog, at time.Time) (*Point, error) {
	var cut []string
	var failed error
	for _, f := range slices.Backward(c.Fulls) {
		switch {
		case !at.IsZero() && f.Time().After(at):
			continue
		case f.Cut:
			cut = append(cut, f.Name)
			continue
		case failed != nil && (f.Fault != nil || len(cut) > 0):
			return nil, failed
		case f.Fault != nil:
			return nil, unfit(f, f.Fault)
		}
		pt, err := p.planFrom(ctx, c, f, at)
		switch {
		case err == nil:
			pt.Cut = cut
			return pt, nil
		case failed != nil:
			return nil, failed
		case !isDamage(err):
			return nil, err
		}
		failed = err
	}
	if failed != nil {
		return nil, failed
	}
	if i := slices.IndexFunc(c.Fulls, (*Full).Whole); i >= 0 {
		return nil, fault(opRead, chat.NotFound, "the backups in %s do not go back that far: the earliest restore point is %s", p, Moment(c.Fulls[i].Ended))
	}
	if len(cut) > 0 {
		return nil, fault(opRead, chat.NotFound,
			"there is no complete backup in %s, because the backup %s was interrupted: run chatnode backup again while the cluster is running", p, cut[0])
	}
	return nil, fault(opRead, chat.NotFound, "there is no backup in %s yet: run chatnode backup while the cluster is running", p)
}

// Moment writes a time as --at takes it.
func Moment(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// unfit says why a full backup cannot be restored, and how to get at the one before it.
func unfit(f *Full, why error) error {
	if !isDamage(why) {
		return why
	}
	return chat.Plain(opRead, chat.Corrupt, fmt.Sprintf(
		"cannot restore the backup %s (%v): restore from another copy, or move this backup away to restore the previous one", f.Path, why), why)
}

// endsEarly is in the error of increments that cannot be restored from some moment on.
type endsEarly struct {
	before time.Time
	why    error
}

func (e endsEarly) Error() string { return e.why.Error() }
func (e endsEarly) Unwrap() error { return e.why }

// broken says why the increments end too early, and how to get what is before.
func (p *Repository) broken(at time.Time, why error) error {
	if !isDamage(why) {
		return why
	}
	end := endsEarly{at.Add(-time.Millisecond), why}
	return chat.Plain(opRead, chat.Corrupt, fmt.Sprintf(
		"cannot restore all incremental backups in %s (%v): restore from another copy, or restore the earlier data with --at %s", p, why, Moment(end.before)), end)
}

func (p *Repository) planFrom(ctx context.Context, c *Catalog, base *Full, at time.Time) (*Point, error) {
	pt := &Point{Base: base, Level: base.Level, Files: base.Files, place: p, catalog: c, at: at, keys: map[string]*Key{}}
	pt.use(base.Key)
	for i, g := range base.Groups {
		pt.groups = append(pt.groups, groupPoint{snapshot: g, stream: base.stream(&base.Groups[i]), index: g.Index, until: base.Started})
	}
	first, err := p.firstBehind(ctx, c, base)
	if err != nil {
		return nil, err
	}
	err = p.eachHeader(ctx, c.label, c.Increments[first:], func(inc Increment, h *header, err error) error {
		late := !at.IsZero() && inc.Time.After(at)
		if err == nil && late { // it is not needed, so it must not fail the restore halfway
			err = p.checkSections(ctx, h)
		}
		if err == nil {
			err = pt.add(inc, h, late)
		}
		if late && isDamage(err) || !slices.ContainsFunc(pt.groups, func(g groupPoint) bool { return !g.done }) {
			return errEnough
		}
		return p.broken(inc.Time, err)
	})
	pt.Until = pt.reached()
	if !at.IsZero() && pt.Until.After(at) {
		pt.Until = at.UTC()
	}
	for _, g := range pt.groups {
		pt.Bytes += g.snapshot.Bytes
		for _, s := range g.sections {
			pt.Bytes += 2 * uint64(s.Plain) // an entry has further rows
		}
	}
	return pt, err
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

// add takes the next increment. One that is late was written after the moment, and may have entries from before it.
func (pt *Point) add(inc Increment, h *header, late bool) error {
	for len(pt.groups) < len(h.Groups) { // no slot had gone to a new group up to the increment before
		pt.groups = append(pt.groups, groupPoint{until: pt.reached()})
	}
	for i := len(h.Groups); i < len(pt.groups); i++ { // nor to one that this increment does not know
		pt.groups[i].reach(h, pt.at)
	}
	used := len(h.Names) > 0
	for i, s := range h.Groups {
		g := &pt.groups[i]
		switch {
		case g.done:
			continue
		case s.Last <= g.index:
		case s.After > g.index && late: // the moment lies in a time of which there is no log
			g.done = true
			continue
		case s.After > g.index && s.Snapshot == nil:
			return damagef("log entries %d to %d of Raft group %d are missing before %s", g.index+1, s.After, s.Group, inc.name)
		case s.Snapshot != nil:
			g.snapshot, g.stream, g.sections = s.Snapshot.Group, stream{s.Snapshot.dir(), s.Snapshot.Parts, h.Key != nil}, nil
			g.index, used = s.Last, true
		default:
			g.index, used = s.Last, true
			if s.Bytes > 0 {
				g.sections = append(g.sections, s)
			}
		}
		if s.Current {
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

// reach notes that a group has all that was acknowledged before an increment began.
func (g *groupPoint) reach(h *header, at time.Time) {
	if !g.done && h.Started.After(g.until) {
		g.until, g.done = h.Started, !at.IsZero() && h.Started.After(at)
	}
}

// reached is up to when all groups are complete.
func (pt *Point) reached() time.Time {
	return slices.MinFunc(pt.groups, func(a, b groupPoint) int { return a.until.Compare(b.until) }).until
}

// Groups is how many groups the cluster had.
func (pt *Point) Groups() int { return len(pt.groups) }

// Has reports whether there is a snapshot of a group. One that was new at the moment may have none, and had no slots.
func (pt *Point) Has(g shard.GroupID) bool {
	return int(g) <= len(pt.groups) && pt.groups[g-1].snapshot.Index > 0
}

// Snapshot writes the stream that a group begins with. What was written before an error is sound, and not all.
func (pt *Point) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	s := pt.groups[g-1].stream
	err := pt.place.copyStream(ctx, s, to)
	if s.dir == pt.Base.dir() {
		return unfit(pt.Base, err)
	}
	return pt.place.broken(time.UnixMilli(pt.groups[g-1].snapshot.TimeMS), err)
}

// Tail gives the batches of a group behind its snapshot, which is of the entry after, up to the first that its leader
// has stamped later than the moment.
func (pt *Point) Tail(ctx context.Context, id shard.GroupID, after uint64, apply func(tail.Entry) error) error {
	g := &pt.groups[id-1]
	if after != g.snapshot.Index {
		return unfit(pt.Base, damagef("the snapshot of Raft group %d does not match the manifest", id))
	}
	return inOrder(ctx, objectsAhead, g.sections,
		func(ctx context.Context, s section) (tail.Segment, error) { return pt.place.readSegment(ctx, &s) },
		func(s section, segment tail.Segment, err error) error {
			if err != nil {
				inc, _ := incrementOf(object{name: s.at.name})
				return pt.place.broken(inc.Time, err)
			}
			for _, e := range segment.Entries {
				if e.Index <= after { // two increments may overlap, and the first one with the snapshot
					continue
				}
				if !pt.at.IsZero() && e.TimeMS() > pt.at.UnixMilli() {
					return errEnough
				}
				if err := apply(e); err != nil {
					return err
				}
				after = e.Index
			}
			return nil
		})
}

// OpenFile opens an uploaded file or its preview. The error for one that is not there is [fs.ErrNotExist], and for one
// that is damaged has the code corrupt. One goroutine calls it.
func (pt *Point) OpenFile(ctx context.Context, c files.Copy) (io.ReadCloser, error) {
	if pt.files == nil {
		list, err := pt.place.objects.list(ctx, filesDir)
		if err != nil {
			return nil, err
		}
		pt.files = sizesOf(list)
	}
	for _, s := range pt.salts {
		if size, ok := pt.files[s.nameOf(c)]; ok {
			return pt.place.openFile(ctx, object{name: s.nameOf(c), size: size}, s)
		}
	}
	return nil, fs.ErrNotExist
}
