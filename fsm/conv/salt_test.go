package conv_test

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// fill has bob write, with a pause before each message, until the conversation has so many entries.
func (s *scene) fill(entries chat.Seq, pauseMS uint64) {
	s.Helper()
	for last := chat.Seq(0); last == 0 || last < entries; {
		last = s.ok(s.messageAfter(pauseMS))
	}
}

// entries reads all entries one by one, so that no page begins with the seed that it needs.
func (s *scene) entries() (all []chat.Entry) {
	s.Helper()
	for {
		p, err := reads.ReadPage(s.log.Store, group, reads.Query{Conv: s.in, User: "ann", Mode: reads.After, Seq: chat.Seq(len(all)), Limit: 1})
		if err != nil {
			s.Fatal(err)
		}
		if len(p.Entries) == 0 {
			return all
		}
		all = append(all, p.Entries[0])
	}
}

func (s *scene) entryRow(seq chat.Seq) (key, val []byte) {
	p := rows.PrefixOf(group, s.in)
	key = p.EntryKey(nil, seq)
	val, _, _ = s.log.Store.Get(key)
	return key, slices.Clone(val)
}

func (s *scene) packed(seq chat.Seq) bool {
	s.Helper()
	p := rows.PrefixOf(group, s.in)
	e, err := rows.ReadEntry(s.log.Store, &p, seq)
	s.equal("read", err, nil)
	return e.Packed
}

func (s *scene) redact(seq chat.Seq) conv.Act {
	return conv.Act{Conv: s.in, Sender: "bob", Device: "phone", ClientID: s.id(), Type: chat.Redact, Target: seq}
}

func TestPackedRowBytes(t *testing.T) {
	s := newScene(t, fsm.Level3)
	s.fill(18, 1)
	for seq, want := range map[chat.Seq]string{
		17: "0402000203626f620570686f6e650001a3185c501100700080000000000000110568656c6c6f0000000000000013ffffffffffffffec007f596d",
		18: "0402000203626f620570686f6e650001a3185c501200700080000000000000120568656c6c6fb2ffd615",
	} {
		_, val := s.entryRow(seq)
		s.equal("row", hex.EncodeToString(val), want)
	}
	s.equal("salt", hex.EncodeToString(s.entries()[17].Salt[:]), "313162d1f20ea366eb40ffa57771f2e4")
}

// A run that began below level 3 stays as older releases know it.
func TestRunsArePackedFromLevel3(t *testing.T) {
	s := newScene(t, fsm.Level2)
	s.fill(40, 1)
	s.ok(fsm.RaiseLevel{To: fsm.Level3})
	s.fill(50, 1)
	for seq := chat.Seq(1); seq <= 50; seq++ {
		s.equal("packed", s.packed(seq), seq > 48)
	}
}

// Commands that change members may write several entries with one salt, which therefore is no secret.
func TestChangeOfMembersGivesNoSeed(t *testing.T) {
	s := newScene(t, fsm.Level3)
	s.fill(16, 1)
	s.role(chat.Writer, "dan")
	s.fill(33, 1)
	s.equal("packed", []bool{s.packed(17), s.packed(18), s.packed(33)}, []bool{false, false, true})
}

// A ban writes two entries. If the second one starts a run, the first one must not reveal the run's seed.
func TestBanRevealsNoSeed(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.fill(15, 1)
	seed := fsmtest.Salt(s.log.Salts + 1)
	s.equal("the ban's last entry", s.ok(s.ban("ann", "bob")), chat.Seq(17))
	if s.entry(16).Salt == seed {
		t.Error("readers receive the seed as the salt of the removal")
	}
}

// The creation entry outlives the first message, so it must not reveal that message's salt. Lower levels must match the releases.
func TestFirstDirectMessageHasItsOwnSalt(t *testing.T) {
	for level, shared := range map[fsm.Level]bool{fsm.Level5: true, fsm.Level6: false} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			s := newScene(t, level)
			s.in = chat.DirectID("ann", "zoe")
			s.ok(conv.Append{Conv: s.in, Sender: "ann", Device: "phone", ClientID: s.id(), Text: "yes", Direct: "zoe"})
			s.equal("the message's salt", s.entry(2).Salt, fsmtest.Salt(s.log.Salts))
			s.equal("the creation entry has the same salt", s.entry(1).Salt == s.entry(2).Salt, shared)
		})
	}
}

// With the seed, or its salt, an erased text could be guessed from its hash.
func TestErasureLeavesNoSeed(t *testing.T) {
	erase := func(s *scene) { s.ok(s.redact(20)) }
	for name, c := range map[string]struct {
		busy  chat.Seq // entries up to this one follow without a pause, so the summary stays that of entry 22
		erase func(s *scene)
	}{
		"in the newest run":  {0, erase},
		"in an older run":    {40, erase},
		"behind an old edit": {0, func(s *scene) { s.editAndErase(3) }},
		"with the conversation": {40, func(s *scene) {
			last := s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
			s.ok(conv.Trim{Conv: s.in, UpTo: 19})
			s.ok(conv.Trim{Conv: s.in, UpTo: last})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, fsm.Level3)
			s.fill(16, 1)
			files, seed := fsmtest.NewCanary(s.log), fsmtest.Salt(s.log.Salts+1)
			files.Word = string(seed[:])
			s.fill(22, 1000)
			s.fill(c.busy, 1)
			s.equal("rows with the seed", len(files.Rows), 2)
			c.erase(s)
			s.equal("rows whose older contents have the seed", len(files.Rows), 0)
			s.equal("scan", s.log.Store.Scan(fsm.AppendPrefix(nil, group, 0), fsm.AppendPrefix(nil, group, fsm.AreaEnd), false, func(k, val []byte) (bool, error) {
				if bytes.Contains(val, seed[:]) {
					t.Errorf("row %x has the seed", k)
				}
				return true, nil
			}), nil)
		})
	}
}

