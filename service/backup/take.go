package backup

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Source is a running cluster. Its errors have codes that say whether to ask again, and its methods may be called at
// the same time.
type Source interface {
	// Map is the newest map.
	Map(ctx context.Context) (*shard.Map, error)
	// Copy writes the stream of a group, which shows all that was acknowledged before.
	Copy(ctx context.Context, g shard.GroupID, to io.Writer) error
	// CopyFile writes a file or its preview. The code expired says that no copy is left.
	CopyFile(ctx context.Context, f rows.File, preview bool, to io.Writer) error
	// Log writes a [tail.Segment]. The code expired says that no log has it any more.
	Log(ctx context.Context, ask tail.Ask, to io.Writer) error
	// Report tells the nodes how far the backup is.
	Report(ctx context.Context, p tail.Progress) error
}

// A backup that is being made has a marker, which it writes again and again. One that has written nothing for
// abandoned is taken for dead.
const (
	markerPrefix = "begun-"
	markerEvery  = 10 * time.Minute
	abandoned    = 3 * time.Hour
	undoTimeout  = 20 * time.Second
)

// taking is a full backup that is being made.
type taking struct {
	*Repository
	src      Source
	tar      *tarFile // nil for other places
	labelled bool     // by this run
	dir      string
	marker   string
}

// Take makes a full backup beside those that the place has.
func (p *Repository) Take(ctx context.Context, src Source) (*Full, error) {
	t, started := &taking{Repository: p, src: src}, p.now()
	m, err := p.askMap(ctx, src)
	if err != nil {
		return nil, err
	}
	if t.tar, _ = p.objects.(*tarFile); t.tar != nil {
		defer t.tar.unlock()
		if err := t.tar.begin(); err != nil {
			return nil, p.explain(opTake, err)
		}
	}
	if _, _, err := p.admit(ctx, m.Cluster); err != nil {
		return nil, err
	}
	full, err := t.run(ctx, m, started)
	if err != nil {
		if errors.Is(err, context.Canceled) {
			err = chat.Plain(opTake, chat.Canceled, "the backup was interrupted and has been discarded, except for the attachments already copied: run it again", err)
		}
		t.undo(ctx)
		return nil, p.explain(opTake, err)
	}
	age := p.now().Sub(started).Milliseconds()
	if err := report(ctx, src, tail.Progress{Cluster: m.Cluster, Saved: true, Full: true, AgeMS: max(age, 0)}); err != nil {
		p.o.Note("cannot report this backup to the nodes, so their metrics will not show it: " + humanize.Reason(err))
	}
	return full, nil
}

func report(ctx context.Context, src Source, progress tail.Progress) error {
	return twice(func() error { return src.Report(ctx, progress) })
}

func (t *taking) run(ctx context.Context, m *shard.Map, started time.Time) (*Full, error) {
	l, labelled, err := t.claim(ctx, m.Cluster)
	t.labelled = labelled
	if err != nil {
		return nil, err
	}
	name, err := t.begin(ctx, started)
	if err != nil {
		return nil, err
	}
	full := &Full{Name: name, Path: t.objects.locate(fullDir + name), Manifest: Manifest{Format: l.Format, Cluster: m.Cluster, Started: started}}
	stop := t.keepMarking(ctx)
	err = t.fill(ctx, m, &full.Manifest)
	stop()
	if err != nil {
		return nil, err
	}
	// Another first backup may have failed and taken the label away, or a prune have taken this one for dead.
	if _, _, err := t.claim(ctx, m.Cluster); err != nil {
		return nil, err
	}
	if full.objects, err = t.objects.list(ctx, t.dir); err != nil {
		return nil, err
	}
	text, err := full.Encode()
	if err = cmp.Or(err, full.complete()); err != nil {
		return nil, err
	}
	if err := t.put(ctx, t.dir+manifestFile, text); err != nil {
		return nil, err
	}
	if t.marker != "" {
		_ = t.objects.remove(ctx, t.marker) // it means nothing beside a manifest, and some buckets allow no deletion
	}
	return full, nil
}

// begin finds a name that no other backup has. Two that want the same both put their markers there, and whoever then
// sees the other's goes on to the next second. This needs no conditional write, which not all buckets have.
func (t *taking) begin(ctx context.Context, now time.Time) (string, error) {
	others, err := t.listFulls(ctx)
	if err != nil {
		return "", err
	}
	name := ""
	if len(others) > 0 {
		name = others[len(others)-1].Name
	}
	for range triesMax {
		name = nextStamp(now, name)
		dir := fullDir + name + "/"
		if t.tar != nil { // which has a lock
			t.dir = dir
			return name, nil
		}
		t.marker = dir + markerPrefix + rand.Text()
		if err := t.put(ctx, t.marker, nil); err != nil {
			return "", err
		}
		there, err := t.objects.list(ctx, dir)
		if err == nil && len(there) == 1 {
			t.dir = dir
			return name, nil
		}
		if err = cmp.Or(err, t.objects.remove(ctx, t.marker)); err != nil {
			return "", err
		}
	}
	return "", fault(opTake, chat.Busy, "too many backups are starting in %s at the same time: try again", t.Repository)
}

