package conv_test

import (
	"bytes"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// TestVerifyFindsWhatChecksumsDoNot changes rows and seals them again, as a fault
// of the program would, and removes rows.
func TestVerifyFindsWhatChecksumsDoNot(t *testing.T) {
	l, s := room(t)
	for i := range uint64(40) {
		l.Must(t, now+10, fsmtest.Send("g", "bob", id(10+i), "text"))
	}
	l.Must(t, now, fsmtest.Group("h", "ann", id(1)))
	got, err := verify.Group(s, group)
	if want := (verify.Totals{Conversations: 2, Entries: 45}); err != nil || got != want {
		t.Fatalf("Verify = %+v, %v, want %+v", got, err, want)
	}
	var keys, vals [][]byte
	if err := s.Scan(nil, []byte{0xff}, false, func(k, v []byte) (bool, error) {
		keys, vals = append(keys, bytes.Clone(k)), append(vals, bytes.Clone(v))
		return true, nil
	}); err != nil {
		t.Fatal(err)
	}
	for i, k := range keys {
		kind, val := k[21], vals[i][:len(vals[i])-fsm.SumBytes]
		if kind == 0x02 && (k[29] > 32 || len(keys)-i < 8) {
			continue // entries behind the last checkpoint: the next one will hold them fast
		}
		if err := s.Delete(k); err != nil {
			t.Fatal(err)
		}
		if _, err := verify.Group(s, group); err == nil {
			t.Errorf("row %x is missing, but Verify is content", k)
		}
		bad := bytes.Clone(val)
		bad[kindSpot(kind)] ^= 1
		if err := s.Set(k, fsm.AppendChecksum(k, bad)); err != nil {
			t.Fatal(err)
		}
		if _, err := verify.Group(s, group); err == nil {
			t.Errorf("row %x is another, but Verify is content", k)
		}
		if err := s.Set(k, vals[i]); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := verify.Group(s, group); err != nil {
		t.Errorf("Verify of the rows put back = %v, want no error", err)
	}
}

// TestVerifyHoldsFeedsAgainstEntries changes and removes each row for feeds. Only the mark of
// a former member may be missing: who left before there were feeds has none.
func TestVerifyHoldsFeedsAgainstEntries(t *testing.T) {
	l, s := room(t)
	l.Must(t, now, fsm.RaiseLevel{To: fsm.Level2})
	l.Must(t, now, fsmtest.Send("g", "bob", id(10), "text"))
	l.Must(t, now, fsmtest.Change("g", "ann", id(11), chat.NoRole, "bob"))
	l.Must(t, now, conv.Backfill{})
	if _, err := verify.Group(s, group); err != nil {
		t.Fatal(err)
	}
	rows := 0
	changed := s.Clone()
	if err := s.Scan(fsm.AppendPrefix(nil, group, fsm.AreaFeed), fsm.AppendPrefix(nil, group, fsm.AreaEnd), false, func(k, v []byte) (bool, error) {
		rows++
		if err := changed.Delete(k); err != nil {
			return false, err
		}
		if _, err := verify.Group(changed, group); err == nil && !bytes.Contains(k, []byte("bob")) {
			t.Errorf("row %x is missing, but Verify is content", k)
		}
		if val := bytes.Clone(v[:len(v)-fsm.SumBytes]); len(val) > 0 {
			val[1] ^= 3 // behind the index: a seq, the length of an id, a role
			if err := changed.Set(k, fsm.AppendChecksum(k, val)); err != nil {
				return false, err
			}
			if _, err := verify.Group(changed, group); err == nil {
				t.Errorf("row %x is another, but Verify is content", k)
			}
		}
		return true, changed.Set(k, v)
	}); err != nil {
		t.Fatal(err)
	}
	if rows < 6 {
		t.Errorf("only %d rows were looked at", rows)
	}
	extra := append(fsm.AppendPrefix(nil, group, fsm.AreaMark), "nobody"...)
	if err := changed.Set(extra, fsm.AppendChecksum(extra, nil)); err != nil {
		t.Fatal(err)
	}
	if _, err := verify.Group(changed, group); err == nil {
		t.Error("a row belongs to nothing, but Verify is content")
	}
}

// The memory of ids also fails by a checkpoint that names too early a newest time, as
// ids of later times are not looked up, or too late a first entry whose id is kept.
func TestVerifyFindsAMemoryThatFails(t *testing.T) {
	l, s := room(t)
	for i := range uint64(40) {
		l.Must(t, now+10, fsmtest.Send("g", "bob", id(10+i), "text"))
	}
	checkpoints := map[byte][]byte{}
	ids := map[string][]byte{}
	if err := s.Scan(nil, []byte{0xff}, false, func(k, v []byte) (bool, error) {
		switch {
		case k[21] == 0x02 && k[29]%16 == 0:
			checkpoints[k[29]] = bytes.Clone(k)
		case k[21] == 0x05:
			ids[string(k)] = bytes.Clone(v)
		}
		return true, nil
	}); err != nil {
		t.Fatal(err)
	}
	// A checkpoint ends in id_time_max, six bytes here, kept_seq, one byte, and kept_time.
	bend := func(seq byte, fromEnd int, to func(byte) byte) {
		t.Helper()
		k := checkpoints[seq]
		v, _, _ := s.Get(k)
		v = bytes.Clone(v[:len(v)-fsm.SumBytes])
		v[len(v)-fromEnd] = to(v[len(v)-fromEnd])
		if err := s.Set(k, fsm.AppendChecksum(k, v)); err != nil {
			t.Fatal(err)
		}
	}
	for seq := range checkpoints {
		bend(seq, 13, func(b byte) byte { return b ^ 1 })
		if _, err := verify.Group(s, group); err == nil {
			t.Errorf("the checkpoint of entry %d names another newest time, but Verify is content", seq)
		}
		bend(seq, 13, func(b byte) byte { return b ^ 1 })
	}
	if _, err := verify.Group(s, group); err != nil {
		t.Fatalf("Verify of the rows put back = %v, want no error", err)
	}
	bend(32, 7, func(byte) byte { return 17 })
	for k, v := range ids {
		if body, err := fsm.VerifyChecksum([]byte(k), v); err == nil && body[0] < 17 {
			if err := s.Delete([]byte(k)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if _, err := verify.Group(s, group); err == nil {
		t.Error("ids of a moment ago are forgotten, but Verify is content")
	}
}

func TestVerifyDrawnState(t *testing.T) {
	g := fsmtest.NewGenerator(5)
	s := fsmtest.NewStore()
	l := fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: s}
	for range 1_500 {
		if _, err := l.Apply(g.Tick(), g.Next(), g.Next()); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := verify.Group(s, group); err != nil || got.Entries < 500 {
		t.Errorf("Verify = %+v, %v, want hundreds of entries and no error", got, err)
	}
}

// kindSpot is a byte of a row of some kind that other rows tell of: the id of a
// conversation, the time of an entry, a role, the seq of an id, the number of refusals.
func kindSpot(kind byte) int {
	return map[byte]int{0x01: 1, 0x02: 4, 0x03: 0, 0x05: 0, 0x06: 0}[kind]
}
