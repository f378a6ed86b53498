package backup

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"sort"
	"sync"
)

// fileIndex is a sorted map from attachment objects to a [fileInfo], whose memory does not depend on their number. It is a minimal
// log-structured merge tree: each full batch is sorted into a run in a temporary file, and runs of similar size are merged. Pebble would
// cost more CPU time, and a crash would leave its directory behind.
//
// The files are not encrypted, because they reveal only what a listing of the repository does. The methods are safe for concurrent use.
type fileIndex struct {
	space *tempSpace

	mu       sync.Mutex // guards the fields below
	batch    []fileRecord
	position map[fileID]int32 // in batch
	runs     []*fileRun       // oldest first
	window   [windowRecords * recordBytes]byte
}

// fileInfo is what a [fileIndex] stores about an object.
type fileInfo struct {
	size int64
	tag  int64 // defined by the owner of the index
}

const (
	recordBytes   = fileIDBytes + 16
	windowRecords = 128 // the most that a lookup reads at once
)

// fileRecord is an encoded [fileID] and [fileInfo].
type fileRecord [recordBytes]byte

func recordOf(id fileID, info fileInfo) (r fileRecord) {
	copy(r[:], id[:])
	binary.LittleEndian.PutUint64(r[fileIDBytes:], uint64(info.size))
	binary.LittleEndian.PutUint64(r[fileIDBytes+8:], uint64(info.tag))
	return r
}

func (r *fileRecord) id() *fileID { return (*fileID)(r[:]) }

func (r *fileRecord) info() fileInfo {
	return fileInfo{size: int64(binary.LittleEndian.Uint64(r[fileIDBytes:])), tag: int64(binary.LittleEndian.Uint64(r[fileIDBytes+8:]))}
}

func (id *fileID) compare(other *fileID) int { return bytes.Compare(id[:], other[:]) }

func (s *tempSpace) newIndex() *fileIndex { return &fileIndex{space: s, position: map[fileID]int32{}} }

func (x *fileIndex) close() {
	for _, run := range x.runs {
		run.file.close()
	}
}

// put adds an object, or replaces its information.
func (x *fileIndex) put(id fileID, info fileInfo) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if i, ok := x.position[id]; ok {
		x.batch[i] = recordOf(id, info)
		return nil
	}
	x.position[id] = int32(len(x.batch))
	x.batch = append(x.batch, recordOf(id, info))
	if len(x.batch) < x.space.batchFiles {
		return nil
	}
	return x.flush()
}

func (x *fileIndex) get(id fileID) (info fileInfo, found bool, err error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if i, ok := x.position[id]; ok {
		return x.batch[i].info(), true, nil
	}
	for _, run := range slices.Backward(x.runs) {
		if info, found, err = run.find(id, x.window[:]); found || err != nil {
			break
		}
	}
	return info, found, err
}

// compact merges everything into one run, so that a lookup takes one read.
func (x *fileIndex) compact() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.flush(); err != nil {
		return err
	}
	for len(x.runs) > 1 {
		if err := x.mergeNewest(); err != nil {
			return err
		}
	}
	return nil
}

// each visits the objects in the order of their names, until the function `visit` fails. The index must not be changed meanwhile.
func (x *fileIndex) each(visit func(fileID, fileInfo) error) error {
	if err := x.compact(); err != nil || len(x.runs) == 0 {
		return err
	}
	from := x.runs[0].read()
	for ; from.record != nil; from.advance() {
		if err := visit(*from.record.id(), from.record.info()); err != nil {
			return err
		}
	}
	return from.err
}

// flush moves the batch to a run. Most listings and all lists of names are already sorted, so a batch extends the newest run if it can.
func (x *fileIndex) flush() error {
	if len(x.batch) == 0 {
		return nil
	}
	sort.Sort(recordsByID(x.batch))
	extends := len(x.runs) > 0 && x.runs[len(x.runs)-1].last.compare(x.batch[0].id()) < 0
	if !extends {
		// Each run is kept more than twice as large as the next. That bounds their number, and the space that replaced records take.
		for n := len(x.runs); n > 1 && x.runs[n-2].records() <= 2*x.runs[n-1].records(); n-- {
			if err := x.mergeNewest(); err != nil {
				return err
			}
		}
		x.runs = append(x.runs, x.newRun())
	}
	for i := range x.batch {
		x.runs[len(x.runs)-1].add(&x.batch[i])
	}
	x.batch = x.batch[:0]
	clear(x.position)
	return nil
}

