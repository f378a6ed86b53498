package move_test

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// Whole moves are tested in shard/mover.

// golden has every command with every field, and its bytes.
var golden = []struct {
	cmd fsm.Command
	hex string
}{
	{move.Begin{Move: 7, Step: fsm.Sending, Slots: shard.SlotSetOf(1, 2), Held: shard.SlotSetOf(1, 2, 4095)},
		"920d14" + "0807" + "1001" + "1a0400010002" + "2208000100020fff0fff"},
	{move.Advance{Move: 7, From: fsm.Frozen, To: fsm.Released}, "9a0d06" + "0807" + "1002" + "1803"},
	{move.Import{
		Move: 7, To: move.Position{Pages: 1, Index: 300, Row: []byte("r"), Journal: []byte("j")}, Rows: []move.Row{{Key: []byte("k"), Value: []byte("v")}},
	}, "a20d17" + "0807" + "120b" + "0801" + "10ac02" + "1a0172" + "22016a" + "1a06" + "0a016b" + "120176"},
	{move.Activate{Move: 7, Sum: move.Sum{Rows: 1, Bytes: 2, Hash: 3}, Clock: 300}, "aa0d0d" + "0807" + "1206080110021803" + "18ac02"},
	{move.Activate{Move: 7, Sum: move.Sum{Rows: 1, Bytes: 2, Hash: 3}, Indexed: true}, "aa0d0c" + "0807" + "1206080110021803" + "2001"},
	{move.Drop{Move: 7, Keys: []string{"a", "b"}}, "b20d08" + "0807" + "120161" + "120162"},
}

func TestGoldenCommands(t *testing.T) {
	for _, tt := range golden {
		b := fsm.Encode(nil, tt.cmd)
		if got := hex.EncodeToString(b); got != tt.hex {
			t.Errorf("%T is %s, want %s", tt.cmd, got, tt.hex)
		}
		if err := fsm.CheckCommand(fsm.Level3, b, move.Check); err != nil {
			t.Errorf("%T at level 3: %v", tt.cmd, err)
		}
		if err := fsm.CheckCommand(fsm.Level2, b, move.Check); err == nil {
			t.Errorf("%T is taken at level 2", tt.cmd)
		}
	}
}

// group has the conversation tea, and the slots of tea and ann.
type group struct {
	fsmtest.Log
	tb   testing.TB
	id   uint32
	held shard.SlotSet
}

var tea, other = shard.SlotSetOf(shard.SlotOf("tea")), shard.SlotSetOf(shard.SlotOf("other"))

func newGroup(tb testing.TB, id uint32) *group {
	tb.Helper()
	g := &group{tb: tb, id: id, held: tea.Union(shard.SlotSetOf(shard.SlotOf("ann")))}
	g.Log = fsmtest.Log{Machine: fsm.New(id, conv.New(), user.New(), move.New()), Store: fsmtest.NewStore()}
	g.must(fsm.RaiseLevel{To: fsm.Level3}, fsmtest.Group("tea", "ann", fsmtest.IDv4(1)))
	return g
}

func (g *group) must(cmds ...fsm.Command) {
	g.tb.Helper()
	for _, c := range cmds {
		g.Must(g.tb, fsmtest.Epoch, c)
	}
}

func (g *group) fingerprint() chat.Hash {
	sum, _ := fsm.Fingerprint(g.Store, g.id)
	return sum
}

// TestGoldenRows has the rows of both sides in the middle of a move: keys without the group, values without checksum.
func TestGoldenRows(t *testing.T) {
	source, target := newGroup(t, 1), newGroup(t, 2)
	source.must(move.Begin{Move: 7, Step: fsm.Sending, Slots: tea, Held: tea}, conv.SetMark{Conv: "tea", User: "ann", Mask: rows.Pinned})
	mark := rows.MarkKey(nil, 2, "ann", "other")
	former := move.Row{Key: mark[fsm.GroupBytes:], Value: fsm.AppendChecksum(mark, rows.Append(nil, &rows.Mark{Index: 300}))}
	target.must(move.Begin{Move: 7, Step: fsm.Receiving, Slots: other, Held: tea})
	target.must(move.Import{Move: 7, To: move.Position{Pages: 1}, Rows: []move.Row{former}})
	var got strings.Builder
	for _, g := range []*group{source, target} {
		g.Store.Scan(fsm.HoldingKey(g.id), fsm.AppendPrefix(nil, g.id, fsm.AreaEnd), false, func(key, val []byte) (bool, error) {
			if fsm.IsHoldingKey(key) || key[fsm.GroupBytes] == fsm.AreaMove {
				fmt.Fprintf(&got, "%x=%x\n", key[fsm.GroupBytes:], val[:len(val)-fsm.SumBytes])
			}
			return true, nil
		})
	}
	const want = `014d=0a04041c041c180720012a04041c041c
096a0000000000000004050b41beba40346ebe49915e0d7d4b402e03616e6e746561=
014d=0a04041c041c180720052a0403020302
0966050b41beba40346ebe49915e0d7d4b402e03616e6e6f74686572=
0970=0805120208011a0e0801102118cdd9fe998cbfaa8c79
`
	if got.String() != want {
		t.Errorf("rows:\n%s\nwant:\n%s", &got, want)
	}
}

