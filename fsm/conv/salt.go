package conv

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// seedPauseMS is the longest pause after which an entry uses the seed of the previous entry. It limits the age of the rows that the deletion
// of a recent message rewrites and purges. The stored state depends on this value.
const seedPauseMS = 15 * 60 * 1000

// salt returns the salt for the next entry, and sets the conversation's seed to that of the entry (ADR 0078).
func (m *Machine) salt(h *hot, typ chat.EntryType) (chat.Salt, error) {
	seq := h.Seq + 1
	if m.tx.Level >= fsm.Level6 {
		if err := m.renewSeed(h, typ); err != nil {
			return chat.Salt{}, err
		}
	} else if seq > 1 && seq == rows.RunStart(seq) && m.tx.Level >= fsm.Level3 && writtenAlone(typ) {
		h.Seed = rows.Seed{Secret: m.tx.Salt}
	}
	if h.Seed.IsZero() {
		return m.tx.Salt, nil
	}
	return h.Seed.Salt(seq), nil
}

// renewSeed replaces the conversation's seed unless the next entry can share it with the latest entry. The entries of the first run get no
// seed, and imported entries share one regardless of their timestamps.
func (m *Machine) renewSeed(h *hot, typ chat.EntryType) (err error) {
	seq := h.Seq + 1
	seeded := seq > rows.CheckpointEvery
	soon := m.kind == rows.ByImporter || max(m.tx.TimeMS-h.TimeMS, h.TimeMS-m.tx.TimeMS) <= seedPauseMS
	if seeded && soon && seq != rows.RunStart(seq) {
		if h.Seed == (rows.Seed{}) { // the conversation was loaded from its summary
			if h.Seed, err = rows.ReadSeed(m.tx.W, &h.Prefix, h.Seq); err != nil {
				return err
			}
		}
		if !h.Seed.IsZero() && !h.Seed.InSummary() {
			return nil
		}
	}
	h.Seed = rows.Seed{Origin: seq}
	if seeded && writtenAlone(typ) {
		h.Seed.Secret = m.tx.Salt
	}
	return nil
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

// unpack rewrites the rows that share the seed of a packed entry with explicit salts, and discards that seed.
func (m *Machine) unpack(h *hot, packed *rows.Stored) error {
	var seed rows.Seed
	var unpacked [][]byte
	first := packed.SeedSeq()
	err := rows.ScanEntries(m.tx.W, &h.Prefix, first, rows.RunStart(first)+rows.CheckpointEvery-1, false, func(e *rows.Stored) (bool, error) {
		if e.Seq != first+chat.Seq(len(unpacked)) {
			return false, rows.Corrupt("unpack entries", "a stored entry is missing")
		}
		if e.Seq > packed.Seq && e.SeedSeq() != first {
			return false, nil
		}
		err := seed.Follow(e)
		unpacked = append(unpacked, rows.AppendUnpacked(nil, e))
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
	if first == h.Seed.First(h.Seq) {
		h.Seed.Secret = chat.Salt{}
	}
	if !packed.Seed.InSummary() {
		return nil
	}
	return m.writeSummary(h) // the stored summary may contain this seed, however old it is
}

// eraseFromFiles schedules a purge from disk for the entries `first` to `last`. The purge removes their erased bodies and the seeds from
// which their salts were derived. It includes no older row than necessary, because the age of the rows determines its cost.
func (m *Machine) eraseFromFiles(h *hot, first, last chat.Seq) error {
	e, err := rows.ReadEntry(m.tx.W, &h.Prefix, first)
	if err != nil {
		return err
	}
	m.tx.Erase(h.Prefix.EntryKey(nil, e.SeedSeq()), h.Prefix.EntryKey(nil, last))
	if e.Seed.InSummary() && last > rows.CheckpointEvery && m.tx.Level >= fsm.Level3 {
		key := h.Prefix.SummaryKey(nil)
		m.tx.Erase(key, key)
	}
	return nil
}