// recordsByID implements [sort.Interface]. Unlike [slices.SortFunc], it does not copy the records that it compares.
type recordsByID []fileRecord

func (r recordsByID) Len() int           { return len(r) }
func (r recordsByID) Less(i, j int) bool { return r[i].id().compare(r[j].id()) < 0 }
func (r recordsByID) Swap(i, j int)      { r[i], r[j] = r[j], r[i] }

// mergeNewest replaces the two newest runs with one.
func (x *fileIndex) mergeNewest() error {
	kept, pair := x.runs[:len(x.runs)-2], x.runs[len(x.runs)-2:]
	merged, older, newer := x.newRun(), pair[0].read(), pair[1].read()
	for older.record != nil || newer.record != nil {
		from := newer // which also wins if both have the object
		if newer.record == nil || older.record != nil && older.record.id().compare(newer.record.id()) < 0 {
			from = older
		}
		if merged.records() == 0 || merged.last != *from.record.id() {
			merged.add(from.record)
		}
		from.advance()
	}
	if err := errors.Join(older.err, newer.err); err != nil {
		merged.file.close()
		return err
	}
	pair[0].file.close()
	pair[1].file.close()
	clear(pair)
	x.runs = append(kept, merged)
	return nil
}

// fileRun is a sorted sequence of records. IDs are hashes, so a fixed number of equal ranges divides them evenly.
type fileRun struct {
	file   *tempFile
	ranges uint64
	starts []int64 // position of the first record of each range, up to the range of the last record
	last   fileID
}

func (x *fileIndex) newRun() *fileRun {
	return &fileRun{file: x.space.newFile(), ranges: uint64(x.space.batchFiles)}
}

func (r *fileRun) records() int64 { return r.file.size() / recordBytes }

func (r *fileRun) rangeOf(id *fileID) int {
	return int(uint64(binary.BigEndian.Uint32(id[:])) * r.ranges >> 32)
}

// add appends a record, which must sort after the others.
func (r *fileRun) add(record *fileRecord) {
	for in := r.rangeOf(record.id()); len(r.starts) <= in; {
		r.starts = append(r.starts, r.records())
	}
	r.file.append(record[:])
	r.last = *record.id()
}

// find looks up an object. It bisects the object's range until the rest fits into the buffer `window`.
func (r *fileRun) find(id fileID, window []byte) (info fileInfo, found bool, err error) {
	in := r.rangeOf(&id)
	if in >= len(r.starts) {
		return info, false, nil
	}
	begin, end := r.starts[in], r.records()
	if in+1 < len(r.starts) {
		end = r.starts[in+1]
	}
	at := func(i int) *fileRecord { return (*fileRecord)(window[i*recordBytes:]) }
	for end-begin > windowRecords {
		middle := (begin + end) / 2
		if _, err := r.file.ReadAt(at(0)[:], middle*recordBytes); err != nil {
			return info, false, err
		}
		if id.compare(at(0).id()) < 0 {
			end = middle
		} else {
			begin = middle
		}
	}
	if _, err := r.file.ReadAt(window[:(end-begin)*recordBytes], begin*recordBytes); err != nil {
		return info, false, err
	}
	i, found := sort.Find(int(end-begin), func(i int) int { return id.compare(at(i).id()) })
	if found {
		info = at(i).info()
	}
	return info, found, nil
}

// runReader reads the records of a run in order.
type runReader struct {
	from   *bufio.Reader
	record *fileRecord // valid until the next call of advance; nil at the end and after an error
	err    error
}

func (r *fileRun) read() *runReader {
	reader := &runReader{from: r.file.reader()}
	reader.advance()
	return reader
}

func (r *runReader) advance() {
	if r.record != nil {
		_, _ = r.from.Discard(recordBytes) // cannot fail after Peek
		r.record = nil
	}
	switch b, err := r.from.Peek(recordBytes); {
	case err == nil:
		r.record = (*fileRecord)(b)
	case !errors.Is(err, io.EOF):
		r.err = err
	}
}
