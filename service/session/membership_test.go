package session_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

// life is what happened to bob in a conversation: where he was added and removed.
type life struct {
	policy chat.HistoryPolicy
	joined []chat.Seq
	left   []chat.Seq // as many, or one less
	head   chat.Seq
}

func (l *life) in() bool { return len(l.joined) > len(l.left) }

// owed are the entries that a subscription from a seq on, which was opened when head
// was the newest entry, has to deliver; end is where it ends, 0 while it goes on.
func (l *life) owed(from, head chat.Seq) (want []chat.Seq, end chat.Seq) {
	last := l.head
	for _, seq := range l.left {
		if seq > head {
			last, end = seq, seq
			break
		}
	}
	for seq := from; seq <= last; seq++ {
		visible := l.policy == chat.AllHistory
		for i, joined := range l.joined {
			visible = visible || seq >= joined && (i >= len(l.left) || seq <= l.left[i])
		}
		if visible {
			want = append(want, seq)
		}
	}
	return want, end
}

// cutShort adapts the owed entries to a subscriber who was behind while bob was not a member, and so got only his latest removal next.
func (l *life) cutShort(owed, got []chat.Seq) []chat.Seq {
	last := len(got) - 1
	if inRange := last >= 0 && last < len(owed); !inRange || got[last] < owed[len(owed)-1] || !slices.Contains(l.left, got[last]) {
		return owed
	}
	return append(owed[:last], got[last])
}

// TestSubscribeWhileMembershipChanges adds and removes a user, over and over, who
// subscribes from random places, reads slowly or not, and is owed exactly what he may see.
func TestSubscribeWhileMembershipChanges(t *testing.T) {
	seed := rand.Uint64()
	t.Log("seed", seed)
	rnd := rand.New(rand.NewPCG(seed, 2))
	c := sessiontest.New(t)
	lives := map[chat.ConvID]*life{"join": {policy: chat.FromJoin}, "all": {policy: chat.AllHistory}}
	for id, l := range lives {
		l.head = c.Must(t, conv.Create{Conv: id, Kind: chat.Group, Policy: l.policy, Creator: "ann", Device: "d", ClientID: sessiontest.ID(1 << 40)}).Seq
	}
	cfg, deps := sessiontest.Config(), c.Deps()
	cfg.CatchUpBytes, cfg.FrameBytes, cfg.QueueBytesMax = 2<<10, 1<<10, 8<<10
	type view struct {
		d    *sessiontest.Device
		conv chat.ConvID
		from chat.Seq
	}
	var views []view
	for i := range 900 {
		id := []chat.ConvID{"join", "all"}[rnd.IntN(2)]
		l := lives[id]
		switch {
		case rnd.IntN(12) == 0 && l.in():
			l.head = c.Members(t, id, uint64(i), chat.NoRole, "bob").Seq
			l.left = append(l.left, l.head)
		case rnd.IntN(4) == 0 && !l.in() && len(l.joined) < chat.RejoinsMax:
			l.head = c.Members(t, id, uint64(i), chat.Writer, "bob").Seq
			l.joined = append(l.joined, l.head)
		default:
			l.head = c.Say(t, id, uint64(i), strings.Repeat("x", 1+rnd.IntN(200))).Seq
		}
		switch {
		case i%15 == 0:
			d := sessiontest.Login(t, cfg, deps, "bob", fmt.Sprint("d", i))
			v := view{d: d, conv: id, from: 1 + chat.Seq(rnd.Uint64N(uint64(l.head)+1))}
			d.Send(fmt.Sprintf(`{"type":"subscribe","ref":1,"conv":%q,"from":%d}`, id, v.from))
			views = append(views, v)
			if i%30 == 0 { // on a busy machine, all subscriptions could otherwise open after bob has left for the last time
				d.Answer(1)
			}
		case i%7 == 0 && len(views) > 0:
			views[rnd.IntN(len(views))].d.Stall(rnd.IntN(2) == 0)
		case i%113 == 0:
			c.Lead("n2")
			l.head = c.Say(t, id, uint64(10_000+i), "lost on the way").Seq
			c.Lead("n1")
		}
	}
	served := 0
	for _, v := range views {
		v.d.Stall(false)
		opened := v.d.Answer(1)
		if opened.Type != wire.Subscribed {
			continue // he was no member then
		}
		want, end := lives[v.conv].owed(v.from, opened.Head)
		if end == 0 {
			v.d.Await("all that is owed", func(got []wire.Reply) bool { return len(sessiontest.Seqs(got, v.conv)) >= len(want) })
		} else {
			v.d.Find("the end of the subscription", func(r *wire.Reply) bool { return r.Type == wire.Unsubscribed && r.Code == chat.NotFound })
			want = lives[v.conv].cutShort(want, sessiontest.Seqs(v.d.Got(), v.conv))
			end = want[len(want)-1]
			if lives[v.conv].policy == chat.FromJoin { // else a later return shows all that came between
				noHeadAbove(t, v.d, end)
			}
		}
		for _, r := range v.d.Got() {
			if n := len(r.Entries); r.Type == wire.Entries && r.Head < r.Entries[n-1].Seq {
				t.Errorf("a frame of entries up to %d says head %d", r.Entries[n-1].Seq, r.Head)
			}
		}
		if diff := cmp.Diff(want, sessiontest.Seqs(v.d.Got(), v.conv)); diff != "" {
			t.Errorf("%s from %d, opened at %d (-want +got):\n%s", v.conv, v.from, opened.Head, diff)
		}
		served++
	}
	if served < 10 {
		t.Errorf("only %d subscriptions were opened", served)
	}
}
