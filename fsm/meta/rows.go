package meta

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// The rows of area fsm.AreaMeta, after its prefix. Every value is sealed.
const (
	rowAdmin   byte = 'a' // one row: the first administrator
	rowBalance byte = 'b' // one row: what operators have asked of the slots
	rowCluster byte = 'c' // one row: cluster id, epoch, token
	rowGroup   byte = 'g' // ‖ group u32 BE
	rowTrust   byte = 'k' // one row: the authorities, with their keys
	rowAudit   byte = 'l' // ‖ number of the record u64 BE
	rowMoves   byte = 'm' // one row: the moves of slots that are under way
	rowNode    byte = 'n' // ‖ node id
	rowSlots   byte = 's' // one row: runs of slots
	rowToken   byte = 't' // ‖ id of a one-use join token
	rowRemoved byte = 'x' // ‖ node id that may never come back
)

func key(kind byte, id string) []byte {
	return append(append(fsm.AppendPrefix(nil, uint32(shard.Meta), fsm.AreaMeta), kind), id...)
}

func groupKey(g shard.GroupID) []byte {
	return binary.BigEndian.AppendUint32(key(rowGroup, ""), uint32(g))
}

// get reads a sealed row; the value is a copy.
func get(r fsm.Reader, key []byte) (val []byte, ok bool, err error) {
	val, ok, err = r.Get(key)
	if err != nil || !ok {
		return nil, false, err
	}
	if val, err = fsm.VerifyChecksum(key, val); err != nil {
		return nil, false, err
	}
	return slices.Clone(val), true, nil
}

func set(w fsm.Writer, key, val []byte) error { return w.Set(key, fsm.AppendChecksum(key, val)) }

// cluster is the row about the whole.
type cluster struct {
	id    string
	epoch uint64
	token TokenHash

	listIndex     uint64 // see [shard.Map.ListIndex]; feature level 6
	preferredZone string // feature level 9
}

// Walk implements [fsm.Walker].
func (c *cluster) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.id)
	fsm.Uint(f, 2, &c.epoch, math.MaxUint64)
	fsm.Hash(f, 3, c.token[:])
	fsm.Uint(f, 4, &c.listIndex, math.MaxInt64)
	fsm.Text(f, 5, &c.preferredZone)
}

func readRow[T any](r fsm.Reader, key []byte, decode func([]byte) (T, error)) (row T, ok bool, err error) {
	val, ok, err := get(r, key)
	if err != nil || !ok {
		return row, false, err
	}
	row, err = decode(val)
	return row, true, corrupt(err)
}

func readCluster(r fsm.Reader) (cluster, bool, error) {
	return readRow(r, key(rowCluster, ""), fsm.Read[cluster])
}

func readNode(r fsm.Reader, id shard.NodeID) (shard.Node, bool, error) {
	return readRow(r, key(rowNode, string(id)), shard.DecodeNode)
}

func readGroup(r fsm.Reader, id shard.GroupID) (shard.Group, bool, error) {
	g, ok, err := readRow(r, groupKey(id), shard.DecodeGroup)
	g.ID = id
	return g, ok, err
}

func corrupt(err error) error {
	if err == nil {
		return nil
	}
	return chat.E("read meta row", chat.Corrupt, "a stored row of cluster metadata cannot be decoded", err)
}

// rows calls fn for every sealed row of one kind.
func rows(r fsm.Reader, kind byte, fn func(val []byte) error) error {
	return r.Scan(key(kind, ""), key(kind+1, ""), false, func(k, v []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(k, v)
		if err != nil {
			return false, err
		}
		return true, fn(val)
	})
}

// Read reads the map. ok is false before the bootstrap.
func Read(r fsm.Reader) (m *shard.Map, ok bool, err error) {
	c, ok, err := readCluster(r)
	if err != nil || !ok {
		return nil, false, err
	}
	level, err := fsm.ReadLevel(r, uint32(shard.Meta))
	if err != nil {
		return nil, false, err
	}
	t, err := readTrust(r)
	if err != nil {
		return nil, false, err
	}
	out := shard.Map{Cluster: c.id, Epoch: c.epoch, Level: uint32(level), Trust: t.public(), ListIndex: c.listIndex, PreferredZone: c.preferredZone}
	err = errors.Join(
		rows(r, rowNode, func(val []byte) error {
			n, err := shard.DecodeNode(val)
			out.Nodes = append(out.Nodes, n)
			return err
		}),
		rows(r, rowGroup, func(val []byte) error {
			g, err := shard.DecodeGroup(val)
			g.ID = shard.GroupID(min(len(out.Groups), math.MaxUint16))
			out.Groups = append(out.Groups, g)
			return err
		}))
	if err != nil {
		return nil, false, err
	}
	if out.Moves, out.MovesPaused, err = readMoves(r); err != nil {
		return nil, false, err
	}
	if out.Balance, err = readBalance(r); err != nil {
		return nil, false, err
	}
	slots, err := readSlots(r)
	if err != nil {
		return nil, false, err
	}
	m, err = shard.New(out, slots)
	return m, err == nil, corrupt(err)
}

func readSlots(r fsm.Reader) ([]shard.GroupID, error) {
	val, _, err := get(r, key(rowSlots, ""))
	if err != nil {
		return nil, err
	}
	slots := make([]shard.GroupID, 0, shard.Slots)
	err = shard.EachField(val, func(_ protowire.Number, v uint64, _ []byte) (err error) {
		slots, err = shard.AddRun(slots, v)
		return err
	})
	return slots, corrupt(err)
}