// TestRefusals: none of them changes a row. What comes too late is answered with the state, and so with no code.
func TestRefusals(t *testing.T) {
	held := newGroup(t, 1).held
	send := move.Begin{Move: 7, Step: fsm.Sending, Slots: tea, Held: held}
	receive := move.Begin{Move: 7, Step: fsm.Receiving, Slots: other, Held: held}
	frozen := []fsm.Command{send, move.Advance{Move: 7, From: fsm.Sending, To: fsm.Frozen}}
	activated := []fsm.Command{receive, move.Activate{Move: 7}}
	row := func(conv string) []move.Row {
		key := rows.RetainedKey(1, chat.ConvID(conv))
		return []move.Row{{Key: key[fsm.GroupBytes:], Value: fsm.AppendChecksum(key, nil)}}
	}
	page := func(n, index uint64, conv string) move.Import {
		return move.Import{Move: 7, To: move.Position{Pages: n, Index: index}, Rows: row(conv)}
	}
	tests := []struct {
		name   string
		before []fsm.Command
		cmd    fsm.Command
		want   chat.Code
	}{
		{"sending what it lacks", nil, move.Begin{Move: 7, Step: fsm.Sending, Slots: other, Held: held}, chat.Invalid},
		{"receiving what it has", nil, move.Begin{Move: 7, Step: fsm.Receiving, Slots: tea, Held: held}, chat.Invalid},
		{"a second move", frozen, move.Begin{Move: 8, Step: fsm.Receiving, Slots: other, Held: held}, chat.Busy},
		{"an earlier move", activated, move.Begin{Move: 6, Step: fsm.Sending, Slots: tea, Held: held}, chat.Expired},
		{"a map that differs", activated, move.Begin{Move: 8, Step: fsm.Sending, Slots: tea, Held: held}, chat.Invalid},
		{"a step of no move", nil, move.Advance{Move: 7, From: fsm.Sending, To: fsm.Frozen}, chat.Expired},
		{"release without a freeze", frozen[:1], move.Advance{Move: 7, From: fsm.Sending, To: fsm.Released}, chat.Invalid},
		{"a thaw that has missed the freeze", frozen, move.Advance{Move: 7, From: fsm.Sending, To: fsm.Thawed}, chat.OK},
		{"abort after activation", activated, move.Advance{Move: 7, From: fsm.Receiving, To: fsm.Aborted}, chat.OK},
		{"activation after abort", []fsm.Command{receive, move.Advance{Move: 7, From: fsm.Receiving, To: fsm.Aborted}}, move.Activate{Move: 7}, chat.OK},
		{"activation of other rows", activated[:1], move.Activate{Move: 7, Sum: move.Sum{Rows: 1}}, chat.Corrupt},
		{"a page after activation", activated, page(1, 5, "other"), chat.OK},
		{"a page out of turn", activated[:1], page(2, 5, "other"), chat.OK},
		{"a page of an older view", []fsm.Command{receive, page(1, 5, "other")}, page(2, 4, "other"), chat.OK},
		{"a row of another slot", activated[:1], page(1, 5, "tea"), chat.Invalid},
		{"dropping what is served", frozen[:1], move.Drop{Move: 7, Keys: []string{string(row("tea")[0].Key)}}, chat.Invalid},
		{"a message while frozen", frozen, fsmtest.Send("tea", "ann", fsmtest.IDv4(2), "hi"), chat.Moved},
		{"a conversation that is arriving", activated[:1], fsmtest.Group("other", "ann", fsmtest.IDv4(2)), chat.Moved},
		{"a user who was never here", activated, user.Register{User: "bob", Request: fsmtest.IDv4(2)}, chat.Moved},
		{"one of several users", frozen, user.Touch{User: "ann", Seen: []user.Seen{{User: "ann", Minute: 1}, {User: "tea", Minute: 1}}}, chat.Moved},
		{"one of several marks", frozen, conv.Marks{Conv: "ann", Items: []conv.MarkItem{{Conv: "tea", User: "ann", Delivered: 1}}}, chat.Moved},
		{"a file", frozen, conv.ForgetObject{Key: rows.FileKeyOf("tea", fsmtest.IDv4(2))}, chat.Moved},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			g := newGroup(t, 1)
			g.must(tt.before...)
			was := g.fingerprint()
			files := fsmtest.NewCanary(&g.Log)
			res, err := g.Apply(fsmtest.Epoch, tt.cmd)
			if err != nil || res[0].Code != tt.want || g.fingerprint() != was {
				t.Errorf("Apply = %+v, %v, and rows have changed: %v; want %q and no change", res, err, g.fingerprint() != was, tt.want)
			}
			if (tt.want == chat.Moved || tt.cmd.Tag() == fsm.TagImportRows) && files.Erased == 0 {
				t.Error("its texts stay in this log when they are deleted elsewhere")
			}
		})
	}
}

// FuzzCommands: what may reach a log halts no group, at whatever step it is.
func FuzzCommands(f *testing.F) {
	for _, tt := range golden {
		f.Add(fsm.Encode(nil, tt.cmd))
	}
	f.Fuzz(func(t *testing.T, cmd []byte) {
		if tag, _, _ := fsm.Split(cmd); tag == fsm.TagRaiseLevel || fsm.CheckCommand(fsm.Level3, cmd, move.Check) != nil {
			return
		}
		for step, slots := range map[fsm.Step]shard.SlotSet{fsm.Sending: tea, fsm.Receiving: other} {
			g := newGroup(t, 1)
			g.must(move.Begin{Move: 7, Step: step, Slots: slots, Held: g.held})
			var w fsm.BatchWriter
			w.Add(chat.Salt{}, cmd)
			if _, err := g.Machine.Apply(g.Store, g.Index+1, w.Finish(fsm.Stamp{}), nil); err != nil {
				t.Error(err)
			}
		}
	})
}
