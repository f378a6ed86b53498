package listindexer

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

var (
	ownSlots = shard.SlotSetOf(1, 2)
	twoHomes = []shard.SlotSet{shard.SlotSetOf(7), shard.SlotSetOf(8)}
)

func post(b *board, with ticket, owed ...shard.Slot) grant {
	return b.exchange(&exchange{with, []report{{ownSlots, shard.SlotSetOf(owed...)}}, twoHomes})
}

func look(b *board) grant { return b.exchange(&exchange{homes: twoHomes}) }

func TestBoardNamesWhoOwesUpdates(t *testing.T) {
	b := newBoard()
	g := post(b, look(b).ticket, 8)
	if g.silent != shard.AllSlots().Minus(ownSlots) || g.owing[0].Len() != 0 || g.owing[1] != ownSlots {
		t.Errorf("%d slots are silent, and the owing ones are %v", g.silent.Len(), g.owing)
	}
}

// A lease must end before the promise behind it, which began after the ticket was issued.
func TestReportExpiresByItsTicket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBoard()
		issued := look(b).ticket
		time.Sleep(promiseLife - driftMax - leaseLife)
		if post(b, issued).silent == shard.AllSlots() {
			t.Error("a report was ignored although it outlasts the lease")
		}
		time.Sleep(time.Nanosecond)
		if look(b).silent != shard.AllSlots() || post(b, issued).silent != shard.AllSlots() {
			t.Error("a lease relies on a report that ends before it")
		}
	})
}

func TestLateReportReplacesNoNewerOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBoard()
		old := look(b).ticket
		time.Sleep(reportEvery)
		post(b, look(b).ticket, 7)
		if g := post(b, old); g.owing[0] != ownSlots {
			t.Errorf("the owing slots are %v, want %v", g.owing[0], ownSlots)
		}
	})
}

func TestBoardIgnoresTicketsThatItDidNotIssue(t *testing.T) {
	b := newBoard()
	for name, with := range map[string]ticket{
		"none":                {},
		"of a former process": look(newBoard()).ticket,
		"from the future":     {b.id, look(b).ticket.at + int64(time.Hour)},
	} {
		if post(b, with).silent != shard.AllSlots() {
			t.Errorf("a report was accepted with this ticket: %s", name)
		}
	}
}

func FuzzExchange(f *testing.F) {
	f.Add(flat.Encode(nil, (&exchange{ticket{1, 2}, []report{{ownSlots, twoHomes[0]}}, twoHomes}).walk))
	f.Fuzz(func(t *testing.T, in []byte) {
		var e exchange
		if !flat.Decode(in, e.walk) {
			return
		}
		b := newBoard()
		e.ticket = look(b).ticket
		var got grant
		if want := b.exchange(&e); !flat.Decode(flat.Encode(nil, want.walk), got.walk) || got.silent != want.silent || len(got.owing) != len(e.homes) {
			t.Errorf("the grant is decoded as %+v, want %+v", got, want)
		}
	})
}

func FuzzGrant(f *testing.F) {
	f.Add(flat.Encode(nil, (&grant{ticket{1, 2}, ownSlots, twoHomes}).walk))
	f.Fuzz(func(t *testing.T, in []byte) {
		var g, again grant
		if flat.Decode(in, g.walk) && (!flat.Decode(flat.Encode(nil, g.walk), again.walk) || !reflect.DeepEqual(g, again)) {
			t.Errorf("%+v is decoded as %+v", g, again)
		}
	})
}
