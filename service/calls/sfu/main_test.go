package sfu

import (
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/internal/testkit/caller"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/calls/media"
)

// TestMain also acts as the child, because media.Start runs the current binary.
func TestMain(m *testing.M) {
	if !slices.Contains(os.Args, media.Command) {
		goleak.VerifyTestMain(m)
	} else if err := Serve(strings.TrimPrefix(os.Args[1], "--listen="), os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
}

func start(t *testing.T) *media.Process {
	t.Helper()
	return startWith(t, media.Config{Listen: "127.0.0.1:0"})
}

// startWith fails the test if the child is restarted, which would hide a panic.
func startWith(t *testing.T, config media.Config) *media.Process {
	t.Helper()
	process := startFallible(t, config)
	t.Cleanup(func() {
		if n := process.Stats().Restarts; n > 0 {
			t.Errorf("the child was restarted %d times", n)
		}
	})
	return process
}

func startFallible(t *testing.T, config media.Config) *media.Process {
	t.Helper()
	config.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	process, err := media.Start(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(process.Close)
	return process
}

func newCaller(tb testing.TB, options caller.Options) *caller.Caller {
	tb.Helper()
	c, err := caller.New(options)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(c.Close)
	return c
}

// participant is both ends of a connection.
type participant struct {
	*caller.Caller
	peer *media.Peer
	seat int
	name byte
}

func join(t *testing.T, process *media.Process, call string, seat int, options caller.Options) participant {
	t.Helper()
	c := newCaller(t, options)
	peer, err := process.Connect(t.Context(), call, seat, c.Offer)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Accept(peer.Answer); err != nil {
		t.Fatal(err)
	}
	wait.True(t, "the participant connects", func() bool { return peer.Connected() && c.Status().Video != "" })
	return participant{Caller: c, peer: peer, seat: seat, name: options.Name}
}

// receives waits until a slot has got further packets, and the latest is from the given stream.
func (p participant) receives(t *testing.T, slot int, from participant, kind caller.Kind) caller.Received {
	t.Helper()
	const packets = 10
	before := p.Received(slot).Packets
	var got caller.Received
	wait.Until(t, fmt.Sprintf("%c receives stream %d of %c", p.name, kind, from.name), func() error {
		got = p.Received(slot)
		if got.Packets < before+packets || got.Name != from.name || got.Kind != kind {
			return fmt.Errorf("slot %d has %+v, and the status is %+v", slot, got, p.Status())
		}
		return nil
	})
	if got.Undecodable > 0 {
		t.Errorf("%c could not decode %d packets of %c", p.name, got.Undecodable, from.name)
	}
	return got
}

func (p participant) hears(t *testing.T, from participant) caller.Received {
	t.Helper()
	return p.receives(t, caller.AudioSlot(from.seat), from, caller.Microphone)
}

func (p participant) sees(t *testing.T, from participant, kind caller.Kind) caller.Received {
	t.Helper()
	if kind == caller.Screen {
		return p.receives(t, caller.ScreenSlot, from, kind)
	}
	return p.receives(t, caller.CameraSlot(from.seat), from, kind)
}

func (p participant) ends(t *testing.T) {
	t.Helper()
	wait.True(t, "the peer ends", func() bool {
		select {
		case <-p.peer.Done():
			return true
		default:
			return false
		}
	})
	if p.peer.Connected() {
		t.Error("a peer that has ended is still connected")
	}
}

// fallsSilent waits for a period in which a slot gets nothing. The period is measured in packets that progress waits for elsewhere.
func (p participant) fallsSilent(t *testing.T, slot int, progress func()) {
	t.Helper()
	wait.True(t, fmt.Sprintf("slot %d of %c falls silent", slot, p.name), func() bool {
		before := p.Received(slot).Packets
		progress()
		progress()
		return p.Received(slot).Packets == before
	})
}
