package media

// The tests that need a child are in service/calls/sfu, whose test binary can act as one.

import (
	"bytes"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

func TestAdvertisedAddresses(t *testing.T) {
	for _, c := range []struct{ advertise, local, want string }{
		{"", "127.0.0.2:7600", "127.0.0.2:7600"},
		{"", "[::]:7600", "127.0.0.1:7600"},
		{":443", "127.0.0.2:7600", "127.0.0.2:443"},
		{"192.0.2.1", "[::]:7600", "192.0.2.1:7600"},
		{"192.0.2.1:3478", "[::]:7600", "192.0.2.1:3478"},
		{"2001:db8::1", "[::]:7600", "[2001:db8::1]:7600"},
		{"[2001:db8::1]:3478", "[::]:7600", "[2001:db8::1]:3478"},
		{"localhost:3478", "[::]:7600", "127.0.0.1:3478"},
	} {
		a, err := newAdvertiser(c.advertise)
		if err != nil {
			t.Fatal(err)
		}
		got, err := a.addresses(t.Context(), netip.MustParseAddrPort(c.local))
		if err != nil || !slices.Contains(got, netip.MustParseAddrPort(c.want)) {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}

func TestInvalidAdvertisedAddresses(t *testing.T) {
	for _, address := range []string{"0.0.0.0:7600", "::", "example.com:0", "example.com:70000", "https://example.com", "example.com/calls", "a, b"} {
		if err := CheckAdvertise(address); err == nil || !strings.Contains(err.Error(), address) {
			t.Errorf("%q: got %v", address, err)
		}
	}
}

func TestPeerLimitFollowsTheMemory(t *testing.T) {
	for memory, want := range map[int64]int{0: PeersMax, 256 << 20: Seats, 1 << 30: 32, 3 << 30: 96, 64 << 30: PeersMax} {
		if got := PeerLimit(memory); got != want {
			t.Errorf("%d MiB allow %d peers, want %d", memory>>20, got, want)
		}
	}
}

// JSON escapes each byte of this offer as six.
func TestTheLargestOfferFitsInALine(t *testing.T) {
	var line bytes.Buffer
	sdp := strings.Repeat("\x01", OfferBytesMax)
	json.NewEncoder(&line).Encode(Request{Offer: &Offer{SDP: sdp}})
	var got string
	if err := ReadLines(&line, func(r Request) { got = r.Offer.SDP }); err != nil || got != sdp {
		t.Errorf("read %d of %d bytes: %v", len(got), len(sdp), err)
	}
}

// FuzzEvents checks that no output of a faulty child blocks the server, or leaves a peer both ended and connected.
func FuzzEvents(f *testing.F) {
	f.Add(`{"kind":"answered","peer":1}` + "\n" + `{"kind":"answered","peer":1}` + "\n" + `{"kind":"connected","peer":1}`)
	f.Add(`{"kind":"closed","peer":1}` + "\n" + `{"kind":"full","peer":1}` + "\n" + `{"kind":"connected","peer":1}` + "\npanic")
	f.Fuzz(func(t *testing.T, output string) {
		c := &child{requests: make(chan Request, requestsMax), peers: make(map[uint64]*Peer)}
		p, err := c.addPeer(&Offer{})
		if err != nil {
			t.Fatal(err)
		}
		ReadLines(strings.NewReader(output), c.update)
		c.endPeers()
		<-p.Done()
		if p.Connected() || p.err == nil {
			t.Fatalf("connected is %v, and the error is %v", p.Connected(), p.err)
		}
	})
}