func (s *scene) editAndErase(seq chat.Seq) {
	s.ok(conv.Act{Conv: s.in, Sender: "bob", Device: "phone", ClientID: s.id(), Type: chat.Edit, Target: seq, Text: "other"})
	s.ok(s.redact(seq))
}

func TestErasureKeepsTheOtherEntries(t *testing.T) {
	s := newScene(t, fsm.Level3)
	s.fill(26, 1000)
	before := s.entries()
	s.ok(s.redact(20))
	s.fill(35, 1000)
	salts := make(map[chat.Salt]bool)
	for i, e := range s.entries() {
		if i < len(before) {
			s.equal("leaf", chat.LeafHash(&e), chat.LeafHash(&before[i]))
		}
		s.equal("a salt is used twice", salts[e.Salt], false)
		salts[e.Salt] = true
	}
	s.equal("the salt of the erased entry is delivered", salts[before[19].Salt], false)
	s.equal("packed", []bool{s.packed(17), s.packed(32), s.packed(33)}, []bool{false, false, true})
}

func TestKeysOfAPackedRunHaveTheirSalts(t *testing.T) {
	s := newPrivate(t)
	for range 16 {
		s.ok(s.sealed("bob", 2))
	}
	key := s.ok(s.key("bob", 2, "ann bob cy"))
	s.equal("packed", s.packed(key), true)
	s.equal("the entry", askScene(s, reads.KeysQuery{Conv: s.in, User: "ann", After: 2}).Entries, s.entries()[key-1:])
}

func TestVerifyChecksPackedRuns(t *testing.T) {
	s := newScene(t, fsm.Level3)
	s.fill(32, 1)
	fails := func(key, content []byte) bool {
		_, was := s.entryRow(rows.LastSeq(key))
		s.equal("set", s.log.Store.Set(key, fsm.AppendChecksum(key, content)), nil)
		_, err := verify.Group(s.log.Store, group)
		s.equal("set", s.log.Store.Set(key, was), nil)
		return err != nil
	}
	key, val := s.entryRow(17)
	for i := range len(val) - fsm.SumBytes {
		bad := slices.Clone(val[:len(val)-fsm.SumBytes])
		bad[i] ^= 1
		s.equal("a changed byte is noticed", fails(key, bad), true)
		s.equal("a short row is noticed", fails(key, slices.Clone(val[:i])), true)
	}
	whole := rows.AppendEntry(nil, &s.entries()[19])
	key, _ = s.entryRow(20)
	const named = len("g") + 2 // conversation and seq
	s.equal("a row that is not packed in a packed run is noticed", fails(key, append([]byte{rows.FormPlain}, whole[named:]...)), true)
}

// checkSeeds wants no entry to show a seed as its salt.
func checkSeeds(t *testing.T, model *fsmtest.Model) (seeds int) {
	t.Helper()
	all := slices.Concat(slices.Collect(maps.Values(model.Convs)), slices.Collect(maps.Values(model.Deleted)))
	var secret []chat.Salt
	for _, c := range all {
		secret = append(secret, c.Seeds...)
	}
	for _, c := range all {
		for _, e := range c.Entries {
			if slices.Contains(secret, e.Salt) {
				t.Errorf("entry %d of %s shows a seed", e.Seq, e.Conv)
			}
		}
	}
	return len(secret)
}

// FuzzPackedRow: what a row of an entry is taken for is a well-formed entry.
func FuzzPackedRow(f *testing.F) {
	v := rows.View{Type: chat.Edit, TimeMS: now, Target: 3, Sender: []byte("ann"), ClientID: fsmtest.IDv4(1), Capitals: 5, Title: []byte("{}")}
	f.Add(rows.AppendRow(nil, rows.FormPlain, 17, &v, &rows.Seed{Secret: chat.Salt{1}}))
	f.Add(rows.AppendRow(nil, rows.FormPlain, 17, &v, &rows.Seed{Secret: chat.Salt{1}, Origin: 17}))
	p := rows.PrefixOf(group, "g")
	key := p.EntryKey(nil, 17)
	f.Fuzz(func(t *testing.T, content []byte) {
		_, entry, _, err := new(rows.Unpacker).Entry(key, fsm.AppendChecksum(key, slices.Clone(content)))
		if err != nil {
			return
		}
		if _, rest, err := rows.DecodeEntry("\x01g\x11" + string(entry)); err != nil || rest != "" {
			t.Errorf("%x gives %x: %v", content, entry, err)
		}
	})
}
