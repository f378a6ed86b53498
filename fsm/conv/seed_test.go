package conv_test

import (
	"bytes"
	"encoding/hex"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

const seedPauseMS = 15 * 60 * 1000

// ages is a store that records when each key was first written, and which keys were more than a day old when an erased range covered them.
type ages struct {
	fsm.Writer
	s       *scene
	written map[string]uint64
	erased  int
	old     []string
}

func (a *ages) Set(key, val []byte) error {
	if _, ok := a.written[string(key)]; !ok {
		a.written[string(key)] = a.s.n
	}
	return a.Writer.Set(key, val)
}

func (a *ages) Erase(first, last []byte, _ int64) {
	a.erased++
	for key, ms := range a.written {
		if key >= string(first) && key <= string(last) && a.s.n-ms > oneDayMS {
			a.old = append(a.old, hex.EncodeToString([]byte(key)))
		}
	}
}

// The cost of a purge depends on the oldest row in the erased ranges.
func TestDeletingARecentMessageErasesNoOldRow(t *testing.T) {
	for name, level := range map[string]fsm.Level{"history of level 5": fsm.Level5, "history of level 6": fsm.Level6} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, level)
			store := &ages{Writer: s.log.Store, s: s, written: map[string]uint64{}}
			s.log.Store = store
			s.ok(s.alter(chat.AlterTopic, chat.Settings{Topic: "tea"}))
			act := func(user chat.UserID, typ chat.EntryType, target chat.Seq, text string) conv.Act {
				c := s.act(user, typ, target, text)
				c.ClientID = fsmtest.IDv4(s.n)
				return c
			}
			for round := range uint64(2 * rows.CheckpointEvery) { // with 7 entries each, the message is at every position of a run
				older := s.ok(s.messageAfter(oneDayMS))
				if round == 3 {
					s.ok(fsm.RaiseLevel{To: fsm.Level6})
				}
				s.ok(s.messageAfter(2 * oneDayMS))
				message := s.messageAfter(1000)
				message.Target, message.Mentions, message.Attachments = older, []chat.UserID{"ann"}, []chat.Attachment{upload(round + 1)}
				seq := s.ok(message)
				s.ok(act("ann", chat.React, seq, "yes"))
				s.ok(conv.Pin{Conv: s.in, Actor: "ann", Device: "phone", ClientID: fsmtest.IDv4(s.n + 1), Target: seq})
				s.n += 2 * seedPauseMS
				s.ok(act("bob", chat.Edit, seq, "other"))
				s.ok(act("bob", chat.Redact, seq, ""))
				s.ok(message) // a retry puts the text into the Raft log again
				s.want(chat.Invalid, act("bob", chat.Edit, seq, "late"))
				if round < 3 {
					s.equal("old rows are erased before the upgrade", len(store.old) > 0, level == fsm.Level5)
					store.old = nil
				}
			}
			s.equal("erased ranges", store.erased >= 4*2*rows.CheckpointEvery, true)
			s.equal("old rows in them", store.old, []string{})
		})
	}
}

func TestRetentionErasesNoSummary(t *testing.T) {
	s := newScene(t, fsm.Level6)
	s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: oneDayMS / 4}))
	store := &ages{Writer: s.log.Store, s: s, written: map[string]uint64{}}
	s.log.Store = store
	for range 3 * rows.CheckpointEvery {
		seq := s.ok(s.messageAfter(1000))
		s.n += oneDayMS / 2
		s.ok(conv.Trim{Conv: s.in, UpTo: seq})
	}
	s.equal("erased ranges, and old rows in them", []any{store.erased, store.old}, []any{3 * rows.CheckpointEvery, []string{}})
}

// bursts writes the entries up to 19, and after a longer pause 20 to 22. It returns a store that tracks the seed of the latter.
func (s *scene) bursts() *fsmtest.Canary {
	s.fill(19, seedPauseMS)
	files, seed := fsmtest.NewCanary(s.log), fsmtest.Salt(s.log.Salts+1)
	files.Word = string(seed[:])
	s.fill(20, seedPauseMS+1)
	s.fill(22, seedPauseMS)
	return files
}

