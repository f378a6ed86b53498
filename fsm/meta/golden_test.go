package meta

import (
	"encoding/hex"
	"errors"

	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
)

// Replicas of old and new versions apply one log and keep one state. So the bytes here
// never change; a new command or row adds its own.

// The parts that several of them have: the hash of the token "secret", and fullNode.
const (
	tokenHex = "55f12b4ff4d4770f403e10fe7e72828cb1fd31045f4f17fa96f6642bdb79bfa1"
	nodeHex  = "0a026e31" + "1206613a37343030" + "1a06613a37353030" + "22027a31" + "2802" + "3001" + "3a10000102030405060708090a0b0c0d0e0f"
)

// fullNode has every field of a node.
func fullNode() shard.Node {
	return shard.Node{
		ID: "n1", Client: "a:7400", Peer: "a:7500", Zone: "z1", State: shard.Leaving, Level: 1,
		Incarnation: [16]byte{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15},
	}
}

// TestGoldenCommands has every command with every field, and its bytes.
func TestGoldenCommands(t *testing.T) {
	tests := []struct {
		cmd  fsm.Command
		want string
	}{
		{Bootstrap{Cluster: "c1", Groups: 300, Token: HashToken("secret"), Founder: fullNode()},
			"a20659" + "0a026331" + "10ac02" + "1a20" + tokenHex + "222e" + nodeHex},
		{JoinNode{Token: HashToken("secret"), Node: fullNode()}, "aa0652" + "0a20" + tokenHex + "122e" + nodeHex},
		{UpdateNode{Node: fullNode()}, "b20630" + "0a2e" + nodeHex},
		{SetNodeState{ID: "n1", State: shard.Leaving}, "ba0606" + "0a026e31" + "1002"},
		{RemoveNode{ID: "n1"}, "c20604" + "0a026e31"},
		{SetReplicas{Group: 300, Epoch: 7, Replicas: []shard.NodeID{"n1", "n2"}}, "ca060d" + "08ac02" + "1007" + "1a026e31" + "1a026e32"},
		{BeginMove{From: 1, To: 2, Slots: shard.SlotSetOf(1, 2)}, "c2070a" + "0801" + "1002" + "1a0400010002"},
		{AbortMove{ID: 7}, "ca0702" + "0807"},
		{SwitchMove{ID: 7}, "d20702" + "0807"},
		{EndMove{ID: 7}, "da0702" + "0807"},
		{PauseMoves{Paused: true}, "e20702" + "0801"},
		{SetToken{Token: HashToken("secret")}, "d20622" + "0a20" + tokenHex},
		{ClaimAdmin{User: "ann"}, "da0605" + "0a03616e6e"},
		{AddGroups{First: 9, Groups: []NewGroup{{[]shard.NodeID{"n1", "n2"}}}}, "f2070c" + "0809" + "1208" + "0a026e31" + "0a026e32"},
		{Reserve{Slot: 300, Group: 9, Founders: []shard.NodeID{"n1"}}, "fa0709" + "08ac02" + "1009" + "1a026e31"},
		{Release{Slot: 300}, "820803" + "08ac02"},
		{SteerBalance{Action: FinishBalance, Epoch: 7}, "8a0804" + "0802" + "1007"},
		{
			Audit{Record{1, 2, "i", "a", "r", "n", "q", "x", "t", "c"}, []byte{0xc2, 0x06, 0x03, 0x0a, 0x01, 'n'}},
			"e20626" + "0a1c" + "0801" + "1002" + "1a0169" + "220161" + "2a0172" + "32016e" + "3a0171" + "420178" + "4a0174" + "520163" + "1206c206030a016e",
		},
		{CreateToken{Token: HashToken("secret"), LifeMS: 300, For: "n1"}, "ea0629" + "0a20" + tokenHex + "10ac02" + "1a026e31"},
		{RevokeToken{ID: "ab"}, "f20604" + "0a026162"},
		{AddAuthority{From: 7, Authority: Authority{[]byte("c"), []byte("k")}, Founding: true}, "fa060c" + "0807" + "1206" + "0a0163" + "12016b" + "1801"},
		{AdvanceTrust{From: 7}, "9a0702" + "0807"},
		{UseListIndex{On: true}, "920802" + "0801"},
		{PreferZone{Zone: "eu"}, "b22c04" + "0a026575"},
	}
	tags := map[fsm.Tag]bool{}
	for _, tt := range tests {
		tags[tt.cmd.Tag()] = true
		t.Run(strings.TrimPrefix(fmt.Sprintf("%T", tt.cmd), "meta."), func(t *testing.T) {
			if got := hex.EncodeToString(fsm.Encode(nil, tt.cmd)); got != tt.want {
				t.Errorf("Encode = %s, want %s", got, tt.want)
			}
			b, err := hex.DecodeString(tt.want)
			if err != nil {
				t.Fatal(err)
			}
			got, err := read(b)
			if err != nil {
				t.Fatalf("Decode = %v, want no error", err)
			}
			if diff := cmp.Diff(tt.cmd, got); diff != "" {
				t.Errorf("Decode (-want +got):\n%s", diff)
			}
		})
	}
	for tag := fsm.TagBootstrap; tag < fsm.TagRaiseLevel; tag++ {
		if fsm.LevelOf(tag) != 0 && !tags[tag] {
			t.Errorf("tag %d has no golden bytes", tag)
		}
	}
}

