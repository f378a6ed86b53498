package sfu

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"syscall"
	"time"

	"github.com/pion/ice/v4"
	"github.com/pion/logging"
	"github.com/pion/webrtc/v4"
	"golang.org/x/net/netutil"

	"github.com/chatnode/chatnode/service/calls/media"
)

const (
	udpBufferBytes = 4 << 20 // the kernel may grant less
	// tcpQueueBytes is what one TCP connection may queue before its packets are dropped. With 0, a write would block.
	tcpQueueBytes       = 256 << 10
	tcpQueuePackets     = 64
	tcpConnectionsMax   = 8 * media.PeersMax // a browser may open one from each of its addresses
	tcpHandshakeTimeout = 5 * time.Second
	freePortAttemptsMax = 10
	replayWindowPackets = 512 // how late a packet may arrive before SRTP discards it

	// A silent peer is first reported as disconnected, and then closed.
	disconnectedAfter = 5 * time.Second
	failedAfter       = 10 * time.Second
	keepAliveInterval = 2 * time.Second
	// handshakeRetry is shorter than the usual second, so that a lost packet does not noticeably delay the start of a call.
	handshakeRetry = 250 * time.Millisecond
)

// port is the UDP and TCP port that all peers share.
type port struct {
	local    netip.AddrPort
	udp      ice.UDPMux
	tcp      ice.TCPMux
	settings webrtc.SettingEngine
}

func openPort(address string) (*port, error) {
	udp, tcp, err := listen(address)
	if err != nil {
		advice := "set calls.listen to an address of this machine, such as 0.0.0.0:7600"
		if errors.Is(err, syscall.EADDRINUSE) {
			advice = "stop the program that uses the port, or set calls.listen to another port"
		}
		return nil, fmt.Errorf("cannot listen for calls on %s: %w; %s", address, err, advice)
	}
	_ = udp.SetReadBuffer(udpBufferBytes) // the default size works too, with more loss in bursts
	_ = udp.SetWriteBuffer(udpBufferBytes)

	// pion logs what anyone on the internet can cause, such as a malformed packet.
	silent := &logging.DefaultLoggerFactory{Writer: io.Discard, DefaultLogLevel: logging.LogLevelDisabled}
	p := &port{local: udp.LocalAddr().(*net.UDPAddr).AddrPort()}
	p.udp = udpMux{ice.NewUDPMuxDefault(ice.UDPMuxParams{UDPConn: udp, Logger: silent.NewLogger("udp")}), p.local}
	p.tcp = ice.NewTCPMuxDefault(ice.TCPMuxParams{
		Listener:                     netutil.LimitListener(tcp, tcpConnectionsMax),
		Logger:                       silent.NewLogger("tcp"),
		ReadBufferSize:               tcpQueuePackets,
		WriteBufferSize:              tcpQueueBytes,
		FirstStunBindTimeout:         tcpHandshakeTimeout,
		AliveDurationForConnFromStun: tcpHandshakeTimeout,
	})
	p.settings.LoggerFactory = silent
	p.configure(&p.settings)
	return p, nil
}

func listen(address string) (*net.UDPConn, net.Listener, error) {
	wanted, err := net.ResolveUDPAddr("udp", address)
	if err != nil {
		return nil, nil, err
	}
	for attempt := 1; ; attempt++ {
		udp, err := net.ListenUDP("udp", wanted)
		if err != nil {
			return nil, nil, err
		}
		tcp, err := net.Listen("tcp", udp.LocalAddr().String())
		if err == nil {
			return udp, tcp, nil
		}
		_ = udp.Close()
		// A free UDP port may be in use for TCP.
		if wanted.Port != 0 || attempt == freePortAttemptsMax {
			return nil, nil, err
		}
	}
}

func (p *port) configure(s *webrtc.SettingEngine) {
	s.SetLite(true)
	s.SetICEMulticastDNSMode(ice.MulticastDNSModeDisabled)
	s.DisableActiveTCP(true)
	s.SetNetworkTypes([]webrtc.NetworkType{webrtc.NetworkTypeUDP4, webrtc.NetworkTypeUDP6, webrtc.NetworkTypeTCP4, webrtc.NetworkTypeTCP6})
	s.SetIncludeLoopbackCandidate(true)
	if ip := p.local.Addr(); !ip.IsUnspecified() {
		s.SetIPFilter(net.IP(ip.AsSlice()).Equal)
	}
	s.SetICEUDPMux(p.udp)
	s.SetICETCPMux(p.tcp)
	s.SetICETimeouts(disconnectedAfter, failedAfter, keepAliveInterval)

	s.SetDTLSRetransmissionInterval(handshakeRetry)
	s.SetDTLSInsecureSkipHelloVerify(true) // saves a round trip, and ICE has already verified the address
	s.SetSRTPReplayProtectionWindow(replayWindowPackets)
	s.SetSCTPRTOMax(time.Second) // a longer backoff would look like a dead server to the client
	s.SetSCTPMaxMessageSize(controlBytesMax)
	s.SetSCTPMaxReceiveBufferSize(controlBufferBytes)
}

func (p *port) close() error { return errors.Join(p.udp.Close(), p.tcp.Close()) }

// udpMux gives each peer one local candidate per IP version. For a wildcard address, pion would create one per interface, and these would compete
// for the packets of the one socket.
type udpMux struct {
	*ice.UDPMuxDefault
	local netip.AddrPort
}

// GetListenAddresses returns placeholders for a wildcard address. They never leave this process, because advertise replaces all candidates.
func (m udpMux) GetListenAddresses() []net.Addr {
	if !m.local.Addr().IsUnspecified() {
		return m.UDPMuxDefault.GetListenAddresses()
	}
	port := int(m.local.Port())
	return []net.Addr{&net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port}, &net.UDPAddr{IP: net.IPv6loopback, Port: port}}
}
