package move

import (
	"bytes"
	"math"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Limits for one read from a [Source].
const (
	pageBytesMax = fsm.CommandBytesMax - 16<<10 // leaves space for the Position in the command
	rowOverhead  = 16                           // maximum encoding overhead of one row, in bytes
	followMax    = 2048                         // journal records per page; their keys must fit into one [Drop]
	looksMax     = 64 << 10                     // rows scanned, including rows of other slots
)

// View is a consistent snapshot of a Raft group's state that includes the rows that a slot move hides from other readers.
type View interface {
	fsm.Reader
	Index() uint64 // the index of the last Raft log entry that the view includes
}

// Source reads the data for the commands of a slot move (rows, checksums and keys) from a [View].
type Source struct {
	View    View
	Group   uint32
	Holding *fsm.SlotOwnership // the slot ownership in View
}

// Page is the next [Import] command of a slot move, together with information about how far the copying has progressed.
type Page struct {
	Import
	Bytes    int      // total size of the page's rows
	Copied   int      // size of the rows that are copied for the first time, excluding replayed changes
	Followed []string // keys of the journal records that this page replays
	Current  bool     // the page reaches the end of the journal
	Complete bool     // after this page, the target has all rows of the slots as of this view
	Empty    bool     // the page makes no progress and need not be sent
}

func (p *Page) add(key, val []byte) bool {
	size := len(key) + len(val) + rowOverhead
	if len(p.Rows) == rowsMax || len(p.Rows) > 0 && p.Bytes+size > pageBytesMax {
		return false
	}
	p.Rows = append(p.Rows, Row{slices.Clone(key), slices.Clone(val)})
	p.Bytes += size
	return true
}

// Page reads the page that follows the given position. The page starts with rows that have changed since they were
// copied, so that a deletion reaches the target without waiting for the end of the copy. It continues with about
// copyBytes of rows that have not been copied yet.
func (s Source) Page(at Position, copyBytes int) (Page, error) {
	p := Page{Import: Import{Move: s.Holding.Move, To: at}}
	p.To.Pages, p.To.Index = at.Pages+1, s.View.Index()
	var err error
	if p.Current, err = s.follow(&p); err != nil {
		return p, err
	}
	changes := p.Bytes
	p.To.Row, err = s.scan(fsm.RangesOf(s.Group, &s.Holding.Slots), at.Row, func(key, val []byte) (bool, error) {
		if p.Bytes-changes >= copyBytes {
			return false, nil
		}
		moves, err := s.moves(key)
		return !moves || p.add(key[fsm.GroupBytes:], val), err
	})
	p.Copied = p.Bytes - changes
	p.Complete = p.Current && AtEnd(p.To.Row)
	p.Empty = len(p.Followed) == 0 && bytes.Equal(p.To.Row, at.Row)
	return p, err
}

// follow adds to the page p the rows that have changed during the slot move, as listed in the move's journal. It reports
// whether it reached the end of the journal.
func (s Source) follow(p *Page) (current bool, err error) {
	from := fsm.JournalKey(nil, s.Group, 0)
	if len(p.To.Journal) > 0 {
		from = inGroup(s.Group, p.To.Journal)
	}
	notes, err := s.journal(from, followMax)
	if err != nil {
		return false, err
	}
	added := make(map[string]bool)
	for _, note := range notes {
		if key := note[fsm.JournalKeyBytes:]; key < string(p.To.Row) && !added[key] { // the copy will read later rows when it reaches them
			val, _, err := s.View.Get(inGroup(s.Group, key))
			if err != nil || !p.add([]byte(key), val) {
				return false, err
			}
			added[key] = true
		}
		p.Followed = append(p.Followed, note[fsm.GroupBytes:])
		p.To.Journal = append([]byte(note[fsm.GroupBytes:]), 0)
	}
	return len(notes) < followMax, nil
}

// journal returns the keys of journal records (the list of rows changed during the slot move), starting at the key `from`. The
// parameter `most` limits the number of results.
func (s Source) journal(from []byte, most int) (notes []string, err error) {
	err = s.View.Scan(from, fsm.JournalKey(nil, s.Group, math.MaxUint64), false, func(key, _ []byte) (bool, error) {
		notes = append(notes, string(key))
		return len(notes) < most, nil
	})
	return notes, err
}

// JournalRows returns the number of journal records (the list of rows changed during the slot move). It stops counting at `most`.
func (s Source) JournalRows(most int) (n int, err error) {
	err = s.View.Scan(fsm.JournalKey(nil, s.Group, 0), fsm.JournalKey(nil, s.Group, math.MaxUint64), false, func(_, _ []byte) (bool, error) {
		n++
		return n < most, nil
	})
	return n, err
}

func (s Source) moves(key []byte) (bool, error) {
	slot, moves, err := fsm.SlotOfRow(key[fsm.GroupBytes:])
	return moves && s.Holding.Slots.Has(slot), err
}

// AtEnd reports whether a scan is complete, given `next`, the resume key that the scan returned.
func AtEnd(next []byte) bool { return len(next) > 0 && next[0] == fsm.AreaEnd }

// scan calls the function `take` for each row in the given key ranges, starting at the key `from`. It stops when `take` returns
// false or looksMax rows have been scanned, and returns the key at which to resume. The keys `from` and `next` do not include
// the group prefix.
func (s Source) scan(ranges []fsm.Range, from []byte, take func(key, val []byte) (bool, error)) (next []byte, err error) {
	start, looks := inGroup(s.Group, from), 0
	for _, r := range ranges {
		if bytes.Compare(r.Upper, start) <= 0 {
			continue
		}
		if bytes.Compare(r.Lower, start) < 0 {
			r.Lower = start
		}
		err = s.View.Scan(r.Lower, r.Upper, false, func(key, val []byte) (taken bool, err error) {
			if looks++; looks <= looksMax {
				taken, err = take(key, val)
			}
			if !taken {
				next = slices.Clone(key[fsm.GroupBytes:])
			}
			return taken, err
		})
		if err != nil || next != nil {
			return next, err
		}
	}
	return []byte{fsm.AreaEnd}, nil
}

// Count adds the next batch of rows of the moving slots to the running checksum `sum`. It reads at most `most` rows, starting at the
// key `from`, and returns the key at which to resume. It verifies the checksum of each row.
func (s Source) Count(sum *Sum, from []byte, most int) (next []byte, err error) {
	return s.scan(fsm.RangesOf(s.Group, &s.Holding.Slots), from, func(key, val []byte) (bool, error) {
		if most--; most < 0 {
			return false, nil
		}
		moves, err := s.moves(key)
		if moves {
			val, err = fsm.VerifyChecksum(key, val)
			sum.add(key[fsm.GroupBytes:], val)
		}
		return true, err
	})
}

// Recount updates `sum`, a checksum of the moving rows before the key `end` in an older snapshot, to match the current snapshot. It
// rereads only the rows that the slot move's journal lists as changed.
func (s Source) Recount(sum *Sum, older View, end []byte) error {
	notes, err := s.journal(fsm.JournalKey(nil, s.Group, older.Index()+1), math.MaxInt)
	if err != nil {
		return err
	}
	counted := make(map[string]bool)
	for _, note := range notes {
		name := note[fsm.JournalKeyBytes:]
		if counted[name] || name >= string(end) {
			continue
		}
		counted[name] = true
		key := inGroup(s.Group, name)
		content, ok, err := open(older, key)
		if ok {
			sum.remove(key[fsm.GroupBytes:], content)
		}
		if err == nil {
			content, ok, err = open(s.View, key)
		}
		if err != nil {
			return err
		}
		if ok {
			sum.add(key[fsm.GroupBytes:], content)
		}
	}
	return nil
}

// Leftovers returns a command that deletes the next batch of rows left over from the move, starting at the key `from`. It also
// returns the key at which to resume.
func (s Source) Leftovers(from []byte, most int) (c Drop, next []byte, err error) {
	ranges := []fsm.Range{{Lower: moveKey(s.Group, 0), Upper: moveKey(s.Group, 0xff)}}
	if s.Holding.HidesSlots() {
		ranges = append(ranges, fsm.RangesOf(s.Group, &s.Holding.Slots)...)
		slices.SortFunc(ranges, func(a, b fsm.Range) int { return bytes.Compare(a.Lower, b.Lower) })
	}
	c.Move = s.Holding.Move
	size := 0
	next, err = s.scan(ranges, from, func(key, _ []byte) (bool, error) {
		if len(c.Keys) >= min(most, rowsMax) || size+len(key)+rowOverhead > pageBytesMax {
			return false, nil
		}
		if s.Holding.Hides(key) {
			c.Keys = append(c.Keys, string(key[fsm.GroupBytes:]))
			size += len(key) + rowOverhead
		}
		return true, nil
	})
	return c, next, err
}

// AuthorsIndexed reports whether a Raft group has completed its author index, so that a group that receives its slots need not search
// them. It returns false below feature level 7, where [Activate] cannot carry the result.
func AuthorsIndexed(r fsm.Reader, group uint32) (bool, error) {
	if level, err := fsm.ReadLevel(r, group); err != nil || level < fsm.Level7 {
		return false, err
	}
	at, err := rows.ReadAuthorBackfill(r, group)
	return at.Done, err
}
