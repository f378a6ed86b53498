package conv

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// salt returns the salt for the next entry, whose sequence number is seq. The consecutive entries between two checkpoints form
// a run. The first entry of a run determines whether the run is stored in compact (packed) form, in which all its salts are
// derived from one seed (ADR 0078).
func (m *Machine) salt(h *hot, seq chat.Seq, typ chat.EntryType) chat.Salt {
	if seq > 1 && seq == rows.RunStart(seq) && m.tx.Level >= fsm.Level3 && writtenAlone(typ) {
		h.Seed = rows.Seed(m.tx.Salt)
	}
	if h.Seed.IsZero() {
		return m.tx.Salt
	}
	return h.Seed.Salt(seq)
}

// withOwnSalt calls write, which appends the i-th of several entries of the current command, with a salt that is derived from the command's
// salt. If the entries shared one salt, a reader could take it from one entry and use it to guess deleted messages.
func (m *Machine) withOwnSalt(i int, write func() (fsm.Result, error)) (fsm.Result, error) {
	shared := m.tx.Salt
	defer func() { m.tx.Salt = shared }()
	sum := sha256.Sum256(binary.BigEndian.AppendUint32(shared[:], uint32(i)))
	m.tx.Salt = chat.Salt(sum[:])
	return write()
}

// writtenAlone reports whether an entry of the given type is always the only entry of its command. Only then can the command's
// random salt serve as the secret seed from which the salts of later entries are derived, because a second entry would use that
// salt directly and so reveal the seed to readers.
func writtenAlone(typ chat.EntryType) bool {
	return typ == chat.Message || typ == chat.Edit || typ == chat.Redact || typ == chat.React
}

// unpackRun converts the run (the consecutive entries between two checkpoints) that contains the entry seq from compact form to
// ordinary rows. It rewrites each row with an explicit salt, and discards the seed from which the salts were derived. Entries
// that are later added to the run use the salts of their commands.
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
	return m.writeSummary(h) // the stored summary may contain this run's seed, however old the run is
}

// eraseFromFiles schedules a purge from disk for the entries `first` to `last`. The purge removes their erased bodies and the
// seeds from which the salts of their hashes were derived.
func (m *Machine) eraseFromFiles(h *hot, first, last chat.Seq) {
	m.tx.Erase(h.Prefix.EntryKey(nil, rows.RunStart(first)), h.Prefix.EntryKey(nil, last))
	if last > rows.CheckpointEvery && m.tx.Level >= fsm.Level3 {
		key := h.Prefix.SummaryKey(nil)
		m.tx.Erase(key, key)
	}
}
