package changes

import (
	"encoding/binary"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

const op = "read changes"

// Offset is a position in the change index of one slot. A reader at offset n has seen the entries before n.
type Offset uint64

// OffsetMax is greater than every offset that is in use.
const OffsetMax Offset = math.MaxInt64

// slotState is the row that describes the index of one slot. A slot that has never been enabled has no such row.
type slotState struct {
	Enabled bool
	Floor   Offset // readers before this offset have expired
	Trimmed Offset // the runs up to this offset have been deleted; scans start here to avoid the tombstones
}

func (s *slotState) walk(c *flat.Codec) {
	c.Flags(&s.Enabled)
	flat.Uint(c, &s.Floor)
	flat.Uint(c, &s.Trimmed)
}

// run is a row of the index: consecutive entries of one conversation that one Raft log entry appended. Its key has the offset after its
// last entry, so that one seek finds the run that contains any offset.
type run struct {
	End    Offset // from the key
	Conv   chat.ConvID
	First  chat.Seq
	Count  uint64
	TimeMS int64 // when the entries were committed, which is not their own time if they were imported
}

func (r *run) walk(c *flat.Codec) {
	flat.Str8(c, &r.Conv)
	flat.Uint(c, &r.First)
	flat.Uint(c, &r.Count)
	flat.Uint(c, &r.TimeMS)
}

func (r *run) start() Offset { return r.End - Offset(r.Count) }

const stateLetter = 'K'

func stateKey(group uint32, s shard.Slot) []byte {
	return fsm.AppendSlot(rows.GroupKey(group, stateLetter, ""), s)
}

// The store's write buffer keeps keys with the same first 22 bytes in one chain, which is cheap to extend and to scan (see package rowbuf).
// The padding makes the runs of a slot such a chain. It takes almost no space on disk, where keys are prefix-compressed.
const (
	runKeyPadding = 15
	runKeyBytes   = fsm.GroupBytes + 1 + 2 + runKeyPadding + 8
)

func runKey(dst []byte, group uint32, s shard.Slot, end Offset) []byte {
	dst = fsm.AppendSlot(fsm.AppendPrefix(dst, group, fsm.AreaChange), s)
	return binary.BigEndian.AppendUint64(append(dst, make([]byte, runKeyPadding)...), uint64(end))
}

func errMalformed() error { return rows.Corrupt(op, "a stored row of the change index is malformed") }

func decodeState(key, val []byte) (s slotState, err error) {
	body, err := fsm.VerifyChecksum(key, val)
	if err == nil && !flat.Decode(body, s.walk) {
		err = errMalformed()
	}
	return s, err
}

func decodeRun(key, val []byte) (r run, err error) {
	body, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return r, err
	}
	c := flat.Reader(body)
	r.walk(c)
	if !c.OK() || len(key) != runKeyBytes {
		return r, errMalformed()
	}
	r.End = Offset(binary.BigEndian.Uint64(key[runKeyBytes-8:]))
	return r, nil
}

func readState(r fsm.Reader, group uint32, s shard.Slot) (slotState, error) {
	key := stateKey(group, s)
	val, ok, err := r.Get(key)
	if err != nil || !ok {
		return slotState{}, err
	}
	return decodeState(key, val)
}

// readStates returns the state of every slot that has ever been enabled.
func readStates(r fsm.Reader, group uint32) (map[shard.Slot]slotState, error) {
	states := make(map[shard.Slot]slotState)
	err := r.Scan(stateKey(group, 0), rows.GroupKey(group, stateLetter+1, ""), false, func(key, val []byte) (bool, error) {
		slot, _, err := fsm.SlotOfRow(key[fsm.GroupBytes:])
		if err == nil {
			states[slot], err = decodeState(key, val)
		}
		return true, err
	})
	return states, err
}

// scanRuns calls fn for the runs of a slot that end after an offset, until fn returns false. fn must not use r.
func scanRuns(r fsm.Reader, group uint32, s shard.Slot, after Offset, reverse bool, fn func(run) bool) error {
	return r.Scan(runKey(nil, group, s, after+1), runKey(nil, group, s, OffsetMax), reverse, func(key, val []byte) (bool, error) {
		found, err := decodeRun(key, val)
		return err == nil && fn(found), err
	})
}

// readEnd returns the offset that the slot's next entry will get.
func readEnd(r fsm.Reader, group uint32, s shard.Slot, state slotState) (Offset, error) {
	end := state.Floor
	err := scanRuns(r, group, s, state.Floor, true, func(last run) bool {
		end = last.End
		return false
	})
	return end, err
}

// End returns the offset that the next entry of a slot will get.
func End(r fsm.Reader, group uint32, s shard.Slot) (Offset, error) {
	state, err := readState(r, group, s)
	if err != nil {
		return 0, err
	}
	return readEnd(r, group, s, state)
}

// HasBefore reports whether the index of a slot still has an entry before an offset.
func HasBefore(r fsm.Reader, group uint32, s shard.Slot, offset Offset) (has bool, err error) {
	state, err := readState(r, group, s)
	if err != nil {
		return false, err
	}
	err = scanRuns(r, group, s, state.Trimmed, false, func(first run) bool {
		has = first.start() < offset
		return false
	})
	return has, err
}

// Position is an offset in one slot.
type Position struct {
	Slot   shard.Slot
	Offset Offset
}

// Walk implements [fsm.Walker].
func (p *Position) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &p.Slot, shard.Slots-1)
	fsm.Uint(f, 2, &p.Offset, uint64(OffsetMax)-1)
}
