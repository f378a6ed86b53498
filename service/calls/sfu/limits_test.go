package sfu

import (
	"io"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pion/rtcp"

	"github.com/chatnode/chatnode/service/calls/media"
)

// seatedPeers returns the peers of one call. They have no connection, so their queues fill unless the test empties them.
func seatedPeers(t *testing.T, n int) []*peer {
	t.Helper()
	s := newServer(media.PeersMax, io.Discard)
	var peers []*peer
	for seat := range n {
		p := newPeer(t.Context(), s, uint64(seat), seat)
		s.add(p, "team")
		p.call.setConnected(p, true)
		for _, slot := range p.slots {
			slot.binding.Store(&binding{})
		}
		peers = append(peers, p)
	}
	return peers
}

func drain(queue chan outgoing) (packets int) {
	for ; len(queue) > 0; packets++ {
		<-queue
	}
	return packets
}

func TestABlockedReceiverStallsNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peers := seatedPeers(t, 3)
		ann, bob, blocked := peers[0], peers[1], peers[2]
		from := ann.call.addSource(ann, microphone, 1)
		const frames = 3 * audioQueuePackets
		received := 0
		for seq := range uint16(frames) {
			time.Sleep(20 * time.Millisecond)
			ann.call.forwardAudio(from, []audioFrame{{seq: seq, data: []byte{1}}}, 1)
			received += drain(bob.audioQueue)
		}
		if received != frames || bob.link.sample().overflow {
			t.Errorf("the healthy receiver got %d of %d frames", received, frames)
		}
		if dropped := ann.server.droppedPackets.Load(); dropped != frames-audioQueuePackets || !blocked.link.sample().overflow {
			t.Errorf("%d packets to the blocked receiver were dropped", dropped)
		}
	})
}

func TestASenderIsLimited(t *testing.T) {
	for _, bytes := range []int{1, 1000} {
		synctest.Test(t, func(t *testing.T) {
			peers := seatedPeers(t, 2)
			from := peers[0].call.addSource(peers[0], microphone, 1)
			const seconds = 10
			received := 0
			for seq := range uint16(1000 * seconds) {
				time.Sleep(time.Millisecond)
				peers[0].call.forwardAudio(from, []audioFrame{{seq: seq, data: make([]byte, bytes)}}, bytes)
				received += drain(peers[1].audioQueue)
			}
			limit := (seconds + burstSeconds) * bitsPerSecondMax[microphone] / 8 / max(bytes, packetCostBytesMin)
			if received > limit || received < limit-2 {
				t.Errorf("%d packets of %d bytes were forwarded, want about %d", received, bytes, limit)
			}
		})
	}
}

// Between losing its seat and the end of its connection, a peer can still deliver packets.
func TestAnUnseatedPeerNeitherSendsNorReceives(t *testing.T) {
	peers := seatedPeers(t, 2)
	c := peers[0].call
	c.unseat(peers[0])
	for _, p := range peers {
		c.forwardAudio(c.addSource(p, microphone, 1), []audioFrame{{data: []byte{1}}}, 1)
	}
	if received, sent := len(peers[0].audioQueue), len(peers[1].audioQueue); received+sent > 0 {
		t.Errorf("it received %d packets and sent %d", received, sent)
	}
}

func TestAFullServerAcceptsOnlyReconnections(t *testing.T) {
	const limit = 32
	s := newServer(limit, io.Discard)
	add := func(call string) bool { return s.add(newPeer(t.Context(), s, uint64(len(s.peers)), 0), call) }
	for i := range limit {
		if !add(strconv.Itoa(i)) {
			t.Fatalf("peer %d was rejected", i)
		}
	}
	if add("another") || len(s.calls) != limit {
		t.Error("a further call was accepted")
	}
	for i := range closingPeersMax + 1 {
		if accepted := add("0"); accepted != (i < closingPeersMax) {
			t.Errorf("reconnection %d: accepted is %v", i, accepted)
		}
	}
}

