package conv_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/wire"
)

// requester is any query of a conversation.
type requester interface{ Request() ([]byte, error) }

// TestRequestsKeepTheirBytes: nodes of the first release send and serve these.
func TestRequestsKeepTheirBytes(t *testing.T) {
	for _, tt := range []struct {
		q    requester
		want string
	}{
		{reads.Query{Conv: "tea", User: "ann"}, "01010000000374656103616e6e00000000000000"},
		{reads.Query{
			Conv: "tea", User: "ann", Freshness: reads.Freshness{Level: wire.Stale, MinSeq: 300},
			Mode: reads.Around, Seq: 17, Limit: 50, Bytes: 4096,
		}, "01010203000374656103616e6e00ac02113280200000"},
		{reads.Query{Conv: "tea", All: true, Mode: reads.After, Seq: 9, Limit: 100}, "0101000201037465610000000964000000"},
		{reads.InfoQuery{Conv: "tea", User: "ann", Freshness: reads.Freshness{Level: wire.Leader, MinSeq: 3}}, "01030100000374656103616e6e00030000000000"},
		{reads.ProofQuery{Conv: "tea", User: "ann", Seq: 5, Size: 9}, "01040000000374656103616e6e00000500000900"},
		{reads.ProofQuery{Conv: "tea", User: "ann", Size: 900, OldSize: 4}, "01040000000374656103616e6e0000000000840704"},
	} {
		got, err := tt.q.Request()
		if diff := cmp.Diff(tt.want, hex.EncodeToString(got)); diff != "" || err != nil {
			t.Errorf("%+v: %v (-want +got):\n%s", tt.q, err, diff)
		}
	}
}

// An id that was cut off would be that of another user, or another conversation.
func TestLongIDsAreRefused(t *testing.T) {
	long := strings.Repeat("x", 256)
	for _, q := range []requester{
		reads.Query{Conv: "tea", User: chat.UserID(long)}, reads.Query{Conv: chat.ConvID(long), User: "ann"},
		reads.InfoQuery{Conv: "tea", User: chat.UserID(long)},
	} {
		if b, err := q.Request(); chat.CodeOf(err) != chat.Invalid {
			t.Errorf("a query with an id of 256 bytes became %x, %v, want invalid", b, err)
		}
	}
	b, err := reads.Query{Conv: "tea", User: chat.UserID(long[:255])}.Request()
	if err != nil || !strings.Contains(string(b), long[:255]) {
		t.Errorf("an id of 255 bytes became %x, %v", b, err)
	}
}

func FuzzAnswer(f *testing.F) {
	rows := former(f)
	for _, q := range []requester{
		reads.Query{Conv: "room", User: "ann"}, reads.InfoQuery{Conv: "room", User: "ann"}, reads.ProofQuery{Conv: "room", All: true, Seq: 2},
	} {
		b, err := q.Request()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if out, err := reads.Answer([]byte("x"), rows, 1, b); out[0] != 'x' || err != nil && len(out) != 1 {
			t.Errorf("the answer to %x is %x, %v", b, out, err)
		}
	})
}

// answered asks as another node does.
func answered(rows fsm.Reader, q requester) chat.Code {
	b, err := q.Request()
	if err == nil {
		_, err = reads.Answer(nil, rows, 1, b)
	}
	return chat.CodeOf(err)
}

// former is the rows of a conversation that bob, added at first, has been removed from
// by entry 3, with an entry after it.
func former(tb testing.TB) fsm.Reader {
	tb.Helper()
	rows := fsmtest.NewStore()
	log := fsmtest.Log{Machine: fsm.New(1, conv.New()), Store: rows}
	for _, cmd := range []fsm.Command{
		conv.Create{
			Conv: "room", Creator: "ann", Device: "d", ClientID: chat.ClientID{1}, Kind: chat.Group,
			Members: []chat.Change{{User: "bob", Role: chat.Writer}},
		},
		conv.Append{Conv: "room", Sender: "ann", Device: "d", ClientID: chat.ClientID{2}, Text: "x"},
		conv.ChangeMembers{Conv: "room", Actor: "ann", Device: "d", ClientID: chat.ClientID{3}, Changes: []chat.Change{{User: "bob", Role: chat.NoRole}}},
		conv.Append{Conv: "room", Sender: "ann", Device: "d", ClientID: chat.ClientID{4}, Text: "y"},
	} {
		res, err := log.Apply(fsmtest.Epoch, cmd)
		if err != nil || res[0].Code != chat.OK {
			tb.Fatalf("%T: %v, %v", cmd, res, err)
		}
	}
	return rows
}

