package store

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

// receiving is the part of an [Install] that stores a stream of tables in the group's incoming directory. It holds that directory's lock.
type receiving struct {
	*Install
	dir    string
	task   *cpubudget.Task
	reader *scrubFile
	held   Inventory         // the content of the directory
	kept   map[TableSum]bool // nil after the first table has begun
	file   vfs.File          // of the table that is arriving; nil between tables
}

// receive locks the group's incoming directory, unless the install has already done so.
func (in *Install) receive() (err error) {
	if in.files != nil {
		return nil
	}
	g, s := in.g, in.g.s
	if err := s.fatal.Err(); err != nil {
		return err
	}
	if !g.incoming.mu.TryLock() {
		return chat.E("install", chat.Busy, fmt.Sprintf("Raft group %d is already receiving a snapshot", g.id), nil)
	}
	r := &receiving{Install: in, dir: s.incomingDir(g.id), task: s.copyTask(), held: Inventory{}, kept: map[TableSum]bool{}}
	r.reader, in.files = pacedReader(r.task, s.usable), r
	if g.incoming.verified == nil {
		g.incoming.verified = map[TableSum]keySpan{}
	}
	if err := s.fs.MkdirAll(r.dir, 0o700); err != nil {
		return in.tables.fail("create directory", err)
	}
	names, err := s.fs.List(r.dir)
	for _, name := range names {
		t, suffix, ok := parseIncoming(name)
		if !ok {
			continue
		}
		held := Held{Size: t.Size, Bytes: t.Size}
		if suffix != readySuffix {
			info, err := s.fs.Stat(s.fs.PathJoin(r.dir, name))
			if err != nil {
				return err
			}
			held.Bytes = max(min(uint64(info.Size()), t.Size), r.held[t.Sum].Bytes)
		}
		r.held[t.Sum] = held
	}
	return err
}

// Inventory returns the tables that a sender can leave out: those of interrupted installs, and those of the group's current state. It
// verifies them first, which can take long.
func (in *Install) Inventory(ctx context.Context) (Inventory, error) {
	if err := in.receive(); err != nil {
		return nil, err
	}
	r := in.files
	for sum, held := range r.held {
		t := Table{Sum: sum, Size: held.Size}
		if _, err := in.g.s.fs.Stat(r.path(t, readySuffix)); err == nil && ctx.Err() == nil {
			_ = r.finish(t) // a table that fails is sent again
		}
	}
	if index, _ := in.g.Applied(); index > 0 {
		if err := r.addCurrent(ctx); err != nil {
			in.g.s.log.Info("a snapshot will not reuse all table files of the replica", "group", uint32(in.g.id), "err", err)
		}
	}
	return r.held, context.Cause(ctx)
}

// addCurrent adds those of the replica's own tables that another replica can have too.
func (r *receiving) addCurrent(ctx context.Context) error {
	snap, err := r.g.Tables()
	if err != nil {
		return err
	}
	return errors.Join(r.link(ctx, snap), snap.Close())
}

// CopyFrom writes a snapshot of a group in another store of this process. It uses hard links to the tables where it can, and otherwise copies
// the tables or the rows.
func (in *Install) CopyFrom(ctx context.Context, from *GroupState) error {
	snap, err := from.Tables()
	if errors.Is(err, ErrRowsOnly) || IsNoSpace(err) {
		rows, err := from.Snapshot()
		if err != nil {
			return err
		}
		_, err = io.Copy(in, stoppableReader{rows, func(int) error { return context.Cause(ctx) }})
		return errors.Join(err, rows.Close())
	}
	if err != nil {
		return err
	}
	if err = in.receive(); err == nil {
		_ = in.files.link(ctx, snap) // Send supplies the remaining tables, and reports corruption
		err = snap.Send(ctx, in, SendOptions{Have: maps.Clone(in.files.held)})
	}
	return errors.Join(err, snap.Close())
}

// link adds the tables of a snapshot that can be ingested as they are.
func (r *receiving) link(ctx context.Context, snap *TableSnapshot) (err error) {
	own := snap.newSending(ctx, 0)
	for i := 0; err == nil && i < len(snap.tables); i++ {
		p := &snap.tables[i]
		if !p.Uniform {
			continue
		}
		if err = own.name(ctx, p); err != nil || r.held[p.Sum].Size > 0 {
			continue
		}
		if err = r.g.s.fs.Link(snap.path(p), r.path(p.Table, partSuffix)); err == nil && r.finish(p.Table) != nil {
			err = own.verify(ctx, p) // reports the damage
		}
		err = cmp.Or(err, context.Cause(ctx))
	}
	return err
}

