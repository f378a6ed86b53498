//go:build unix

package sfu

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/caller"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/calls/media"
)

func TestAKilledOrHungChildIsReplaced(t *testing.T) {
	for name, signal := range map[string]syscall.Signal{"killed": syscall.SIGKILL, "hung": syscall.SIGSTOP} {
		t.Run(name, func(t *testing.T) {
			if signal == syscall.SIGSTOP {
				require.Long(t)
			}
			t.Parallel()
			process := startFallible(t, media.Config{Listen: "127.0.0.1:0"})
			ann := join(t, process, "team", 0, caller.Options{Name: 'a'})
			if err := syscall.Kill(process.Stats().PID, signal); err != nil {
				t.Fatal(err)
			}
			ann.ends(t)
			wait.True(t, "another child listens", func() bool { return process.Stats().Restarts == 1 })
			ann = join(t, process, "team", 0, caller.Options{Name: 'a'})
			join(t, process, "team", 1, caller.Options{Name: 'b'}).hears(t, ann)
		})
	}
}

func TestCloseEndsThePeersAndFreesThePort(t *testing.T) {
	process := start(t)
	ann := join(t, process, "team", 0, caller.Options{Name: 'a'})
	process.Close()
	ann.ends(t)
	if _, err := process.Connect(t.Context(), "team", 0, ann.Offer); !errors.Is(err, media.ErrUnavailable) {
		t.Errorf("an offer after Close gets %v", err)
	}
	startWith(t, media.Config{Listen: process.Addr().String()})
}

func TestTheChildHasNoEnvironment(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux exposes the environment of another process in /proc")
	}
	t.Setenv("CHATNODE_AUTH_SECRET", "for the server only")
	environment, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", start(t).Stats().PID))
	if err != nil || len(environment) > 0 {
		t.Errorf("the child's environment has %d bytes: %v", len(environment), err)
	}
}

// The input ends while a request waits for a lock that is never released, and another one waits behind it.
func TestAHungChildExitsWhenItsInputEnds(t *testing.T) {
	t.Parallel()
	s := newServer(media.PeersMax, io.Discard)
	s.mu.Lock()
	defer s.mu.Unlock()
	result := make(chan error, 1)
	go func() { result <- s.serve("127.0.0.1:0", strings.NewReader("{\"peer\":1}\n{\"peer\":2}\n")) }()
	wait.True(t, "the server returns", func() bool { return len(result) > 0 })
	if err := <-result; !errors.Is(err, errHung) {
		t.Errorf("got %v, want %v", err, errHung)
	}
}

func TestAPortInUseIsReportedAtTheStart(t *testing.T) {
	udp, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer udp.Close()
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer tcp.Close()
	for _, address := range []string{udp.LocalAddr().String(), tcp.Addr().String()} {
		_, err := media.Start(media.Config{Listen: address})
		if text := fmt.Sprint(err); !strings.Contains(text, address) || !strings.Contains(text, "set calls.listen to another port") {
			t.Errorf("listening on %s, which is in use: %v", address, err)
		}
	}
}

// The answer names only the advertised address. No participant accepts it, because nothing listens there.
func TestTheAdvertisedAddressReplacesTheLocalOne(t *testing.T) {
	process := startWith(t, media.Config{Listen: "127.0.0.1:0", Advertise: "127.0.0.9:3478"})
	peer, err := process.Connect(t.Context(), "team", 0, newCaller(t, caller.Options{}).Offer)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Count(peer.Answer, "a=candidate:") != 2 || strings.Count(peer.Answer, " 127.0.0.9 3478 typ host") != 2 {
		t.Errorf("the answer needs one candidate each for UDP and TCP:\n%s", peer.Answer)
	}
}

func TestABadOfferIsRejected(t *testing.T) {
	t.Parallel()
	process := start(t)
	ann := join(t, process, "team", 0, caller.Options{Name: 'a'})
	for _, c := range []struct {
		seat      int
		sdp, want string
	}{
		{0, "hello", "not the SDP"},
		{0, strings.Repeat("a", media.OfferBytesMax+1), "the limit is"},
		{0, ann.Offer[:strings.Index(ann.Offer, "m=application")], "has 28 sections, but needs 29"},
		{0, strings.Replace(ann.Offer, "a=recvonly", "a=sendrecv", 1), "section 3 must be recvonly"},
		{media.Seats, ann.Offer, "seat 12"},
		{1, strings.ReplaceAll(ann.Offer, "a=fingerprint", "a=other"), "fingerprint"},
		{0, strings.ReplaceAll(ann.Offer, "VP8/", "VP9/"), "section 1 must offer the codec vp8"},
	} {
		_, err := process.Connect(t.Context(), "team", c.seat, c.sdp)
		if !errors.Is(err, media.ErrBadOffer) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want an invalid offer with %q", err, c.want)
		}
	}
	join(t, process, "team", 1, caller.Options{Name: 'b'}).hears(t, ann)
}
