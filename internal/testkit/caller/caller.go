// Package caller is a synthetic participant of a call, for tests and benchmarks. It makes the same offer as the web client, and sends packets of
// a browser's size and rate. Their payloads cannot be decoded, but identify their sender.
//
// It shares no code with the forwarding unit, so that a mistake in one shows in the other. It uses only the loopback interface.
package caller

import (
	"context"
	"encoding/json"
	"net"
	"sync"

	"github.com/pion/ice/v4"
	"github.com/pion/interceptor"
	"github.com/pion/interceptor/pkg/nack"
	"github.com/pion/logging"
	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"
)

const (
	seats = 12
	// ScreenSlot is the slot in which a shared screen arrives.
	ScreenSlot = 2 * seats
)

// AudioSlot returns the slot in which a seat's microphone arrives.
func AudioSlot(seat int) int { return 2 * seat }

// CameraSlot returns the slot in which a seat's camera arrives.
func CameraSlot(seat int) int { return 2*seat + 1 }

// Options configures a [Caller].
type Options struct {
	// Name is in every payload that the caller sends.
	Name byte
	// NoRED omits redundant audio from the offer, as Firefox does.
	NoRED bool
	// TCP connects without UDP.
	TCP bool
	// Drop, if set, decides which RTP packets the UDP socket loses. It may be called concurrently.
	Drop func(outgoing bool, header rtp.Header) bool
}

// State selects what a caller sends.
type State struct {
	Muted  bool `json:"muted"`
	Camera bool `json:"camera"`
	Screen bool `json:"screen"`
}

// Status is a message from the forwarding unit.
type Status struct {
	Seats  []Seat `json:"seats"`
	Screen int    `json:"screen"`
	Video  string `json:"video"`
}

// Seat is a connected participant.
type Seat struct {
	Seat   int  `json:"seat"`
	Muted  bool `json:"muted"`
	Camera bool `json:"camera"`
}

// Caller is one connection to a call. It is safe for concurrent use.
type Caller struct {
	// Offer is the SDP to send to the server.
	Offer string

	options Options
	socket  ice.UDPMux
	conn    *webrtc.PeerConnection
	control *webrtc.DataChannel
	streams [streamKinds]*stream
	stop    context.CancelFunc
	workers sync.WaitGroup

	mu       sync.Mutex
	state    State
	status   Status
	received [ScreenSlot + 1]reception
}

// New creates a caller and its offer. The caller must be closed.
func New(options Options) (*Caller, error) {
	udp, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, err
	}
	_ = udp.SetReadBuffer(4 << 20) // the default size works too, with more loss on a busy machine
	silent := &logging.DefaultLoggerFactory{DefaultLogLevel: logging.LogLevelDisabled}
	ctx, stop := context.WithCancel(context.Background())
	c := &Caller{options: options, stop: stop, socket: webrtc.NewICEUDPMux(silent.NewLogger("udp"), lossyConn{udp, options.Drop})}
	if err := c.connect(silent); err != nil {
		c.Close()
		return nil, err
	}
	c.workers.Go(func() { c.send(ctx) })
	return c, nil
}

func (c *Caller) connect(logs logging.LoggerFactory) error {
	settings := webrtc.SettingEngine{LoggerFactory: logs}
	settings.SetICEMulticastDNSMode(ice.MulticastDNSModeDisabled)
	settings.SetIncludeLoopbackCandidate(true)
	settings.SetIPFilter(net.IP.IsLoopback)
	settings.SetRemoteIPFilter(net.IP.IsLoopback)
	if c.options.TCP {
		settings.SetNetworkTypes([]webrtc.NetworkType{webrtc.NetworkTypeTCP4})
	} else {
		settings.SetNetworkTypes([]webrtc.NetworkType{webrtc.NetworkTypeUDP4})
		settings.SetICEUDPMux(c.socket)
	}
	engine, chain, err := c.codecs()
	if err != nil {
		return err
	}
	api := webrtc.NewAPI(webrtc.WithMediaEngine(engine), webrtc.WithInterceptorRegistry(chain), webrtc.WithSettingEngine(settings))
	if c.conn, err = api.NewPeerConnection(webrtc.Configuration{BundlePolicy: webrtc.BundlePolicyMaxBundle}); err != nil {
		return err
	}
	if err := c.addStreams(); err != nil {
		return err
	}
	if err := c.addSlots(); err != nil {
		return err
	}
	if err := c.addControl(); err != nil {
		return err
	}
	offer, err := c.conn.CreateOffer(nil)
	if err != nil {
		return err
	}
	c.Offer = offer.SDP
	return c.conn.SetLocalDescription(offer)
}