// The rows have their own salt, are unpacked, are erased, store a seed, and use that seed.
func TestRowBytesOfLevel6(t *testing.T) {
	s := newScene(t, fsm.Level6)
	s.bursts()
	s.ok(s.redact(18))
	for seq, want := range map[chat.Seq]string{
		15: "080200a2aebbc8b1340d03626f620570686f6e6501a3190ed72270008000000000b287220000000000000011ffffffffffffffee000568656c6c6feefa9f9a",
		17: "080200e29ca9c9b1340f03626f620570686f6e6501a3192a4e6270008000000000cdfe628ef13d1206c3f90273d7d95b72f7061d000568656c6c6fe668fbb8",
		18: "1c02040203626f620570686f6e650001a319380a020070008000000000dbba02a2fd797170ee9448912c3905f3b9c762efebe725838bd6eb89e5b7b05a63db1a6adb1d75",
		20: "4c02000203626f620570686f6e650001a3195381430070008000000000f731430568656c6c6f0000000000000016ffffffffffffffe9660ec350",
		21: "4c02000203626f620570686f6e650001a319613ce3007000800000000104ece30568656c6c6fe501e064",
	} {
		_, val := s.entryRow(seq)
		s.equal("row", hex.EncodeToString(val), want)
	}
}

func TestErasureLeavesNoSeedOfLevel6(t *testing.T) {
	for name, erase := range map[string]func(s *scene){
		"the first entry":    func(s *scene) { s.ok(s.redact(20)) },
		"a later entry":      func(s *scene) { s.ok(s.redact(22)) },
		"before other seeds": func(s *scene) { s.fill(40, hourMS); s.ok(s.redact(21)) },
		"behind an old edit": func(s *scene) { s.editAndErase(3) },
		"unpacked by a dropped edit": func(s *scene) {
			for range chat.EditsKept + 1 {
				s.ok(s.act("bob", chat.Edit, 22, "other"))
			}
			s.equal("packed", s.packed(20), false)
			s.ok(s.redact(21))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, fsm.Level6)
			files := s.bursts()
			s.equal("rows with the seed", len(files.Rows), 1)
			before := s.entries()
			erase(s)
			s.equal("rows whose older contents have the seed", len(files.Rows), 0)
			s.equal("packed", []bool{s.packed(19), s.packed(20), s.packed(22)}, []bool{true, false, false})
			for i, e := range s.entries()[:len(before)] {
				s.equal("leaf", chat.LeafHash(&e), chat.LeafHash(&before[i]))
			}
			_, val := s.entryRow(20)
			s.equal("the row has the seed", bytes.Contains(val, []byte(files.Word)), false)
		})
	}
}

// A seed of level 5 may remain in old versions of the summary, although the current one has none.
func TestErasureAfterAnUpgradeLeavesNoSeed(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.fill(16, 1)
	files, seed := fsmtest.NewCanary(s.log), fsmtest.Salt(s.log.Salts+1)
	files.Word = string(seed[:])
	s.fill(20, 1000)
	s.ok(fsm.RaiseLevel{To: fsm.Level6})
	s.fill(24, 1000)
	s.equal("rows with the seed", len(files.Rows), 2)
	s.ok(s.redact(19))
	s.equal("rows whose older contents have the seed", len(files.Rows), 0)
	s.equal("packed", []bool{s.packed(17), s.packed(20), s.packed(21), s.packed(25)}, []bool{false, false, true, true})
}

func TestVerifyChecksOrigins(t *testing.T) {
	s := newScene(t, fsm.Level6)
	s.bursts()
	key, val := s.entryRow(21)
	for form := range 256 {
		changed := slices.Clone(val[:len(val)-fsm.SumBytes])
		changed[0] = byte(form)
		s.equal("set", s.log.Store.Set(key, fsm.AppendChecksum(key, changed)), nil)
		_, err := verify.Group(s.log.Store, group)
		s.equal("the form byte is accepted", err == nil, byte(form) == val[0])
	}
	s.equal("set", s.log.Store.Set(key, val), nil)
}
