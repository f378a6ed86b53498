package simdisk

import (
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"time"
)

const (
	pageBytes   = 4096
	sectorBytes = 512 // the unit that a device writes atomically
)

// page is never modified, so copies of a disk share their pages. A nil page contains zeros.
type page = *[pageBytes]byte

// inode is a file or a directory, together with what is needed to undo its unsynced changes.
type inode struct {
	mode      fs.FileMode
	modified  time.Time
	renamedTo string // the target of the latest rename

	pages      []page
	size       int64
	syncedSize int64
	unsynced   map[int]page // the durable content of the pages that were written since the last sync
	dropped    map[int]page // the same for pages whose sync failed, which Linux does not try to write again

	entries map[string]*inode
	journal []change // since the last sync, oldest first
}

// change is an atomic change of a directory. It maps names to the inodes that they had before, or to nil.
type change map[string]*inode

func newInode(mode fs.FileMode) *inode {
	return &inode{mode: mode, modified: time.Now(), unsynced: map[int]page{}, dropped: map[int]page{}, entries: map[string]*inode{}}
}

// update applies a change to a directory, and returns the change that undoes it.
func (n *inode) update(c change) (undo change) {
	undo = change{}
	for name, to := range c {
		undo[name] = n.entries[name]
		if to == nil {
			delete(n.entries, name)
		} else {
			n.entries[name] = to
		}
	}
	return undo
}

// link changes a directory in a way that a power loss can undo.
func (n *inode) link(c change) { n.journal = append(n.journal, n.update(c)) }

func (n *inode) readAt(b []byte, offset int64) (done int) {
	b = b[:max(0, min(int64(len(b)), n.size-offset))]
	for done < len(b) {
		at := offset + int64(done)
		done += copy(b[done:], content(n.pages[at/pageBytes])[at%pageBytes:])
	}
	return done
}

var zeros [pageBytes]byte

func content(p page) page {
	if p == nil {
		return &zeros
	}
	return p
}

func (n *inode) writeAt(b []byte, offset int64) {
	if end := offset + int64(len(b)); len(b) > 0 && end > n.size {
		n.resize(end)
	}
	for len(b) > 0 {
		i, written := int(offset/pageBytes), min(len(b), pageBytes-int(offset%pageBytes))
		if n.pages[i] != nil || string(b[:written]) != string(zeros[:written]) { // preallocated files stay sparse
			next := *content(n.pages[i])
			copy(next[offset%pageBytes:], b)
			n.setPage(i, &next)
		}
		b, offset = b[written:], offset+int64(written)
	}
	n.modified = time.Now()
}

func (n *inode) setPage(i int, p page) {
	if durable, ok := n.dropped[i]; ok {
		n.unsynced[i] = durable
		delete(n.dropped, i)
	} else if _, ok := n.unsynced[i]; !ok {
		n.unsynced[i] = n.pages[i]
	}
	n.pages[i] = p
}

func pageCount(size int64) int { return int((size + pageBytes - 1) / pageBytes) }

// prefix returns a page with the first bytes of p, followed by zeros.
func prefix(p page, bytes int64) page {
	var first [pageBytes]byte
	copy(first[:bytes], content(p)[:])
	return &first
}

// resize extends a file with zeros, or truncates it. A truncation is durable at once.
func (n *inode) resize(size int64) {
	count := pageCount(size)
	if size < n.size {
		beyond := func(i int, _ page) bool { return i >= count }
		maps.DeleteFunc(n.unsynced, beyond)
		maps.DeleteFunc(n.dropped, beyond)
		n.pages = n.pages[:count]
		if rest := size % pageBytes; rest > 0 {
			n.pages[count-1] = prefix(n.pages[count-1], rest)
			for _, durable := range []map[int]page{n.unsynced, n.dropped} {
				if p, ok := durable[count-1]; ok {
					durable[count-1] = prefix(p, rest)
				}
			}
		}
	}
	n.pages = append(n.pages, make([]page, count-len(n.pages))...)
	n.size, n.syncedSize = size, min(n.syncedSize, size)
}

func (n *inode) sync() {
	n.syncedSize, n.journal = n.size, nil
	clear(n.unsynced)
}

func (n *inode) failSync() {
	maps.Copy(n.dropped, n.unsynced)
	clear(n.unsynced)
}

// clone copies a tree, including its unsynced changes. copies keeps hard links intact.
func (n *inode) clone(copies map[*inode]*inode) *inode {
	if n == nil || copies[n] != nil {
		return copies[n]
	}
	c := new(*n)
	copies[n] = c
	cloneAll := func(names map[string]*inode) map[string]*inode {
		names = maps.Clone(names)
		for name, child := range names {
			names[name] = child.clone(copies)
		}
		return names
	}
	c.pages, c.unsynced, c.dropped = slices.Clone(n.pages), maps.Clone(n.unsynced), maps.Clone(n.dropped)
	c.entries, c.journal = cloneAll(n.entries), nil
	for _, undo := range n.journal {
		c.journal = append(c.journal, cloneAll(undo))
	}
	return c
}

// losePower undoes unsynced changes in a tree. Each directory keeps a prefix of its changes, and each file any subset of its sectors.
func (n *inode) losePower(rnd *rand.Rand, survival float64) {
	for len(n.journal) > 0 && rnd.Float64() >= survival {
		n.update(n.journal[len(n.journal)-1])
		n.journal = n.journal[:len(n.journal)-1]
	}
	for _, i := range slices.Sorted(maps.Keys(n.unsynced)) {
		mixed := *content(n.unsynced[i])
		for at := 0; at < pageBytes; at += sectorBytes {
			if rnd.Float64() < survival {
				copy(mixed[at:at+sectorBytes], content(n.pages[i])[at:])
			}
		}
		n.pages[i] = &mixed
	}
	for i, durable := range n.dropped {
		n.pages[i] = durable
	}
	clear(n.dropped)
	if n.size > n.syncedSize && rnd.Float64() >= survival {
		n.resize(n.syncedSize)
	}
	n.sync()
	for _, name := range slices.Sorted(maps.Keys(n.entries)) {
		n.entries[name].losePower(rnd, survival)
	}
}

// info implements [fs.FileInfo].
type info struct {
	name     string
	size     int64
	mode     fs.FileMode
	modified time.Time
}

func (n *inode) info(name string) info { return info{name, n.size, n.mode, n.modified} }

func (i info) Name() string       { return i.name }
func (i info) Size() int64        { return i.size }
func (i info) Mode() fs.FileMode  { return i.mode }
func (i info) ModTime() time.Time { return i.modified }
func (i info) IsDir() bool        { return i.mode.IsDir() }
func (i info) Sys() any           { return nil }