// goldenRows is the whole state after the commands of TestGoldenRows: keys without the
// group's prefix, and their values with checksums.
const goldenRows = `
014c 020000009deb0e15
0363 0a02633110091a2055f12b4ff4d4770f403e10fe7e72828cb1fd31045f4f17fa96f6642bdb79bfa114e7a375
036700000000 10011a026e3125ede6fb
036700000001 10011a026e31edc1e593
036700000002 10021a026e321a026e316c71eecc
036e6e31 0a026e311206613a373430301a06613a3735303022027a31280130023a10000102030405060708090a0b0c0d0e0f0d07925e
036e6e32 0a026e3212046e323a311a046e323a32280230023a1001000000000000000000000000000000292a0212
0373 08818080400882808040ae694b93
03786e33 b5f76313
`

// TestGoldenRows writes every kind of row, and reads them back from their bytes.
func TestGoldenRows(t *testing.T) {
	l := newLog(t)
	n1, n2, n3 := fullNode(), node("n2"), node("n3")
	n1.Level, n2.Level = 2, 2
	for _, cmd := range [][]byte{
		fsm.Encode(nil, Bootstrap{Cluster: "c1", Groups: 2, Token: HashToken("first"), Founder: fullNode()}),
		fsm.Encode(nil, UpdateNode{n1}),
		fsm.Encode(nil, JoinNode{HashToken("first"), n2}),
		fsm.Encode(nil, JoinNode{HashToken("first"), n3}),
		fsm.Encode(nil, SetReplicas{2, 1, []shard.NodeID{"n2", "n1"}}),
		fsm.Encode(nil, SetNodeState{"n2", shard.Leaving}),
		fsm.Encode(nil, RemoveNode{"n3"}),
		fsm.Encode(nil, SetToken{HashToken("secret")}),
		fsm.Encode(nil, fsm.RaiseLevel{To: 2}),
	} {
		if res := l.raw(cmd); res.Code != chat.OK {
			t.Fatalf("command %x: %+v", cmd, res)
		}
	}
	if diff := cmp.Diff(strings.Fields(goldenRows), strings.Fields(dump(t, l.s))); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}

	old := &log{t, fsmtest.NewStore(), l.m}
	rows := strings.Fields(goldenRows)
	for i := 0; i+1 < len(rows); i += 2 {
		key, err1 := hex.DecodeString("00000000" + rows[i])
		val, err2 := hex.DecodeString(rows[i+1])
		if err := errors.Join(err1, err2, old.s.Set(key, val)); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(l.read(), old.read(), cmp.AllowUnexported(shard.Map{})); diff != "" {
		t.Errorf("the map read from golden rows (-want +got):\n%s", diff)
	}
	const hash = "6713920e1072bd771dd926eba243b76a6913bfab9a39e7f34b8e608b11549793" // replicas of both versions are compared by it
	if h, err := Fingerprint(old.s); err != nil || hex.EncodeToString(h[:]) != hash {
		t.Errorf("fingerprint of golden rows = %x, %v, want %s", h, err, hash)
	}
	if c, ok, err := readCluster(old.s); c.token != HashToken("secret") || !ok || err != nil {
		t.Errorf("the token read from golden rows = %x, %v, %v", c.token, ok, err)
	}
}

// dump gives the rows as [goldenRows] has them.
func dump(t *testing.T, r fsm.Reader) string {
	t.Helper()
	var out strings.Builder
	err := r.Scan([]byte{0}, []byte{0xff}, false, func(k, v []byte) (bool, error) {
		fmt.Fprintf(&out, "%x %x\n", k[fsm.GroupBytes:], v)
		return true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}
