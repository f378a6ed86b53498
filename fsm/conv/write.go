package conv

import (
	"encoding/binary"
	"math/bits"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/merkle"
)

// write gives an accepted entry its place: seq, msg_no, time and leaf, its row,
// and at each checkpoint what waits for one. All checks were made. sender is the
// lasting copy of the id in v.
func (m *Machine) write(h *hot, sender chat.UserID, v *rows.View) (fsm.Result, error) {
	if v.Type != chat.Message {
		m.fillRoots() // who is removed by it gets no root that reaches further
	}
	seq := h.Seq + 1
	salt, err := m.salt(h, v.Type)
	if err != nil {
		return fsm.Result{}, err
	}
	v.TimeMS, v.MsgNo, v.Salt = m.stamp(h), h.MsgNo, salt
	if m.appended != nil {
		m.appended()
	}
	if v.Type == chat.Message {
		v.MsgNo++
	}
	if m.importedMS != 0 {
		v.TimeMS, v.ClientID = m.importedMS, chat.ClientID{}
	}
	if !v.ClientID.IsZero() {
		v.Capitals = m.capitals
	}
	if m.device != "" {
		v.Device = []byte(m.device)
	}
	m.entryKey = h.Prefix.EntryKey(m.entryKey[:0], seq)
	key := m.entryKey
	form := rows.FormPlain
	if seq%rows.CheckpointEvery == 0 {
		form = rows.FormCheckpoint
		if err := h.ids.Complete(m.tx.W); err != nil {
			return fsm.Result{}, err
		}
	}
	val := rows.AppendRow(m.val[:0], form, seq, v, &h.Seed)

	leaf := m.scratch.Hash(string(h.ID), seq, v)
	m.nodes = h.Tree.AppendNodes(leaf, rows.NodeLevel, m.nodes[:0])
	if h.Tree.Size() != uint64(seq) {
		return fsm.Result{}, invariant.Broken("the number of Merkle tree leaves does not match the number of entries",
			"conv", h.ID, "leaves", h.Tree.Size(), "seq", seq)
	}
	peaks := h.Tree.Peaks() // they cover every entry, and are cheaper than the root
	for i := range peaks {
		m.tx.Digest += binary.LittleEndian.Uint64(peaks[i][:])
	}
	if !v.ClientID.IsZero() {
		h.ids.Add(rows.RecentID{ID: v.ClientID, Sender: sender, Seq: seq})
	}
	if form == rows.FormCheckpoint {
		h.Seed = rows.Seed{} // the run is complete
		if val, err = m.appendCheckpoint(val, h, seq, v.TimeMS); err != nil {
			return fsm.Result{}, err
		}
	}
	m.val = fsm.AppendChecksum(key, val)
	if err := m.tx.W.Set(key, m.val); err != nil {
		return fsm.Result{}, err
	}
	if m.tx.Level >= fsm.Level5 {
		if err := m.indexAuthor(h, sender, v); err != nil {
			return fsm.Result{}, err
		}
	}
	if err := m.advance(h, v); err != nil {
		return fsm.Result{}, err
	}
	if m.tx.Sink != nil && (m.tx.Listener == nil || m.tx.Listener.Listens(h.ID)) {
		if err := m.notify(h, seq, v); err != nil {
			return fsm.Result{}, err
		}
	}
	res := fsm.Result{Ack: chat.Ack{Seq: seq, MsgNo: v.MsgNo, TimeMS: v.TimeMS}}
	switch {
	case !m.tx.Want, m.importedMS != 0: // an imported entry has no acknowledgment
	case v.Type == chat.Message:
		m.awaitRoot(h)
	default:
		res.Ack.Root, res.Ack.RootSize = h.root()
	}
	if cap(m.val) > valRoomMax {
		m.val, m.scratch.Buf = nil, nil
	}
	return res, nil
}

// advance makes the entry that was just written the newest.
func (m *Machine) advance(h *hot, v *rows.View) error {
	if m.tx.Level >= fsm.Level3 {
		if h.annotated.EndsRun(h.HeadInfo, v) {
			if err := m.put(h.Prefix.Numbered(rows.KindQuiet, h.Seq), new(rows.Number(h.annotated.Quiet))); err != nil {
				return err
			}
		}
		h.annotated.Follow(h.HeadInfo, v)
	}
	pauseMS := v.TimeMS - h.TimeMS
	h.Seq, h.MsgNo, h.TimeMS = h.Seq+1, v.MsgNo, v.TimeMS
	if h.Seq == 1 {
		h.KeptSeq, h.KeptTime = 1, v.TimeMS
	}
	if m.ahead(h) {
		if err := m.noteWritten(h); err != nil {
			return err
		}
	}
	m.headChanged(h)
	if err := m.changeIndex.Add(m.tx, h.Prefix.Slot(), h.ID, h.Seq); err != nil {
		return err
	}
	if err := m.noteKeyEvent(h, v); err != nil {
		return err
	}
	if renewsSummary(h.Seq, pauseMS) && m.importedMS == 0 { // an import writes the summary once per batch
		return m.writeSummary(h)
	}
	return nil
}