// What somebody may not see, min_seq must not tell either.
func TestMinSeqTellsNothingElse(t *testing.T) {
	rows := former(t)
	tests := []struct {
		user         chat.UserID
		minSeq       chat.Seq
		stale, fresh chat.Code
	}{
		{"ann", 4, chat.OK, chat.OK},
		{"ann", 5, chat.Behind, chat.Behind},
		{"bob", 3, chat.OK, chat.OK},
		{"bob", 4, chat.Behind, chat.Behind}, // there is a 4
		{"bob", 5, chat.Behind, chat.Behind}, // there is none
		{"eve", 1, chat.Behind, chat.NotFound},
		{"eve", 4, chat.Behind, chat.NotFound},
		{"eve", 5, chat.Behind, chat.NotFound},
	}
	for _, tt := range tests {
		for level, want := range map[wire.Level]chat.Code{wire.Stale: tt.stale, wire.Leader: tt.fresh, wire.Linearizable: tt.fresh} {
			q := reads.Query{Conv: "room", User: tt.user, Freshness: reads.Freshness{Level: level, MinSeq: tt.minSeq}}
			if got := answered(rows, q); got != want {
				t.Errorf("%s from %d, level %d: %q, want %q", tt.user, tt.minSeq, level, got, want)
			}
		}
	}
}

// TestProofBeyondTheReplica: what a stale replica lacks may exist, and come yet.
func TestProofBeyondTheReplica(t *testing.T) {
	rows := former(t)
	tests := []struct {
		name               string
		user               chat.UserID
		seq, oldSize, size chat.Seq
		stale, fresh       chat.Code
	}{
		{"all there", "ann", 2, 0, 3, chat.OK, chat.OK},
		{"size beyond", "ann", 2, 0, 5, chat.Behind, chat.Invalid},
		{"seq beyond", "ann", 5, 0, 0, chat.Behind, chat.Invalid},
		{"old size beyond", "ann", 0, 5, 0, chat.Behind, chat.Invalid},
		{"old size and size beyond", "ann", 0, 5, 9, chat.Behind, chat.Invalid},
		{"seq above the size", "ann", 3, 0, 2, chat.Invalid, chat.Invalid},
		{"seq above the size, both beyond", "ann", 9, 0, 8, chat.Invalid, chat.Invalid},
		{"old size above the size", "ann", 0, 9, 8, chat.Invalid, chat.Invalid},
		{"bob's removal", "bob", 3, 0, 3, chat.OK, chat.OK},
		{"what bob saw as a member", "bob", 1, 0, 3, chat.Invalid, chat.Invalid},
		{"what bob may not see", "bob", 1, 0, 4, chat.Behind, chat.Invalid},
		{"a stranger", "eve", 2, 0, 4, chat.NotFound, chat.NotFound},
	}
	for _, tt := range tests {
		for level, want := range map[wire.Level]chat.Code{wire.Stale: tt.stale, wire.Leader: tt.fresh, wire.Linearizable: tt.fresh} {
			q := reads.ProofQuery{Conv: "room", User: tt.user, Seq: tt.seq, OldSize: tt.oldSize, Size: tt.size, Freshness: reads.Freshness{Level: level}}
			if got := answered(rows, q); got != want {
				t.Errorf("%s, level %d: %q, want %q", tt.name, level, got, want)
			}
		}
	}
}
