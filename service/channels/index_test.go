package channels

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// TestIndexReadsOnlyChangedChannels compares an index that follows changes with one that is built from scratch.
func TestIndexReadsOnlyChangedChannels(t *testing.T) {
	const channels = 200
	x, rng := NewIndex(), rand.New(rand.NewPCG(1, 2))
	go x.Run(t.Context())
	machine := conv.New().WatchDirectory(x.Watcher(1))
	log := fsmtest.Log{Machine: fsm.New(1, machine), Store: fsmtest.NewStore()}
	log.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
	change := func(id chat.ConvID, listed bool) {
		title := fmt.Sprint([]string{"tea ", "coffee "}[rng.IntN(2)], rng.Uint32())
		c := conv.AlterWithPermissions{
			Alter: conv.Alter{
				Conv: id, Actor: "ann", Device: "phone", ClientID: randomID(), Fields: chat.AlterOpen | chat.AlterTitle,
				Settings: chat.Settings{Open: listed, Title: title},
			},
			Options: conv.Options{Listing: conv.Unlisted},
		}
		if listed {
			c.Options.Listing = conv.Listed
		}
		log.Must(t, fsmtest.Epoch, c)
		if listed && rng.IntN(4) == 0 {
			log.Must(t, fsmtest.Epoch, conv.SetDefault{Conv: id, Default: rng.IntN(2) == 0})
		}
	}
	search := func(x *Index, q indexQuery) (found []match, rows int) {
		req, _ := q.Request()
		b, err := x.Answer(nil, fsmtest.Counting{Reader: log.Store, Rows: &rows}, 1, req)
		if err == nil {
			found, err = q.Decode(b)
		}
		if err != nil {
			t.Fatal(err)
		}
		return found, rows
	}
	for i := range channels {
		id := chat.ConvID(fmt.Sprint("c", i))
		log.Must(t, fsmtest.Epoch, conv.Create{Conv: id, Kind: chat.Channel, Creator: "ann", Device: "phone", ClientID: randomID()})
		change(id, true)
	}
	search(x, indexQuery{limit: 1})
	for round := range 100 {
		unreported := round%25 == 24 // as if the change arrived in a snapshot
		watcher := x.group(1).record
		if unreported {
			watcher = nil
		}
		machine.WatchDirectory(watcher)
		change(chat.ConvID(fmt.Sprint("c", rng.IntN(channels))), unreported || rng.IntN(3) > 0)
		q := indexQuery{text: []string{"", "tea", "cof 1"}[rng.IntN(3)], limit: matchesMax, defaultOnly: rng.IntN(3) == 0}
		got, rows := search(x, q)
		want, all := search(NewIndex(), q)
		if !slices.Equal(got, want) || rows > 5 && !unreported {
			t.Fatalf("round %d: %+v reads %d of %d rows and finds %v, want %v", round, q, rows, all, got, want)
		}
	}
}
