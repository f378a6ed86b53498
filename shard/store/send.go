package store

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

const aliveEvery = 2 * time.Second

// SendOptions configure [TableSnapshot.Send]. The zero value is usable.
type SendOptions struct {
	Have   Inventory
	Within time.Duration // for a backup, as in [Snapshot.InBackground]; 0 for a replica
}

// sending is one pass over the tables of a snapshot.
type sending struct {
	*TableSnapshot
	streamWriter
	file *scrubFile
	task *cpubudget.Task
	done uint64 // bytes of the tables that have been sent or left out

	inTable bool  // only data frames may be sent
	aliveAt int64 // when the last sign of life was sent, from mono.Now
}

func (t *TableSnapshot) newSending(ctx context.Context, within time.Duration) *sending {
	s := &sending{TableSnapshot: t, task: t.g.s.copyTask(), aliveAt: mono.Now()}
	if within > 0 {
		s.task = t.g.s.backupTask(within, func() float64 { return float64(s.done) / float64(t.listing.Size) })
	}
	s.file = pacedReader(s.task, func() error {
		if t.revoked.Load() {
			return errRevoked
		}
		if err := context.Cause(ctx); err != nil {
			return err
		}
		return s.showAlive()
	})
	return s
}

// showAlive sends an empty frame every few seconds while tables are verified, which can take longer than a receiver waits.
func (s *sending) showAlive() error {
	if s.to == nil || s.inTable || mono.Since(s.aliveAt) < aliveEvery {
		return nil
	}
	s.aliveAt = mono.Now()
	return s.send(frameRows, s.payload())
}

// Send writes the snapshot's stream. It verifies each table before it sends any of it, and reports corruption to [State.Damaged].
func (t *TableSnapshot) Send(ctx context.Context, to io.Writer, o SendOptions) error {
	s := t.newSending(ctx, o.Within)
	s.to = idleWriter{to, s.task}
	if err := s.begin(&t.listing); err != nil {
		return err
	}
	rows, bytes, err := s.sendRows()
	if err = errors.Join(err, t.closeRows()); err == nil {
		err = s.sendKept(ctx, o.Have)
	}
	for i := 0; err == nil && i < len(t.tables); i++ {
		err = s.sendTable(ctx, &t.tables[i], o.Have)
	}
	if err != nil {
		return err
	}
	return s.end(rows, bytes)
}

func (s *sending) sendRows() (rows, bytes uint64, _ error) {
	frame := s.payload()
	for _, r := range s.ranges {
		s.it.SetBounds(r[0], r[1])
		for ok := s.it.First(); ok; ok = s.it.Next() {
			val, err := s.it.ValueAndErr()
			if err != nil {
				return 0, 0, readError("snapshot", err)
			}
			key := s.it.Key()[fsm.GroupBytes:]
			rows, bytes = rows+1, bytes+rowBytes(len(key), len(val))
			if frame = appendRow(frame, key, val); len(frame) >= frameTarget {
				if err := s.send(frameRows, frame); err != nil {
					return 0, 0, err
				}
				frame = s.payload()
			}
			s.task.Row()
		}
		if err := s.it.Error(); err != nil {
			return 0, 0, readError("snapshot", err)
		}
	}
	return rows, bytes, s.send(frameRows, frame)
}

// sendKept tells the receiver which of its tables are still needed, so that it can remove the others first. They may contain deleted data.
func (s *sending) sendKept(ctx context.Context, have Inventory) error {
	sizes := make(map[uint64]bool, len(have))
	for _, held := range have {
		sizes[held.Size] = true
	}
	for i := range s.tables {
		p := &s.tables[i]
		if !sizes[p.Size] {
			continue
		}
		if err := s.name(ctx, p); err != nil {
			return err
		}
		if have[p.Sum].Size != p.Size {
			continue
		}
		if err := s.send(frameKeep, append(s.payload(), p.Sum[:]...)); err != nil {
			return err
		}
	}
	return nil
}

func (s *sending) sendTable(ctx context.Context, p *pinned, have Inventory) error {
	if err := s.name(ctx, p); err != nil {
		return err
	}
	defer func() { s.done += p.Size }()
	var offset uint64
	if held := have[p.Sum]; held.Size == p.Size {
		offset = min(held.Bytes, p.Size)
	}
	if offset == p.Size {
		return s.table(p.Table, offset, nil)
	}
	if err := s.verify(ctx, p); err != nil {
		return err
	}
	s.inTable = true
	defer func() { s.inTable = false }()
	return s.read(p, offset, func(content io.Reader) error { return s.table(p.Table, offset, content) })
}

// name sets the sum of a table. It reads the table only if the store does not remember its sum.
func (s *sending) name(ctx context.Context, p *pinned) error {
	var known bool
	if p.Sum, known = s.g.s.sumOf(p.number); known {
		return nil
	}
	if err := s.verify(ctx, p); err != nil {
		return err
	}
	return s.read(p, 0, func(content io.Reader) error {
		sum := sha256.New()
		if _, err := io.Copy(sum, content); err != nil {
			return err
		}
		sum.Sum(p.Sum[:0])
		s.g.s.rememberSum(p.number, p.Sum)
		return nil
	})
}

func (s *sending) verify(ctx context.Context, p *pinned) error {
	if p.verified {
		return nil
	}
	err := s.g.s.verifyTable(ctx, s.path(p), s.file)
	p.verified = err == nil
	return s.classify(p, err)
}

// read calls fn with the content of a table from an offset on.
func (s *sending) read(p *pinned, offset uint64, fn func(io.Reader) error) error {
	f, err := s.g.s.fs.Open(s.path(p))
	if err != nil {
		return s.classify(p, err)
	}
	content := stoppableReader{io.NewSectionReader(f, int64(offset), int64(p.Size-offset)), s.file.wait}
	return errors.Join(fn(content), f.Close())
}

func (s *sending) classify(p *pinned, err error) error {
	if err != nil && s.revoked.Load() {
		return errRevoked
	}
	if err = s.g.s.tableError(p.number, err); errors.Is(err, errReplaced) {
		return errRevoked
	}
	return err
}

// stoppableReader calls wait before each read, and fails with its error.
type stoppableReader struct {
	io.Reader
	wait func(bytes int) error
}

// Read implements [io.Reader].
func (r stoppableReader) Read(p []byte) (int, error) {
	if err := r.wait(len(p)); err != nil {
		return 0, err
	}
	return r.Reader.Read(p)
}

// idleWriter does not count the time of a write as a task's work, because most of it is spent waiting for the receiver.
type idleWriter struct {
	io.Writer
	task *cpubudget.Task
}

// Write implements [io.Writer].
func (w idleWriter) Write(p []byte) (int, error) {
	w.task.Pace()
	defer w.task.Resume()
	return w.Writer.Write(p)
}
