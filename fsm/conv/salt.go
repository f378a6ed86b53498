package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// salt gives the salt of the entry seq, which is the next. The first entry of a run decides whether the run is packed.
func (m *Machine) salt(h *hot, seq chat.Seq, typ chat.EntryType) chat.Salt {
	if seq > 1 && seq == rows.RunStart(seq) && m.tx.Level >= fsm.Level3 && writtenAlone(typ) {
		h.Seed = rows.Seed(m.tx.Salt)
	}
	if h.Seed.IsZero() {
		return m.tx.Salt
	}
	return h.Seed.Salt(seq)
}

// writtenAlone reports whether entries of a type are the only ones of their commands. Only then the salt of the command may be a
// seed: another entry would show it to readers.
func writtenAlone(typ chat.EntryType) bool {
	return typ == chat.Message || typ == chat.Edit || typ == chat.Redact || typ == chat.React
}

// unpackRun gives each row in the run of an entry its own salt, and drops the seed. Later entries of the run get the salts of
// their commands.
func (m *Machine) unpackRun(h *hot, seq chat.Seq) error {
	var seed rows.Seed
	var unpacked [][]byte
	first := rows.RunStart(seq)
	err := rows.ScanEntries(m.tx.W, &h.Prefix, first, first+rows.CheckpointEvery-1, false, func(e *rows.Stored) (bool, error) {
		if e.Seq != first+chat.Seq(len(unpacked)) {
			return false, rows.Corrupt("unpack entries", "a stored entry is missing")
		}
		err := seed.Follow(e)
		unpacked = append(unpacked, append(rows.AppendStored([]byte{e.Form}, &e.View), e.Rest...))
		return true, err
	})
	if err != nil {
		return err
	}
	for i, val := range unpacked {
		key := h.Prefix.EntryKey(nil, first+chat.Seq(i))
		if err := m.tx.W.Set(key, fsm.AppendChecksum(key, val)); err != nil {
			return err
		}
	}
	if first == rows.RunStart(h.Seq) {
		h.Seed = rows.Seed{}
	}
	return m.writeSummary(h) // the stored one may be of that run, however old
}

// eraseFromFiles has what the entries from first to last have lost leave the files, and the seeds of their salts.
func (m *Machine) eraseFromFiles(h *hot, first, last chat.Seq) {
	m.tx.Erase(h.Prefix.EntryKey(nil, rows.RunStart(first)), h.Prefix.EntryKey(nil, last))
	if last > rows.CheckpointEvery && m.tx.Level >= fsm.Level3 {
		key := h.Prefix.SummaryKey(nil)
		m.tx.Erase(key, key)
	}
}
