package sfu

import (
	"slices"
	"sync/atomic"
	"testing"

	"github.com/pion/rtp"

	"github.com/chatnode/chatnode/internal/testkit/caller"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/calls/media"
)

// Participants with and without RED, over UDP and TCP, hear each other in their own format. Another call uses the same seats.
func TestAudioReachesOnlyTheOthersInItsCall(t *testing.T) {
	t.Parallel()
	process := start(t)
	ann := join(t, process, "team", 0, caller.Options{Name: 'a'})
	bob := join(t, process, "team", 11, caller.Options{Name: 'b', NoRED: true})
	cat := join(t, process, "team", 5, caller.Options{Name: 'c', TCP: true})
	dan := join(t, process, "other", 0, caller.Options{Name: 'd'})
	eve := join(t, process, "other", 1, caller.Options{Name: 'e'})

	for _, call := range [][]participant{{ann, bob, cat}, {dan, eve}} {
		for _, to := range call {
			var heard []int
			for _, from := range call {
				if from == to {
					continue
				}
				heard = append(heard, caller.AudioSlot(from.seat))
				if got := to.hears(t, from); got.RED != (to != bob) {
					t.Errorf("%c gets %+v from %c", to.name, got, from.name)
				}
			}
			for slot := range slotCount {
				if got := to.Received(slot); got.Packets > 0 && !slices.Contains(heard, slot) {
					t.Errorf("%c gets %+v in slot %d", to.name, got, slot)
				}
			}
		}
	}
	wait.True(t, "the unit adds redundancy to plain Opus", func() bool { return ann.hears(t, bob).Repeated > 0 })
	wait.True(t, "the statistics count both calls", func() bool {
		stats := process.Stats()
		return stats.Calls == 2 && stats.Peers == 5 && stats.SentBytes > 0
	})
}

func TestMutedAudioIsNotForwarded(t *testing.T) {
	t.Parallel()
	process := start(t)
	ann := join(t, process, "team", 0, caller.Options{Name: 'a'})
	bob := join(t, process, "team", 1, caller.Options{Name: 'b'})
	bob.hears(t, ann)

	ann.Set(caller.State{Muted: true})
	wait.True(t, "the status shows it", func() bool { return slices.Equal(bob.Status().Seats, []caller.Seat{{Seat: 0, Muted: true}, {Seat: 1}}) })
	bob.fallsSilent(t, caller.AudioSlot(0), func() { ann.hears(t, bob) })

	ann.Set(caller.State{})
	if got := bob.hears(t, ann); got.Contiguous != got.Packets {
		t.Errorf("the pause looks like loss: %+v", got)
	}
}

// A camera grows when the link proves clear, and shrinks beside a screen. The latest screen wins until it stops.
func TestCamerasAndScreens(t *testing.T) {
	require.Long(t)
	t.Parallel()
	process := start(t)
	ann := join(t, process, "team", 0, caller.Options{Name: 'a'})
	bob := join(t, process, "team", 1, caller.Options{Name: 'b'})
	cat := join(t, process, "team", 2, caller.Options{Name: 'c'})
	ann.Set(caller.State{Camera: true})
	cat.sees(t, ann, caller.LargeCamera)

	ann.Set(caller.State{Camera: true, Screen: true})
	cat.sees(t, ann, caller.Screen)
	cat.sees(t, ann, caller.SmallCamera)

	bob.Set(caller.State{Screen: true})
	cat.sees(t, bob, caller.Screen)
	ann.sees(t, bob, caller.Screen)
	wait.True(t, "the status names the latest screen", func() bool { return cat.Status().Screen == bob.seat })

	bob.Set(caller.State{})
	cat.sees(t, ann, caller.Screen)
	ann.Set(caller.State{Camera: true})
	cat.sees(t, ann, caller.LargeCamera)
	wait.True(t, "the status has no screen", func() bool { return cat.Status().Screen == -1 })
}

func TestTwelveCamerasAreSmall(t *testing.T) {
	require.Long(t)
	process := start(t)
	var all []participant
	for seat := range media.Seats {
		p := join(t, process, "team", seat, caller.Options{Name: byte('a' + seat)})
		p.Set(caller.State{Camera: true, Muted: seat > 0})
		all = append(all, p)
	}
	last := all[media.Seats-1]
	wait.True(t, "the link allows large cameras", func() bool { return last.Status().Video == "large" })
	for _, from := range all[:last.seat] {
		wait.True(t, "the camera is small", func() bool { return last.Received(caller.CameraSlot(from.seat)).Kind == caller.SmallCamera })
	}
	last.sees(t, all[0], caller.SmallCamera)
	last.hears(t, all[0])
}

