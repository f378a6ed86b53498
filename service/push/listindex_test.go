package push

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/content/attention"
	"github.com/chatnode/chatnode/shard"
)

const mutedUntilMS = fsmtest.Epoch + 1000

type indexedView struct{ fsm.Reader }

func (indexedView) Index() uint64 { return 1 }

// TestIndexCountsBadgeLikeRule checks that a dormant entry has the count of [rule.wanted] until its RecountMS.
func TestIndexCountsBadgeLikeRule(t *testing.T) {
	events := []string{"nothing", "message", "mention", "all", "reply", "thread", "thread mention", "read", "hidden", "removed"}
	var counted, recounted int
	for _, kind := range [...]chat.Kind{chat.Direct, chat.Group, chat.Channel} {
		for notify := range chat.NotifyNone + 1 {
			for _, muted := range [...]int64{0, mutedUntilMS} {
				for _, event := range events {
					store := dormantConversation(t, kind, event, conv.SetNotify{SetMark: conv.SetMark{Mute: true, MutedUntilMS: muted}, Notify: notify})
					c, r := compareBadge(t, fmt.Sprintf("%v, preference %d, muted until %d, %s", kind, notify, muted, event), store)
					counted, recounted = counted+c, recounted+r
				}
			}
		}
	}
	if counted == 0 || recounted == 0 {
		t.Errorf("the index counted in %d cases and left %d to the rows, want both", counted, recounted)
	}
}

// dormantConversation returns the rows of a conversation of ann and bob after an event, with the given settings of bob.
func dormantConversation(t *testing.T, kind chat.Kind, event string, settings conv.SetNotify) fsm.Reader {
	t.Helper()
	log := fsmtest.Log{Machine: fsm.New(1, conv.New()), Store: fsmtest.NewStore()}
	do := func(c fsm.Command) chat.Seq { return log.Must(t, fsmtest.Epoch, c).Seq }
	create := fsmtest.Group("room", "ann", fsmtest.IDv4(1), chat.Change{User: "bob", Role: chat.Writer})
	create.Kind = kind
	if kind == chat.Direct {
		create.Conv, create.Title = chat.DirectID("ann", "bob"), ""
	}
	in := create.Conv
	do(fsm.RaiseLevel{To: fsm.LevelMax})
	do(create)
	own := do(fsmtest.Send(in, "bob", fsmtest.IDv4(2), "question"))
	send := fsmtest.Send(in, "ann", fsmtest.IDv4(3), "answer")
	switch event {
	case "mention":
		send.Mentions = []chat.UserID{"bob"}
	case "all":
		if kind != chat.Direct {
			send.Everyone = chat.EveryoneAll
		}
	case "reply":
		send.Target = own
	case "thread":
		send.Target, send.ThreadOnly = own, true
	case "thread mention":
		send.Target, send.ThreadOnly, send.Mentions = own, true, []chat.UserID{"bob"}
	case "hidden":
		settings.Mask, settings.Flags = rows.Hidden, rows.Hidden
	}
	if event != "nothing" {
		do(send)
	}
	settings.Conv, settings.User, settings.Device = in, "bob", "phone"
	do(settings)
	if event == "read" {
		do(conv.Marks{Conv: in, Items: []conv.MarkItem{{Conv: in, User: "bob", Read: own + 1}}})
	} else if event == "removed" && kind != chat.Direct {
		do(fsmtest.Change(in, "ann", fsmtest.IDv4(4), chat.NoRole, "bob"))
	}
	return log.Store
}

// compareBadge tries every default preference, before and after the end of a mute.
func compareBadge(t *testing.T, name string, store fsm.Reader) (counted, recounted int) {
	t.Helper()
	list, err := reads.ReadFeed(indexedView{store}, 1, reads.FeedQuery{User: "bob"})
	if err != nil || len(list.Rows) != 1 {
		t.Fatalf("%s: the list is %+v, %v", name, list, err)
	}
	entries, err := reads.ListEntries(store, 1, "bob", new(shard.AllSlots()))
	e := entries[shard.SlotOf(string(list.Rows[0].Conv))]
	if err != nil || e.Active {
		t.Fatalf("%s: the entry is %+v, %v", name, e, err)
	}
	for groups := range chat.NotifyNone + 1 {
		for _, nowMS := range [...]int64{mutedUntilMS - 1, mutedUntilMS} {
			p := rule{attention.Rule{Groups: groups, NowMS: nowMS}}
			switch got, want := p.badgeOf(&e.Summary), p.wanted(&list.Rows[0]); {
			case e.RecountMS != 0 && e.RecountMS <= nowMS:
				recounted++
			case got != want || want > 0 && list.Rows[0].Mentions > 0: // mentions by blocked users must be subtracted from the row
				t.Errorf("%s, %+v: the index counts %d, want %d with %d mentions", name, p, got, want, list.Rows[0].Mentions)
			case got > 0:
				counted++
			}
		}
	}
	return counted, recounted
}
