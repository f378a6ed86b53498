package backup

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// Source is the running cluster that is being backed up. Its errors have codes that indicate whether to retry. Its methods are
// safe for concurrent use.
type Source interface {
	// Map returns the latest placement map.
	Map(ctx context.Context) (*shard.Map, error)
	// Copy writes a snapshot of a Raft group that includes every write acknowledged before the call.
	Copy(ctx context.Context, g shard.GroupID, to io.Writer) error
	// CopyTables is like Copy, but writes the response to a [tail.TablesAsk]. It requires feature level 8.
	CopyTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer) error
	// CopyFile writes an attachment or its preview. It fails with the error code `expired` if no copy remains.
	CopyFile(ctx context.Context, f rows.File, preview bool, to io.Writer) error
	// Log writes an encoded [tail.Segment]. It fails with the error code `expired` if the entries have been truncated from all logs.
	Log(ctx context.Context, ask tail.Ask, to io.Writer) error
	// Position returns a number that changes whenever the cluster receives a write, or 0 if that is unknown.
	Position(ctx context.Context) (uint64, error)
	// Report sends the backup's progress to the nodes.
	Report(ctx context.Context, p tail.Progress) error
}

// A backup in progress has a marker object, which it rewrites every markerInterval. A backup that has written nothing for longer than the
// constant `abandoned` is considered to have crashed; see [pruner.hasCrashed] for the constant `superseded`.
const (
	markerPrefix   = "begun-"
	markerInterval = 5 * time.Minute
	superseded     = 15 * time.Minute // releases without tables rewrite their markers every 10 minutes
	abandoned      = 3 * time.Hour
	undoTimeout    = 20 * time.Second
)

// fullBackup holds the state of a full backup in progress.
type fullBackup struct {
	*Repository
	src         Source
	tar         *tarFile // nil unless the repository is a tar file
	wroteConfig bool     // true if this run wrote the repository's configuration
	dir         string
	marker      string
	change      configChange

	// What [fullBackup.inspect] and [fullBackup.compareHistory] have learned about the earlier backups.
	earlier  *Catalog // empty if it cannot be read
	latest   []logEnd
	verified *verifier // nil unless a verification has completed or found damage
	forked   *bool     // nil if unknown
}

// Take takes a full backup and adds it to the repository.
func (p *Repository) Take(ctx context.Context, src Source) (*Full, error) {
	t, started := &fullBackup{Repository: p, src: src, earlier: new(Catalog)}, p.now()
	m, err := p.fetchMap(ctx, src)
	if err != nil {
		return nil, err
	}
	if err := p.checkWithoutFiles(ctx); err != nil {
		return nil, err
	}
	if t.tar, _ = p.objects.(*tarFile); t.tar != nil {
		defer t.tar.unlock()
		if err := t.tar.begin(); err != nil {
			return nil, p.explain(opTake, err)
		}
	}
	if t.change, err = p.checkConfig(ctx, m); err != nil {
		return nil, err
	}
	forgetUnstored := p.unstored.beginFull()
	full, err := t.run(ctx, m, started)
	if err != nil {
		if errors.Is(err, context.Canceled) {
			err = chat.Plain(opTake, chat.Canceled, "the backup was interrupted: run it again, which reuses the attachments and tables already copied", err)
		}
		t.undo(ctx)
		if found := t.findings(ctx, false); found != nil {
			_ = report(ctx, src, tail.Progress{Cluster: m.Cluster, Findings: found}) // the error of the backup matters more
		}
		return nil, p.explain(opTake, err)
	}
	forgetUnstored()
	progress := tail.Progress{Cluster: m.Cluster, Saved: true, Full: true, Findings: t.findings(ctx, true)}
	progress.AgeMS = max(p.now().Sub(started).Milliseconds(), 0)
	if err := report(ctx, src, progress); err != nil {
		p.o.Note("cannot report this backup to the nodes, so their metrics will not include the backup: " + humanize.Reason(err))
	}
	return full, nil
}

func report(ctx context.Context, src Source, progress tail.Progress) error {
	return retryOnce(func() error { return src.Report(ctx, progress) })
}

func (t *fullBackup) run(ctx context.Context, m *shard.Map, started time.Time) (*Full, error) {
	l := t.change.want
	t.wroteConfig = t.change.has.Format == 0
	if err := t.claim(ctx, t.change); err != nil {
		return nil, err
	}
	name, err := t.begin(ctx, started)
	if err != nil {
		return nil, err
	}
	full := &Full{Name: name, Path: t.objects.locate(fullDir + name), Manifest: Manifest{Cluster: m.Cluster, Started: started}}
	full.Format = formatOf(l.Layout, l.encrypted())
	stop := t.keepMarking(ctx)
	t.inspect(ctx, &full.Manifest) // first, so that this backup replaces what is damaged
	if err = t.fill(ctx, m, &full.Manifest); err == nil {
		t.compareHistory(ctx, full)
	}
	stop()
	if err != nil {
		return nil, err
	}
	// Check the repository's configuration again. A concurrent first backup may have failed and removed it, or pruning may have removed
	// this backup as abandoned.
	now, err := t.checkConfig(ctx, m)
	if err == nil && (now.has.Format < l.Format || now.damage != nil) {
		err = t.put(ctx, configFile, l.encode())
	}
	if err == nil && full.Layout() == LayoutTables {
		err = t.checkTables(ctx, &full.Manifest)
	}
	if err != nil {
		return nil, err
	}
	if full.objects, err = t.objects.list(ctx, t.dir); err != nil {
		return nil, err
	}
	text, err := full.Encode()
	if err = cmp.Or(err, t.requireAll(ctx, full.parts(), byName(full.objects))); err != nil {
		return nil, err
	}
	if len(text) > manifestBytesMax {
		return nil, newError(opTake, chat.TooLarge, "the backup is too large: its manifest exceeds the limit of %s", humanize.Bytes(manifestBytesMax))
	}
	if err := t.put(ctx, t.dir+manifestFile, text); err != nil {
		return nil, err
	}
	if err := t.put(ctx, t.dir+manifestCopyFile, text); err != nil {
		t.o.Note("warning: the backup is complete, but the second copy of its manifest could not be stored: " + humanize.Reason(err))
	}
	if t.marker != "" {
		_ = t.objects.remove(ctx, t.marker) // harmless once the manifest exists, and some buckets forbid deletion
	}
	return full, nil
}