// nextStamp names a backup by the time, and in any case behind the last one: the clock may have been set back.
func nextStamp(now time.Time, last string) string {
	now = now.UTC()
	if before, err := time.Parse(stampLayout, last); err == nil && !now.Truncate(time.Second).After(before) {
		now = before.Add(time.Second)
	}
	return now.Format(stampLayout)
}

// keepMarking shows that the backup lives while it copies files, which lie elsewhere.
func (t *taking) keepMarking(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var marking sync.WaitGroup
	marking.Go(func() {
		for t.marker != "" && mono.Sleep(ctx, markerEvery) {
			_ = t.put(ctx, t.marker, nil) // a place that fails shows in the next part
		}
	})
	return func() {
		cancel()
		marking.Wait()
	}
}

// undo removes what was made. What others have put there since stays, and so does what cannot be removed: without a
// manifest it does no harm.
func (t *taking) undo(ctx context.Context) {
	if t.tar != nil {
		_ = t.tar.undo()
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	if t.dir != "" && t.removeBelow(ctx, t.dir) != nil || !t.labelled {
		return
	}
	for _, dir := range []string{fullDir, filesDir} {
		if left, err := t.objects.list(ctx, dir); err != nil || len(left) > 0 {
			return
		}
	}
	_ = t.objects.remove(ctx, placeFile)
}

// fill copies all groups. The map is asked for again at the end: no group may be at a later level than the one that
// the backup is said to be of.
func (t *taking) fill(ctx context.Context, m *shard.Map, out *Manifest) error {
	key, salt, err := t.newKey(m.Cluster)
	if err != nil {
		return err
	}
	files := t.newFileCopier(t.src, salt)
	if err := files.survey(ctx); err != nil {
		return err
	}
	if m, err = t.copyGroups(ctx, m, out, files); err != nil {
		return err
	}
	if out.Names, err = files.writeNames(ctx, t.dir); err != nil {
		return err
	}
	out.Level, out.Map, out.Ended, out.Files, out.Key = m.Level, m.Append(nil), t.now(), files.count, key
	return nil
}

func (p *Repository) askMap(ctx context.Context, src Source) (m *shard.Map, err error) {
	err = p.retry(ctx, "the cluster metadata", func() error {
		m, err = src.Map(ctx)
		return err
	})
	return m, err
}

// snapshot copies the state of a group into a directory, and the files that it names. It returns which slots that state has.
func (p *Repository) snapshot(ctx context.Context, src Source, dir string, g shard.GroupID, files *fileCopier) (out Group, h *fsm.SlotOwnership, err error) {
	var named []rows.File
	err = p.retry(ctx, fmt.Sprintf("Raft group %d", g), func() error {
		named, h = nil, nil
		out, err = p.copyGroup(ctx, src, dir, g, surveyRows(g, func(f rows.File) { named = append(named, f) }, &h))
		return err
	})
	if err != nil {
		return Group{}, nil, err
	}
	return out, h, files.copyAll(ctx, named)
}

// copyGroup takes the stream of a group once.
func (p *Repository) copyGroup(ctx context.Context, src Source, dir string, g shard.GroupID, survey *store.Survey) (Group, error) {
	select {
	case p.stream <- struct{}{}:
		defer func() { <-p.stream }()
	case <-ctx.Done():
		return Group{}, context.Cause(ctx)
	}
	out := Group{Group: g, TimeMS: p.now().UnixMilli()}
	w := &partWriter{ctx: ctx, place: p, dir: dir, series: groupName(g), secret: true}
	err := src.Copy(ctx, g, p.pace.writer(ctx, io.MultiWriter(survey, w)))
	what, incomplete := survey.Result()
	if err = cmp.Or(err, incomplete); err == nil && what.Group != g {
		err = chat.E(opTake, chat.Corrupt, fmt.Sprintf("requested a snapshot of Raft group %d but received one of group %d", g, what.Group), nil)
	}
	if err != nil { // the next try writes over these parts, and any further ones are named by no manifest
		return Group{}, cmp.Or(w.wait(), err)
	}
	out.Index, out.Term, out.Rows, out.Bytes = what.Index, what.Term, what.Rows, what.Bytes
	out.Parts, err = w.finish()
	return out, err
}
