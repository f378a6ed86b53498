package user_test

import (
	"encoding/hex"
	"fmt"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestPriorityOfPendingNotifications(t *testing.T) {
	news := func(no chat.MsgNo) []user.News { return []user.News{{User: "ann", Conv: "tea", No: no}} }
	urgent := func(no chat.MsgNo) fsm.Command { return user.NewDue(news(no), false) }
	bulk := func(no chat.MsgNo) fsm.Command { return user.NewDue(news(no), true) }
	sent := user.Pushed{User: "ann", News: news(1)}
	flood := user.BulkDue{User: "ann"}
	for i := range user.DueMax {
		flood.News = append(flood.News, user.News{User: "ann", Conv: chat.ConvID(fmt.Sprint("c", i)), No: 1})
	}
	for name, tt := range map[string]struct {
		commands []fsm.Command
		bulk     bool
	}{
		"a new subscription":          {nil, true},
		"@all":                        {[]fsm.Command{bulk(1)}, true},
		"a mention after @all":        {[]fsm.Command{bulk(1), urgent(2)}, false},
		"a mention recorded late":     {[]fsm.Command{bulk(2), urgent(1)}, false},
		"@all after a mention":        {[]fsm.Command{urgent(1), bulk(2)}, false},
		"a sent mention is repeated":  {[]fsm.Command{urgent(1), sent, bulk(2), urgent(1)}, true},
		"more channels than are kept": {[]fsm.Command{urgent(1), flood}, false},
	} {
		l := fsmtest.Log{Machine: fsm.New(1, user.New()), Store: fsmtest.NewStore()}
		l.Must(t, 1, fsm.RaiseLevel{To: fsm.Level5})
		l.Must(t, 1, user.SetTarget{User: "ann", Device: "phone", Target: []byte("{}")})
		for _, c := range tt.commands {
			l.Must(t, 1, c)
		}
		got, _, err := user.ReadWaiting(l.Store, 1, nil, 1)
		if want := []user.Waiting{{User: "ann", Bulk: tt.bulk}}; err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: waiting = %v, %v; want %v", name, got, err, want)
		}
	}
}

func TestGoldenRingDue(t *testing.T) {
	c := user.RingDue{User: "ann", Conv: "tea", No: 300}
	if got, want := hex.EncodeToString(fsm.Encode(nil, c)), "fa310d0a03616e6e120374656118ac02"; got != want {
		t.Errorf("encoding = %s, want %s", got, want)
	}
}

func TestGoldenBulkDue(t *testing.T) {
	c := user.NewDue([]user.News{{User: "ann", Conv: "tea", No: 300}}, true)
	if got, want := hex.EncodeToString(fsm.Encode(nil, c)), "c218140a03616e6e120d0a03616e6e120374656118ac02"; got != want {
		t.Errorf("encoding = %s, want %s", got, want)
	}
}