// The first device keeps sending after a second one has taken its seat, and so does the second after its peer has been closed.
func TestOnlyTheCurrentPeerOfASeatHasMedia(t *testing.T) {
	t.Parallel()
	process := start(t)
	ann := join(t, process, "team", 0, caller.Options{Name: 'a'})
	cat := join(t, process, "team", 2, caller.Options{Name: 'c'})
	phone := join(t, process, "team", 1, caller.Options{Name: 'p'})
	progress := func() { cat.hears(t, ann) }
	phone.Set(caller.State{Camera: true})
	ann.hears(t, phone)
	phone.hears(t, ann)

	laptop := join(t, process, "team", 1, caller.Options{Name: 'l'})
	phone.ends(t)
	phone.peer.Close() // too late to affect the seat
	laptop.hears(t, ann)
	if got := ann.hears(t, laptop); got.Contiguous != got.Packets {
		t.Errorf("the change of devices looks like loss: %+v", got)
	}
	phone.fallsSilent(t, caller.AudioSlot(0), progress)
	ann.fallsSilent(t, caller.CameraSlot(1), progress)

	laptop.peer.Close()
	laptop.ends(t)
	laptop.fallsSilent(t, caller.AudioSlot(0), progress)
	ann.fallsSilent(t, caller.AudioSlot(1), progress)
	wait.True(t, "the seat leaves the status", func() bool { return len(ann.Status().Seats) == 2 })

	ann.Close()
	cat.Close()
	ann.ends(t)
	wait.True(t, "the empty call is forgotten", func() bool { return process.Stats().Calls == 0 })
}

// everyNth returns a filter that, once active, loses every nth packet that matches.
func everyNth(n int32, active *atomic.Bool, matches func(outgoing bool, header rtp.Header) bool) func(bool, rtp.Header) bool {
	var count atomic.Int32
	return func(outgoing bool, header rtp.Header) bool {
		return active.Load() && matches(outgoing, header) && count.Add(1)%n == 0
	}
}

// A fifth of the packets is lost on the sender's link or on the receiver's. Video arrives without a gap, which only retransmission can achieve.
func TestLostVideoIsRetransmitted(t *testing.T) {
	for name, uplink := range map[string]bool{"uplink": true, "downlink": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var lossy atomic.Bool
			drop := everyNth(5, &lossy, func(outgoing bool, h rtp.Header) bool { return outgoing == uplink && h.PayloadType == caller.VideoType })
			process := start(t)
			ann := join(t, process, "team", 0, caller.Options{Name: 'a', Drop: drop})
			bob := join(t, process, "team", 1, caller.Options{Name: 'b', Drop: drop})
			ann.Set(caller.State{Screen: true})
			before := bob.sees(t, ann, caller.Screen)
			lossy.Store(true)
			wait.True(t, "the gaps are filled", func() bool { return bob.Received(caller.ScreenSlot).Contiguous > before.Packets+100 })
		})
	}
}

// The unit restores what the sender's link loses, even for a receiver without RED, and repeats more for a receiver whose own link loses packets.
func TestLostAudioIsRepairedWithRED(t *testing.T) {
	require.Long(t)
	t.Parallel()
	var lossy atomic.Bool
	process := start(t)
	ann := join(t, process, "team", 0, caller.Options{Name: 'a', Drop: everyNth(5, &lossy, func(outgoing bool, _ rtp.Header) bool { return outgoing })})
	bob := join(t, process, "team", 1, caller.Options{Name: 'b', NoRED: true})
	cat := join(t, process, "team", 2, caller.Options{Name: 'c', Drop: everyNth(5, &lossy, func(outgoing bool, _ rtp.Header) bool { return !outgoing })})
	before := bob.hears(t, ann)
	lossy.Store(true)
	wait.True(t, "the audio has no gap", func() bool { return bob.Received(caller.AudioSlot(0)).Contiguous > before.Packets+50 })
	wait.True(t, "two frames are repeated", func() bool { return cat.Received(caller.AudioSlot(0)).Repeated == 2 })
}

// Half of the packets to one receiver are lost. It steps down to audio only, while another receiver keeps the camera.
func TestOnlyTheCongestedReceiverStepsDown(t *testing.T) {
	require.Long(t)
	t.Parallel()
	var lossy atomic.Bool
	process := start(t)
	ann := join(t, process, "team", 0, caller.Options{Name: 'a'})
	bob := join(t, process, "team", 1, caller.Options{Name: 'b'})
	cat := join(t, process, "team", 2, caller.Options{Name: 'c', Drop: everyNth(2, &lossy, func(outgoing bool, _ rtp.Header) bool { return !outgoing })})
	ann.Set(caller.State{Camera: true})
	bob.Set(caller.State{Muted: true}) // of two alternating streams, the filter would drop one completely
	cat.sees(t, ann, caller.LargeCamera)
	lossy.Store(true)
	wait.True(t, "video is off", func() bool { return cat.Status().Video == "off" })
	cat.fallsSilent(t, caller.CameraSlot(0), func() { bob.sees(t, ann, caller.LargeCamera) })
	cat.hears(t, ann)
}
