package listindex_test

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

const group = 3

var update = listindex.Update{Items: []listindex.Item{
	{User: "ann", Entry: listindex.Entry{Slot: 1, Version: 2, Active: true}},
	{User: "ann", Entry: listindex.Entry{Slot: 300, Version: 3, Summary: listindex.Summary{
		NewestMS: 9, OldestMS: 4, Blocks: true, Unread: 8, Sealed: 5, Badge: 6, GroupBadge: 7, RecountMS: 10,
	}}},
}}

// TestGoldenCommands has every command of the list index with every field. Package meta has the one that turns it on.
func TestGoldenCommands(t *testing.T) {
	for _, tt := range []struct {
		cmd    fsm.Command
		decode func([]byte) (fsm.Command, error)
		want   string
	}{
		{conv.TrackLists{Slots: shard.SlotSetOf(1, 2, 300), Generation: 7, Built: true}, conv.Decode, "d20f0e0a0800010002012c012c10071801"},
		{conv.SettleLists{Items: []rows.Unindexed{{Conv: "g", User: "ann", Version: 7}}}, conv.Decode, "da0f0c0a0a0a01671203616e6e1807"},
		{conv.RestLists{Items: []rows.Awake{{SinceMS: 7, Conv: "g"}}}, conv.Decode, "e20f070a050a01671007"},
		{update, user.Decode, "c21b29" + "0a0b0a03616e6e100118022001" + "0a1a0a03616e6e10ac0218032809300438014008480550065807600a"},
	} {
		b := fsm.Encode(nil, tt.cmd)
		if got := hex.EncodeToString(b); got != tt.want || fsm.LevelOf(tt.cmd.Tag()) != fsm.Level6 {
			t.Errorf("%T is encoded as %s, want %s at level 6", tt.cmd, got, tt.want)
		}
		got, err := tt.decode(b)
		if diff := cmp.Diff(tt.cmd, got); err != nil || diff != "" {
			t.Errorf("%T is decoded with the error %v (-want +got):\n%s", tt.cmd, err, diff)
		}
	}
}

// goldenRows has keys without the Raft group, and values without the checksum: an awake head row, and one row of each area of the index.
const goldenRows = `
0403f41204e12e26aecd0aa9856147b6c501=04010080a0f1c2b13404020107612067726f75700000000000000000000002
2d0b41beba40346ebe49915e0d7d4b402e=030201020201ac0203030e0905080506070a
2e03f0=070201
2f6700616e6e=04
30000001a3185c500067=04
`

func TestGoldenRows(t *testing.T) {
	log, slots := fsmtest.Log{Machine: fsm.New(group, conv.New(), user.New()), Store: fsmtest.NewStore()}, shard.SlotSetOf(shard.SlotOf("g"))
	for _, c := range []fsm.Command{
		fsm.RaiseLevel{To: fsm.Level6}, conv.TrackLists{Slots: slots, Generation: 7}, conv.TrackLists{Slots: slots, Generation: 7, Built: true},
		fsmtest.Group("g", "ann", fsmtest.IDv4(1)), update,
	} {
		log.Must(t, fsmtest.Epoch, c)
	}
	var got []string
	for _, area := range [...]byte{fsm.AreaFeed, fsm.AreaListIndex, fsm.AreaListTracking, fsm.AreaUnindexed, fsm.AreaAwake} {
		err := log.Store.Scan(fsm.AppendPrefix(nil, group, area), fsm.AppendPrefix(nil, group, area+1), false, func(k, val []byte) (bool, error) {
			got = append(got, fmt.Sprintf("%x=%x", k[fsm.GroupBytes:], val[:len(val)-fsm.SumBytes]))
			return true, nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(strings.Fields(goldenRows), got); diff != "" {
		t.Errorf("the rows (-want +got):\n%s", diff)
	}
}

// FuzzAnswer also covers the stored index, with which an answer begins.
func FuzzAnswer(f *testing.F) {
	seed := listindex.Answer{Index: listindex.Index{Seq: 1, Entries: []listindex.Entry{update.Items[0].Entry, update.Items[1].Entry}}}
	seed.Behind.Add(5)
	f.Add(flat.Encode(nil, seed.Walk))
	f.Fuzz(func(t *testing.T, b []byte) {
		a, err := listindex.Query{}.Decode(b)
		if err != nil {
			return
		}
		again, err := listindex.Query{}.Decode(flat.Encode(nil, a.Walk))
		if diff := cmp.Diff(a, again); err != nil || diff != "" {
			t.Errorf("encoded again, it is decoded with the error %v (-want +got):\n%s", err, diff)
		}
	})
}

// FuzzUpdate checks that no valid command stores an index that cannot be read, which would halt the Raft group at the next update.
func FuzzUpdate(f *testing.F) {
	f.Add(update.AppendBody(nil))
	f.Fuzz(func(t *testing.T, body []byte) {
		c, err := fsm.Read[listindex.Update](body)
		if err != nil {
			return
		}
		log := fsmtest.Log{Machine: fsm.New(group, user.New()), Store: fsmtest.NewStore()}
		log.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.Level6})
		log.Must(t, fsmtest.Epoch, c)
		if err := listindex.Verify(log.Store, group); err != nil {
			t.Error(err)
		}
	})
}
