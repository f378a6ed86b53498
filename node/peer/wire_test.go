package peer

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// greeting is a stream at its beginning.
type greeting struct {
	grpc.ServerStream
	ctx    context.Context
	answer metadata.MD
}

func (g *greeting) Context() context.Context       { return g.ctx }
func (g *greeting) SetHeader(md metadata.MD) error { g.answer = md; return nil }

// TestWireIsTheSmaller: both ends agree on what the older one speaks, and who says
// nothing speaks the first version.
func TestWireIsTheSmaller(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		own    uint32
		theirs []string
		want   uint32
	}{
		{3, []string{"2"}, 2}, {2, []string{"3"}, 2}, {2, nil, 1}, {0, []string{"2"}, 1},
		{2, []string{"0"}, 1}, {2, []string{"two"}, 1}, {2, []string{"2", "2"}, 1}, {2, []string{"99999999999"}, 2},
	} {
		id := identity("s", "test")
		id.Wire = tt.own
		s := &Server{deps: ServerDeps{Identity: id}}
		md := metadata.Pairs(headerCluster, "test", headerTo, "s")
		md.Set(headerWire, tt.theirs...)
		g := &greeting{ctx: metadata.NewIncomingContext(t.Context(), md)}
		got, err := s.admit(g)
		if err != nil || got.wire != tt.want {
			t.Errorf("a node of version %d admits one of %q with %d, %v, want %d", tt.own, tt.theirs, got.wire, err, tt.want)
		}
		if said := fmt.Sprint(g.answer.Get(headerWire)); said != fmt.Sprintf("[%d]", max(tt.own, 1)) {
			t.Errorf("a node of version %d answers %s", tt.own, said)
		}
	}
}

// TestReleasedWireVersionsAreFrozen fails if a kind of stream message is added to, removed from or moved between the wire versions of
// releases. Add a row when a version is released, and never edit an existing row.
func TestReleasedWireVersionsAreFrozen(t *testing.T) {
	t.Parallel()
	current := map[uint8][]int{}
	for kind, version := range since {
		current[version] = append(current[version], kind)
	}
	for version, want := range map[uint8][]int{
		1: {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13},
		2: {14, 15, 16, 19, 21, 22, 23, 24, 25, 26, 27, 28, 29},
		3: {30},
		4: {31},
		5: {},
		6: {},
		7: {32},
		8: {},
		9: {33},
	} {
		if got := current[version]; !slices.Equal(got, want) {
			t.Errorf("wire version %d is released, so its kinds must not change; new kinds belong to the newest version\n got: %v\nwant: %v", version, got, want)
		}
	}
}

// TestNothingNewGoesToAnOldNode: a kind of read is sent only to who knows it, and so is
// every item.
func TestNothingNewGoesToAnOldNode(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		theirs, read uint32
		want         chat.Code
	}{{0, 1, chat.OK}, {1, 2, chat.Busy}, {2, 2, chat.OK}, {3, 3, chat.Busy}} {
		to, from := identity("s", "test"), identity("c", "test")
		to.Wire, from.Wire = tt.theirs, 2
		addr, _ := serveAs(t, ServerDeps{Identity: to, Backend: &backend{}}, nil)
		p := connect(t, calm(), addr, PoolDeps{Identity: from})
		wait.True(t, "up", func() bool { return p.link("s").reads.up() })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		if _, err := p.Read(ctx, "s", 1, tt.read, []byte("x")); chat.CodeOf(err) != tt.want {
			t.Errorf("a read of version %d from a node of %d: %v, want code %q", tt.read, tt.theirs, err, tt.want)
		}
		cancel()
	}
	var o outbox
	o.init(&bytePool{}, 1, 1<<20)
	for wire, want := range map[uint32]bool{0: false, 1: true, 2: true} {
		o.wire.Store(wire)
		if got := o.put(kindPing, 0, nil, nil); got != want {
			t.Errorf("an item of version 1 goes to a node of version %d: %v, want %v", wire, got, want)
		}
	}
	if o.put(255, 0, nil, nil) {
		t.Error("a kind without a version was sent")
	}
}
