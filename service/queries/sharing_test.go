package queries_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// halfLed is a cluster of two groups, of which the second has no leader.
type halfLed struct {
	*sessiontest.Cluster
	shards *shard.Map
}

func (h halfLed) Map() *shard.Map { return h.shards }

func (h halfLed) ReadEach(ctx context.Context, reads []router.GroupRead, wait time.Duration) error {
	for i := range reads {
		if reads[i].Group == 1 {
			if err := h.Cluster.ReadEach(ctx, reads[i:i+1], wait); err != nil {
				return err
			}
		}
	}
	return nil
}

// TestFailedLeaderHidesNobody: somebody whose group does not answer is no stranger.
func TestFailedLeaderHidesNobody(t *testing.T) {
	c := sessiontest.New(t)
	on := []shard.NodeID{"n1"}
	m, err := shard.New(shard.Map{
		Cluster: "test", Epoch: 1, Level: 1, Nodes: c.Map().Nodes,
		Groups: []shard.Group{{Epoch: 1, Replicas: on}, {ID: 1, Epoch: 1, Replicas: on}, {ID: 2, Epoch: 1, Replicas: on}},
	}, shard.Spread(2))
	if err != nil {
		t.Fatal(err)
	}
	in := func(group shard.GroupID) []chat.UserID { // whose conversations with ann are in it
		return slices.DeleteFunc([]chat.UserID{"bob", "cas", "dan", "eve", "fay", "gus", "hal"}, func(u chat.UserID) bool {
			return m.GroupOfKey(string(chat.DirectID("ann", u))) != group
		})
	}
	led, lost := in(1), in(2)
	if len(led) < 2 || len(lost) == 0 {
		t.Fatalf("led %v, lost %v: the names do not do", led, lost)
	}
	friend, stranger := led[0], led[1]
	c.Must(t, conv.Append{Conv: chat.DirectID("ann", friend), Sender: "ann", Device: "d", ClientID: sessiontest.ID(1), Text: "hello", Direct: friend})
	sharing := queries.NewSharing(halfLed{c, m})
	defer sharing.Close()
	seen, open, err := sharing.StillVisible(t.Context(), "ann", "", []chat.UserID{friend, stranger, lost[0]})
	if !cmp.Equal([]chat.UserID{friend}, seen) || !cmp.Equal(lost[:1], open) || err != nil {
		t.Errorf("ann sees %v and perhaps %v, %v, want %v and %v", seen, open, err, friend, lost[0])
	}
}

// TestWhoSeesWhom: those who share a group or a direct conversation see each other, unless one blocks the other.
func TestWhoSeesWhom(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "a", "bob", "cas")
	c.Must(t, conv.Append{Conv: chat.DirectID("ann", "bob"), Sender: "ann", Device: "d", ClientID: sessiontest.ID(1), Text: "hello", Direct: "bob"})
	c.Must(t, conv.Append{Conv: chat.DirectID("ann", "dan"), Sender: "ann", Device: "d", ClientID: sessiontest.ID(2), Text: "hello", Direct: "dan"})
	c.Must(t, conv.SetMark{Conv: chat.DirectID("ann", "dan"), User: "dan", Device: "d", Mask: rows.Blocks, Flags: rows.Blocks})
	sharing := queries.NewSharing(c)
	defer sharing.Close()
	all := []chat.UserID{"ann", "bob", "cas", "dan", "eve"}
	for _, tt := range []struct {
		viewer chat.UserID
		in     chat.ConvID
		want   []chat.UserID
	}{
		{"ann", "", []chat.UserID{"bob"}},
		{"dan", "", []chat.UserID{"ann"}},
		{"eve", "", nil},
		{"bob", "a", []chat.UserID{"ann", "bob", "cas"}},
		{"bob", chat.DirectID("ann", "bob"), []chat.UserID{"ann", "bob"}},
	} {
		got, err := sharing.Visible(t.Context(), tt.viewer, tt.in, all)
		if err != nil || !cmp.Equal(tt.want, got.Users) || len(got.Open) > 0 {
			t.Errorf("%s sees %+v in %q, %v; want %v", tt.viewer, got, tt.in, err, tt.want)
		}
	}
	for _, in := range []chat.ConvID{"a", chat.DirectID("ann", "bob"), "none"} {
		if got, err := sharing.Visible(t.Context(), "eve", in, all); chat.CodeOf(err) != chat.NotFound {
			t.Errorf("eve sees %+v in %q, %v", got, in, err)
		}
	}
}
