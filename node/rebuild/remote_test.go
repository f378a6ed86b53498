package rebuild

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func FuzzReadFrame(f *testing.F) {
	f.Add([]byte("J\x00\x00\x00\x02{}"))
	f.Add([]byte("D\x3f\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, in []byte) {
		var payload, again bytes.Buffer
		kind, err := readFrame(bytes.NewReader(in), &payload)
		if payload.Cap() > 2*len(in)+4096 {
			t.Errorf("%d bytes of input took %d bytes of memory", len(in), payload.Cap())
		}
		if err == nil && (writeFrame(&again, kind, payload.Bytes()) != nil || !bytes.HasPrefix(in, again.Bytes())) {
			t.Errorf("%q was read as %q", in, again.Bytes())
		}
	})
}

// reader answers reads from a store, as another node would.
type reader struct{ *store.State }

func (r reader) call(_ context.Context, req *Request, _ io.Writer) (reply Reply, err error) {
	reply.Rows, err = req.Read.in(r.State)
	return reply, err
}

func TestRemoteScansEqualLocalOnes(t *testing.T) {
	t.Parallel()
	s, err := store.OpenState(t.TempDir(), store.StateOptions{})
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	g, err := s.Group(1)
	check(t, err)
	key := func(n int) []byte { return fmt.Append(fsm.AppendPrefix(nil, 1, fsm.AreaConv), n) } // some are prefixes of others
	b := g.Begin()
	for n := range 700 {
		check(t, b.Set(key(n), fmt.Append(nil, n)))
	}
	check(t, b.Commit(1, 1))
	remote := remoteRows{t.Context(), reader{s}, ReadRequest{Group: 1}}
	for _, reverse := range []bool{false, true} {
		scan := func(r fsm.Reader) (all []string) {
			check(t, r.Scan(key(1), key(9), reverse, func(k, v []byte) (bool, error) {
				all = append(all, string(k)+string(v))
				return true, nil
			}))
			return all
		}
		if got, want := scan(remote), scan(view(t, g)); !slices.Equal(got, want) || len(got) <= 2*rowsAtOnce {
			t.Errorf("reverse = %v: got %d rows, want %d", reverse, len(got), len(want))
		}
	}
	if val, ok, err := remote.Get(key(70)); string(val) != "70" || !ok || err != nil {
		t.Errorf("Get = %q, %v, %v", val, ok, err)
	}
	if _, ok, err := remote.Get(key(700)); ok || err != nil {
		t.Errorf("Get of a missing row = %v, %v", ok, err)
	}
}

// TestSlotsFollowTheirRows has a placement map that is newer than the data of both Raft groups, neither of which records a move.
func TestSlotsFollowTheirRows(t *testing.T) {
	t.Parallel()
	w := teaWorld(t)
	slot, home := shard.SlotOf("tea"), w.groupOf("tea")
	origin := w.Origin()
	origin.Slots = shard.Spread(2)
	origin.Slots[slot] = 3 - home
	r, groups := built(t, originOnly{w, origin}, 0)
	if got := slotsAfter(t, r)[slot]; got != home || len(dump(t, groups)) != len(dump(t, w.states())) {
		t.Errorf("the slot belongs to group %d, and its rows are in group %d", got, home)
	}
}

func TestProgressWithinARequest(t *testing.T) {
	t.Parallel()
	all := new(progress)
	all.start(100 * tickBytes)
	request := &requestProgress{all, 40 * tickBytes}
	tick := &ticker{to: request}
	for _, want := range []string{": 30% of", ": 40% of"} { // the request is larger than its estimate
		for range 60 {
			tick.Write(make([]byte, tickBytes/2))
		}
		if got := all.event().Progress; !strings.Contains(got, want) || !strings.Contains(got, "remaining") {
			t.Errorf("the progress is %q, want %q", got, want)
		}
	}
}
