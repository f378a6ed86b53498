package tail

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/fsm"
)

func example() Segment {
	batch := new(fsm.BatchWriter).Detach(fsm.Stamp{TimeMS: 1_800_000_000_000})
	return Segment{Group: 2, After: 7, Last: 10, Term: 4, Current: true, Entries: []Entry{{Index: 9, Term: 3, Batch: batch}}}
}

// TestGolden: backups keep these bytes, so every later version reads them.
func TestGolden(t *testing.T) {
	const golden = "434e5441494c310a000000020000000000000007000000000000000a000000000000000401" +
		"0000000000000009000000000000000300000015013b6d710c0100000000505c18a301000000000000e1c189fd"
	want := example()
	if got := hex.EncodeToString(want.Encode()); got != golden {
		t.Errorf("encoded it is %s", got)
	}
	b, _ := hex.DecodeString(golden)
	if got, err := Decode(b); err != nil || !cmp.Equal(got, want) || got.Entries[0].TimeMS() != 1_800_000_000_000 {
		t.Errorf("decoded it is %+v, %v", got, err)
	}
	for i := range b {
		b[i] ^= 1
		_, changed := Decode(b)
		b[i] ^= 1
		if _, cut := Decode(b[:i]); changed == nil || cut == nil {
			t.Errorf("at byte %d a change gives %v, and a cut %v", i, changed, cut)
		}
	}
}

func FuzzDecode(f *testing.F) {
	s := example()
	f.Add(s.Encode()[:len(s.Encode())-sumBytes])
	s.TermNS = 5
	f.Add(s.Encode()[:len(s.Encode())-sumBytes])
	f.Fuzz(func(t *testing.T, body []byte) {
		b := binary.BigEndian.AppendUint32(bytes.Clone(body), sum(body))
		if s, err := Decode(b); err == nil && !bytes.Equal(s.Encode(), b) {
			t.Errorf("%x is encoded again as %x", b, s.Encode())
		}
	})
}