func (r *receiving) path(t Table, suffix string) string {
	return r.g.s.fs.PathJoin(r.dir, incomingName(t)+suffix)
}

func (r *receiving) remove(t Table) error {
	delete(r.held, t.Sum)
	delete(r.g.incoming.verified, t.Sum)
	for _, suffix := range []string{partSuffix, readySuffix} {
		if err := r.g.s.fs.Remove(r.path(t, suffix)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// removeUnused removes the tables that the snapshot does not use, and returns the size of the remaining ones.
func (r *receiving) removeUnused() (remaining uint64, _ error) {
	for sum, held := range r.held {
		if r.kept[sum] {
			remaining += held.Bytes
		} else if err := r.remove(Table{Sum: sum, Size: held.Size}); err != nil {
			return 0, err
		}
	}
	r.kept = nil
	return remaining, nil
}

// table begins to store a table from an offset on.
func (r *receiving) table(t Table, offset uint64) (_ io.WriteCloser, err error) {
	need, s := t.Size-offset, r.g.s
	if r.kept != nil { // a copy that cannot finish must not fill the disk
		remaining, err := r.removeUnused()
		if err != nil {
			return nil, err
		}
		need = r.stream.header.Size - min(remaining, r.stream.header.Size)
	}
	if err := r.roomFor(need); err != nil {
		return nil, err
	}
	if offset == 0 { // the old file may be a link to a table in use
		err = r.remove(t)
	} else if r.held[t.Sum] != (Held{Size: t.Size, Bytes: offset}) {
		err = fmt.Errorf("the snapshot leaves out %d bytes of table %s: %w", offset, t.Sum, ErrIncomplete)
	}
	if err != nil {
		return nil, err
	}
	if offset < t.Size {
		if r.file, err = s.fs.OpenReadWrite(r.path(t, partSuffix), vfs.WriteCategoryUnspecified); err != nil {
			return nil, r.tables.fail("create table", err)
		}
	}
	return &arriving{r, t, int64(offset)}, nil
}

// arriving is a table that is being received.
type arriving struct {
	*receiving
	t      Table
	offset int64
}

// Write implements [io.Writer].
func (a *arriving) Write(p []byte) (n int, err error) {
	a.task.Resume()
	defer a.task.Pace()
	n, err = a.file.WriteAt(p, a.offset)
	if a.offset += int64(n); err == nil && a.offset%bytesPerSync < int64(n) {
		_, err = a.file.SyncTo(a.offset)
	}
	if err != nil {
		return n, a.tables.fail("write table", err)
	}
	a.received.Add(uint64(n))
	return n, nil
}

// Close implements [io.Closer].
func (a *arriving) Close() error {
	if f := a.file; f != nil {
		a.file = nil
		if err := f.Close(); err != nil {
			return a.tables.fail("close table", err)
		}
	}
	return a.finish(a.t)
}

// finish verifies a complete table and makes it ready for ingestion. If that fails, it removes the table, so that it is sent again.
func (r *receiving) finish(t Table) error {
	if _, ok := r.g.incoming.verified[t.Sum]; ok {
		return nil
	}
	r.task.Resume()
	span, err := r.prepare(t)
	if pebble.IsCorruptionError(err) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = Corrupt("received table "+t.Sum.String(), err)
	}
	if err != nil {
		return errors.Join(err, r.remove(t))
	}
	r.g.incoming.verified[t.Sum], r.held[t.Sum] = span, Held{Size: t.Size, Bytes: t.Size}
	return nil
}

// prepare verifies a complete table, and turns it into a file that Pebble can ingest. It returns the range of its keys.
func (r *receiving) prepare(t Table) (span keySpan, err error) {
	s, ctx := r.g.s, context.Background()
	path, ready := r.path(t, partSuffix), r.path(t, readySuffix)
	if _, err := s.fs.Stat(ready); err == nil {
		path, t.Uniform = ready, true
	}
	if err := s.verifyTable(ctx, path, r.reader); err != nil {
		return span, err
	}
	out := tables{s: s, fs: s.fs, prefix: installPrefix, group: r.g.id, limit: math.MaxUint64}
	err = s.openTable(ctx, path, func(table *sstable.Reader, it sstable.Iterator) error {
		props, err := table.ReadPropertiesBlock(ctx, nil)
		if err != nil {
			return err
		}
		var zero bool
		if span, zero, err = r.bounds(it, &props); err != nil {
			return err
		}
		if format, _ := table.TableFormat(); t.Uniform && zero && format == s.db.TableFormat() {
			return nil
		}
		if strings.Contains(props.CompressionStats, "ZSTD") {
			out.level = lastLevel - 1
		}
		return r.renumber(it, &out)
	})
	switch {
	case err != nil:
		out.remove()
		return span, err
	case len(out.paths) > 0:
		if err := errors.Join(s.fs.Rename(out.paths[0], ready), s.syncDir(r.dir)); err != nil {
			out.remove()
			return span, r.tables.fail("sync table", err)
		}
		if path == ready {
			return span, nil
		}
		return span, s.fs.Remove(path)
	case path != ready:
		if err := syncAndClose(s.fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)); err != nil {
			return span, r.tables.fail("sync table", err)
		}
		err = s.fs.Rename(path, ready)
	}
	return span, err
}

// bounds returns the range of a table's keys, and whether both ends have the sequence number 0, which ingestion requires.
func (r *receiving) bounds(it sstable.Iterator, props *sstable.Properties) (span keySpan, zero bool, _ error) {
	if row := it.First(); row != nil {
		span.first, zero = slices.Clone(row.K.UserKey), row.SeqNum() == 0
	}
	if err := it.Error(); err != nil {
		return span, false, err
	}
	if row := it.Last(); row != nil {
		span.last, zero = slices.Clone(row.K.UserKey), zero && row.SeqNum() == 0
	}
	prefix := groupKey(r.g.id)
	if it.Error() == nil && (!bytes.HasPrefix(span.first, prefix) || !bytes.HasPrefix(span.last, prefix) || props.NumRangeDeletions+props.NumRangeKeys() > 0) {
		return span, false, Corrupt("received table", fmt.Errorf("its rows are not those of Raft group %d", r.g.id))
	}
	return span, zero, it.Error()
}

// renumber copies the newest version of each row to a table without sequence numbers. Tables of the middle levels need this.
func (r *receiving) renumber(it sstable.Iterator, out *tables) error {
	var last []byte
	for row := it.First(); row != nil; row = it.Next() {
		if bytes.Equal(row.K.UserKey, last) {
			continue
		}
		last = append(last[:0], row.K.UserKey...)
		val, _, err := row.Value(nil)
		if err == nil {
			err = out.put(last, val, row.Kind() != pebble.InternalKeyKindSet && row.Kind() != pebble.InternalKeyKindSetWithDelete)
		}
		if err != nil {
			return err
		}
		r.task.Row()
	}
	return errors.Join(it.Error(), out.close())
}

// record returns the commit record of a complete stream.
func (r *receiving) record() (string, error) {
	spans, all := r.g.incoming.verified, slices.Clone(r.stream.tables.listing.Tables)
	slices.SortFunc(all, func(a, b Table) int {
		return cmp.Or(cmp.Compare(a.Layer, b.Layer), bytes.Compare(spans[a.Sum].first, spans[b.Sum].first))
	})
	var record strings.Builder
	for i, t := range all {
		record.WriteString(incomingName(t) + readySuffix)
		switch {
		case i == len(all)-1 || all[i+1].Layer != t.Layer:
			record.WriteString("\n")
		case bytes.Compare(spans[t.Sum].last, spans[all[i+1].Sum].first) >= 0:
			return "", Corrupt("snapshot", errors.New("two tables of one layer overlap"))
		default:
			record.WriteString(" ")
		}
	}
	return record.String() + ownFile + "\n", nil
}

// commit replaces the group's state with the received tables and the given table of the store's own rows.
func (r *receiving) commit(own string) error {
	g, s := r.g, r.g.s
	record, err := r.record()
	if err != nil {
		return err
	}
	if err := errors.Join(s.fs.Rename(own, s.fs.PathJoin(r.dir, ownFile)), s.syncDir(r.dir), s.syncDir(s.dir)); err != nil {
		return r.tables.fail("install state", err)
	}
	r.tables.paths, g.incoming.verified = nil, nil
	return g.swap("install state", func(pebble.KeyRange) error {
		if err := s.engine.await(func() error { return s.writeChecked(s.fs.PathJoin(r.dir, commitFile), []byte(record)) }); err != nil {
			return err
		}
		return s.ingestIncoming(g.id, record)
	})
}

// release unlocks the directory, and leaves its files for the next attempt.
func (r *receiving) release() {
	if r.file != nil {
		_ = r.file.Close() // the table is verified when it is complete
	}
	r.g.incoming.mu.Unlock()
}