// checkTables fails unless the tables of the backup exist and will stay. Pruning may have taken a suspended backup for a crashed one.
func (t *fullBackup) checkTables(ctx context.Context, m *Manifest) error {
	if err := t.put(ctx, t.marker, nil); err != nil {
		return err
	}
	if err := t.awaitPruning(ctx); err != nil {
		return err
	}
	list, err := t.objects.list(ctx, tablesDir)
	if err != nil {
		return err
	}
	listed := byName(list)
	for _, table := range m.tables() {
		if listed[table.name].archived { // this backup has found it readable, or has stored it again
			return newError(opTake, chat.Unavailable, "the backup could not be restored, because %v", archivedDamage(table.name, ""))
		}
	}
	return t.requireAll(ctx, m.tables(), listed)
}

// begin reserves a unique name for the backup. If two backups choose the same name, both write an in-progress marker object under that
// name. A backup that then sees the other's marker tries the name for the next second. This avoids conditional writes, which not all S3
// providers support.
func (t *fullBackup) begin(ctx context.Context, now time.Time) (string, error) {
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
		if t.tar != nil { // a tar file is locked, so no marker is needed
			t.dir = dir
			return name, nil
		}
		t.marker = dir + markerPrefix + rand.Text()
		if err := t.put(ctx, t.marker, nil); err != nil {
			return "", err
		}
		existing, err := t.objects.list(ctx, dir)
		if err == nil && len(existing) == 1 {
			t.dir = dir
			return name, nil
		}
		if err = cmp.Or(err, t.objects.remove(ctx, t.marker)); err != nil {
			return "", err
		}
	}
	return "", newError(opTake, chat.Busy, "too many backups are starting in %s at the same time: try again", t.Repository)
}

// nextStamp returns a backup name based on the current time. The name always sorts after the name `last`, even if the clock was set back.
func nextStamp(now time.Time, last string) string {
	now = now.UTC()
	if before, err := time.Parse(stampLayout, last); err == nil && !now.Truncate(time.Second).After(before) {
		now = before.Add(time.Second)
	}
	return now.Format(stampLayout)
}

// keepMarking rewrites the backup's in-progress marker object periodically. This shows that the backup is still running while it copies
// attachments and tables, which are stored outside its directory.
func (t *fullBackup) keepMarking(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var marking sync.WaitGroup
	marking.Go(func() {
		for t.marker != "" && mono.Sleep(ctx, markerInterval) {
			_ = t.put(ctx, t.marker, nil) // if the repository is failing, storing the next part reports it
		}
	})
	return func() {
		cancel()
		marking.Wait()
	}
}

// undo removes what a failed backup created. It leaves objects that other backups have added, and ignores removal errors, because a backup
// without a manifest is harmless.
func (t *fullBackup) undo(ctx context.Context) {
	if t.tar != nil {
		_ = t.tar.undo()
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	if t.dir != "" && t.removeBelow(ctx, t.dir) != nil || !t.wroteConfig {
		return
	}
	for _, dir := range []string{fullDir, filesDir, tablesDir} {
		if left, err := t.hasObjects(ctx, dir); err != nil || left {
			return
		}
	}
	_ = t.objects.remove(ctx, configFile)
}

// fill copies all Raft groups and completes the manifest. It reads the cluster's feature level (the version of its data formats) from the
// placement map at the end of the backup, because the level in the manifest must be at least as high as the level of every copied group.
func (t *fullBackup) fill(ctx context.Context, m *shard.Map, out *Manifest) error {
	key, salt, err := t.newKey(m.Cluster)
	if err != nil {
		return err
	}
	if err := t.awaitPruning(ctx); err != nil {
		return err
	}
	files := t.newFileCopier(t.src, salt)
	defer files.close()
	files.within = t.timetable(m).each
	if err := files.survey(ctx); err != nil {
		return err
	}
	files.meter = newMeter(len(m.Groups) - 1)
	if t.o.ShowProgress != nil {
		defer t.o.ShowProgress(files.meter)()
	}
	s := &snapshotter{fileCopier: files, dir: t.dir, level: m.Level, layout: out.Layout(), key: key}
	if m, err = t.copyGroups(ctx, m, out, s); err != nil {
		return err
	}
	if out.Names, err = files.writeNames(ctx, t.dir); err != nil {
		return err
	}
	out.Level, out.Map, out.Ended, out.Files, out.Key = m.Level, m.Append(nil), t.now(), files.count, key
	return t.retain(ctx, out, &s.added)
}

func (p *Repository) fetchMap(ctx context.Context, src Source) (m *shard.Map, err error) {
	err = p.retry(ctx, "the cluster metadata", func() error {
		m, err = src.Map(ctx)
		return err
	})
	return m, err
}