// Packets leave every 20 ms. The browser's clock is an hour ahead, and the second message shows a queue of 150 ms and one lost packet.
func TestLinkMeasuresDelayAndLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l link
		for range 6 {
			l.addPacket()
			time.Sleep(20 * time.Millisecond)
		}
		const arrived, lost = rtcp.TypeTCCPacketReceivedSmallDelta, rtcp.TypeTCCPacketNotReceived
		const hour = uint32(time.Hour / referenceTimeUnit)
		l.addFeedback(&rtcp.TransportLayerCC{
			PacketStatusCount: 3, ReferenceTime: hour, RecvDeltas: []*rtcp.RecvDelta{{}, {Delta: 20_000}, {Delta: 90_000}},
			PacketChunks: []rtcp.PacketStatusChunk{&rtcp.RunLengthChunk{PacketStatusSymbol: arrived, RunLength: 3}},
		})
		if got, want := l.sample(), (linkSample{received: 3}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
		second := &rtcp.TransportLayerCC{
			BaseSequenceNumber: 3, PacketStatusCount: 3, ReferenceTime: hour, RecvDeltas: []*rtcp.RecvDelta{{Delta: 210_000}, {Delta: 60_000}},
			PacketChunks: []rtcp.PacketStatusChunk{&rtcp.StatusVectorChunk{SymbolList: []uint16{arrived, lost, arrived, lost, lost}}},
		}
		l.addFeedback(second)
		l.addFeedback(second)
		if got, want := l.sample(), (linkSample{received: 2, lost: 1, delay: 150 * time.Millisecond}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

// climb runs a ladder for five minutes on a link whose feedback depends on the level. It returns the time spent on each level.
func climb(feedback func(videoLevel) linkSample) (spent [len(videoNames)]time.Duration, last quality) {
	now := time.Now()
	l := newLadder(now)
	last = initialQuality
	for range 5 * time.Minute / controlInterval {
		now = now.Add(controlInterval)
		spent[last.video] += controlInterval
		last = l.update(feedback(last.video), now)
	}
	return spent, last
}

func TestLadder(t *testing.T) {
	fits := func(highest videoLevel) func(videoLevel) linkSample {
		return func(level videoLevel) linkSample {
			if level > highest {
				return linkSample{received: 20, delay: 400 * time.Millisecond}
			}
			return linkSample{received: 20}
		}
	}
	samples := 0
	stalls := func(videoLevel) linkSample {
		samples++
		return linkSample{received: 2, delay: time.Duration(samples%2) * time.Second}
	}
	always := func(s linkSample) func(videoLevel) linkSample { return func(videoLevel) linkSample { return s } }
	for name, c := range map[string]struct {
		feedback func(videoLevel) linkSample
		want     quality
	}{
		"clear":                 {fits(videoLarge), quality{videoLarge, 1}},
		"fits small cameras":    {fits(videoSmall), quality{videoSmall, 1}},
		"fits a screen":         {fits(videoScreen), quality{videoScreen, 1}},
		"hardly fits the audio": {fits(videoOff - 1), quality{videoOff, 0}},
		"loses a fifth":         {always(linkSample{received: 16, lost: 4}), quality{videoLarge, 2}},
		"loses half":            {always(linkSample{received: 10, lost: 10}), quality{videoOff, 2}},
		"stalls briefly":        {stalls, quality{videoLarge, 1}},
		"overflows":             {always(linkSample{overflow: true}), quality{videoOff, 0}},
	} {
		spent, last := climb(c.feedback)
		if last != c.want || spent[c.want.video] < 5*time.Minute-10*time.Second {
			t.Errorf("%s: ends at %+v after %v, want %+v", name, last, spent, c.want)
		}
	}
}

func TestLadderRecovers(t *testing.T) {
	samples := 0
	spent, last := climb(func(videoLevel) linkSample {
		samples++
		return linkSample{overflow: samples < 40}
	})
	if last.video != videoLarge || spent[videoOff] == 0 || spent[videoLarge] < 4*time.Minute {
		t.Errorf("after ten congested seconds, the ladder ends at %+v after %v", last, spent)
	}
}
