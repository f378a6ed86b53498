package user_test

import (
	"encoding/hex"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

func TestGoldenEmailNotices(t *testing.T) {
	news := []user.News{{User: "ann", Conv: "tea", No: 300}}
	for want, c := range map[string]fsm.Command{
		"8219160a03616e6e120d0a03616e6e120374656118ac021801": user.NewEmailDue(news, true),
		"8a19140a03616e6e120d0a03616e6e120374656118ac02":     user.Emailed{User: "ann", News: news},
		"9219020807":           user.EmailCursor{Index: 7},
		"9a19070a03616e6e1001": user.SetEmailNotices{User: "ann", Off: true},

		"ca2f140a03616e6e120b0a01611201631a017028071802": user.SetVisitorAddress{
			User: "ann", To: user.VisitorAddress{Address: "a", Conv: "c", Page: "p", SinceMS: 7}, Revocations: 2,
		},
	} {
		if got := hex.EncodeToString(fsm.Encode(nil, c)); got != want {
			t.Errorf("%T = %s, want %s", c, got, want)
		}
	}
}

// restored is a cluster of one Raft group in which every conversation has five messages.
type restored struct {
	*fsmtest.Store
	writes *fsmtest.Store
}

func (r restored) Set(key, val []byte) error                      { return r.writes.Set(key, val) }
func (restored) GroupOf(string) uint32                            { return 1 }
func (restored) Newest(chat.ConvID) (chat.Seq, chat.MsgNo, error) { return 6, 5, nil }
func (restored) Members(all []chat.UserID) ([]chat.UserID, error) { return all, nil }

func TestEmailNoticesAfterRestore(t *testing.T) {
	store := fsmtest.NewStore()
	l := fsmtest.Log{Machine: fsm.New(1, user.New()), Store: store}
	l.Must(t, 1, fsm.RaiseLevel{To: fsm.Level5})
	l.Must(t, 1, user.SetIdentity{User: "ann", Identity: user.Identity{Known: true, Address: "ann@example.org"}})
	l.Must(t, 1, user.NewEmailDue([]user.News{{User: "ann", Conv: "tea", No: 9}}, false))
	l.Must(t, 1, user.NewEmailDue([]user.News{{User: "ann", Conv: "news", No: 3}}, true))
	then := store.Clone()
	if _, err := user.Reconcile(restored{then, store}, 1); err != nil {
		t.Fatal(err)
	}
	want := []user.DueItem{{Conv: "tea", No: 5, TimeMS: 1}, {Conv: "news", No: 3, Pushed: 3, TimeMS: 1, Bulk: true}}
	if got, _, err := user.ReadEmailDue(store, 1, "ann"); err != nil || !slices.Equal(got, want) {
		t.Errorf("records = %+v, %v; want %+v", got, err, want)
	}

	optOut := user.SetEmailNotices{User: "ann", Off: true}
	l.Must(t, 2, optOut)
	var repeated []fsm.Command
	c := user.Comparison{Then: then, Later: store, ThenGroup: 1, LaterGroup: 1, Slots: new(shard.SlotSet)}
	c.Slots.Add(shard.SlotOf("ann"))
	c.Repeat = func(_ string, c fsm.Command) error { repeated = append(repeated, c); return nil }
	if err := c.Accounts(); err != nil || !slices.Equal(repeated, []fsm.Command{optOut}) {
		t.Errorf("repeated %v, %v; want the opt-out", repeated, err)
	}
}