// valRoomMax is the largest buffer that is kept from one entry to the next.
const valRoomMax = 64 << 10

// appendCheckpoint forgets old ids, writes the rows of new ones, and appends the
// checkpoint to the entry's row.
func (m *Machine) appendCheckpoint(val []byte, h *hot, seq chat.Seq, timeMS int64) ([]byte, error) {
	if err := m.hot.ids.Checkpoint(m.tx, &h.ids, seq, timeMS); err != nil {
		return nil, err
	}
	peaks := h.Tree.Peaks()
	if want := bits.TrailingZeros64(uint64(seq)) - rows.NodeLevel + 1; len(m.nodes) != want {
		return nil, invariant.Broken("the Merkle tree produced the wrong number of nodes for a checkpoint", "conv", h.ID, "seq", seq, "nodes", len(m.nodes))
	}
	cp := rows.Checkpoint{Nodes: m.nodes, Peaks: peaks[:len(peaks)-1], IDState: h.IDState}
	return cp.Append(val), nil
}

// notify gives the entry to the sink, as a copy that may be kept.
func (m *Machine) notify(h *hot, seq chat.Seq, written *rows.View) error {
	e := &chat.Entry{Conv: h.ID, Seq: seq}
	m.val = rows.AppendStored(m.val[:0], written)
	c := flat.Cursor[string]{Rest: string(m.val)}
	v := rows.ParseEntry(&c)
	if c.Bad {
		return invariant.Broken("an entry that was just encoded cannot be decoded", "conv", h.ID, "seq", seq)
	}
	rows.Fill(e, &v)
	m.tx.Sink.Appended(e, members{m, h})
	return nil
}

// members shows the sink who is in the conversation.
type members struct {
	m *Machine
	h *hot
}

// Role implements [fsm.MemberView].
func (v members) Role(u chat.UserID) (chat.Role, error) {
	k, err := v.h.role(v.m.tx.W, []byte(u))
	return k.role, err
}

// Len implements [fsm.MemberView].
func (v members) Len() int { return v.h.Members }

// repeat answers a command whose id is in the log already: with the first answer
// when the entry is the same, else with conflict.
func (m *Machine) repeat(h *hot, seq chat.Seq, same sameEntry) (fsm.Result, error) {
	return m.ackAgain(h, seq, seq, same)
}

// retry is repeat for a user's own client id. Retries come by the thousand when a node is overloaded, and an old root costs
// a read for each peak of its tree, so a member gets the present root. A former member must not learn of later entries.
func (m *Machine) retry(h *hot, seq chat.Seq, user []byte, same sameEntry) (fsm.Result, error) {
	size := seq
	if m.tx.Want && m.tx.Level >= fsm.Level3 && seq < h.Seq {
		who, err := m.roleByMark(h, user)
		if err != nil {
			return fsm.Result{}, err
		}
		if who.role != chat.NoRole {
			size = h.Seq
		}
	}
	return m.ackAgain(h, seq, size, same)
}

// ackAgain acknowledges the entry seq once more, under the root of size entries.
func (m *Machine) ackAgain(h *hot, seq, size chat.Seq, same sameEntry) (fsm.Result, error) {
	e, err := rows.ReadEntry(m.tx.W, &h.Prefix, seq)
	if err != nil {
		return fsm.Result{}, err
	}
	if same != nil && !same(&e.View) {
		return fsm.Refuse(chat.Conflict, "this client ID was already used for a different request: use a new client ID"), nil
	}
	if e.Erased() {
		m.tx.EraseCommand()
	}
	res := fsm.Result{Ack: chat.Ack{Seq: seq, MsgNo: e.MsgNo, TimeMS: e.TimeMS, Dup: true, RootSize: size}}
	if m.tx.Want {
		if size == h.Seq {
			res.Ack.Root, _ = h.root()
			return res, nil
		}
		nodes := rows.Nodes{R: m.tx.W, Prefix: &h.Prefix, Conv: h.ID, Size: h.Seq}
		res.Ack.Root, err = merkle.RootAt(&nodes, uint64(size))
	}
	return res, err
}

// seen finds the entry of an earlier command with this client id, 0 if there is none.
func (m *Machine) seen(h *hot, id *chat.ClientID, sender []byte) (chat.Seq, error) {
	seq, err := m.hot.ids.Find(m.tx.W, &h.ids, id, sender)
	if m.ahead(h) && seq == 0 && err == nil {
		seq, _, err = h.ids.FindForgotten(m.tx.W, *id, string(sender), m.tx.TimeMS)
	}
	return seq, err
}