var (
	opus = webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeOpus, ClockRate: 48000, Channels: 2, SDPFmtpLine: "minptime=10;useinbandfec=1"}
	red  = webrtc.RTPCodecCapability{MimeType: "audio/red", ClockRate: 48000, Channels: 2, SDPFmtpLine: "111/111"}
	vp8  = webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeVP8, ClockRate: 90000}
)

// The payload types are those of Chromium, except for plainOpusType, which is that of Firefox.
const (
	redType       = 63
	opusType      = 111
	plainOpusType = 109
	// VideoType is the payload type of video that is not a retransmission.
	VideoType          = 96
	retransmissionType = 97
)

func (c *Caller) codecs() (*webrtc.MediaEngine, *interceptor.Registry, error) {
	audio := []webrtc.RTPCodecParameters{{RTPCodecCapability: opus, PayloadType: opusType}, {RTPCodecCapability: red, PayloadType: redType}}
	if c.options.NoRED {
		audio = []webrtc.RTPCodecParameters{{RTPCodecCapability: opus, PayloadType: plainOpusType}}
	}
	engine, chain := &webrtc.MediaEngine{}, &interceptor.Registry{}
	for _, codec := range audio {
		if err := engine.RegisterCodec(codec, webrtc.RTPCodecTypeAudio); err != nil {
			return nil, nil, err
		}
	}
	rtx := webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeRTX, ClockRate: 90000, SDPFmtpLine: "apt=96"}
	video := []webrtc.RTPCodecParameters{{RTPCodecCapability: vp8, PayloadType: VideoType}, {RTPCodecCapability: rtx, PayloadType: retransmissionType}}
	for _, codec := range video {
		if err := engine.RegisterCodec(codec, webrtc.RTPCodecTypeVideo); err != nil {
			return nil, nil, err
		}
	}
	err := addFeedback(engine, chain)
	return engine, chain, err
}

func addFeedback(engine *webrtc.MediaEngine, chain *interceptor.Registry) error {
	generator := []nack.GeneratorOption{nack.GeneratorMaxNacksPerPacket(10)}
	if err := webrtc.ConfigureNackWithOptions(engine, chain, generator); err != nil {
		return err
	}
	if err := webrtc.ConfigureRTCPReports(chain); err != nil {
		return err
	}
	if err := webrtc.ConfigureSimulcastExtensionHeaders(engine); err != nil {
		return err
	}
	// A browser numbers its packets, which makes the forwarding unit record their arrival and report it.
	if err := webrtc.ConfigureTWCCHeaderExtensionSender(engine, chain); err != nil {
		return err
	}
	return webrtc.ConfigureTWCCSender(engine, chain)
}

func (c *Caller) addControl() (err error) {
	if c.control, err = c.conn.CreateDataChannel("control", &webrtc.DataChannelInit{Negotiated: new(true), ID: new(uint16(0))}); err != nil {
		return err
	}
	c.control.OnOpen(func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.sendState()
	})
	c.control.OnMessage(func(message webrtc.DataChannelMessage) {
		var status Status
		if json.Unmarshal(message.Data, &status) == nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.status = status
		}
	})
	return nil
}

// Accept takes the server's answer, and starts to connect.
func (c *Caller) Accept(answer string) error {
	return c.conn.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeAnswer, SDP: answer})
}

// Set changes what the caller sends. Like a browser, a muted caller still sends audio packets.
func (c *Caller) Set(state State) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state = state
	c.sendState()
}

func (c *Caller) sendState() {
	message, _ := json.Marshal(c.state)     // this type cannot fail
	_ = c.control.SendText(string(message)) // repeated when the channel opens
}

// Status returns the latest status, or the zero value before the first.
func (c *Caller) Status() Status {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.status
}

// Close ends the connection. It may be called repeatedly.
func (c *Caller) Close() {
	c.stop()
	if c.conn != nil {
		_ = c.conn.GracefulClose() // fails only for a connection that is already broken
	}
	_ = c.socket.Close()
	c.workers.Wait()
}

// lossyConn drops packets by their RTP header, which is not encrypted.
type lossyConn struct {
	net.PacketConn
	drop func(outgoing bool, header rtp.Header) bool
}

func (c lossyConn) loses(outgoing bool, packet []byte) bool {
	if c.drop == nil || len(packet) < 2 {
		return false
	}
	isRTCP := packet[1] >= 192 && packet[1] <= 223
	if packet[0]>>6 != 2 || isRTCP { // RFC 7983
		return false
	}
	var header rtp.Header
	_, err := header.Unmarshal(packet)
	return err == nil && c.drop(outgoing, header)
}

func (c lossyConn) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		n, from, err := c.PacketConn.ReadFrom(b)
		if err != nil || !c.loses(false, b[:n]) {
			return n, from, err
		}
	}
}

func (c lossyConn) WriteTo(b []byte, to net.Addr) (int, error) {
	if c.loses(true, b) {
		return len(b), nil
	}
	return c.PacketConn.WriteTo(b, to)
}
