package sfu

import (
	"slices"
	"strings"

	"github.com/pion/interceptor"
	"github.com/pion/interceptor/pkg/nack"
	"github.com/pion/webrtc/v4"
)

const (
	mimeTypeRED = "audio/red"

	// historyPackets is how many packets of a stream can be retransmitted: more than a second at the highest rate that the SDK sends. Each
	// takes about 2 KB in every video slot of every peer, so [media.PeerLimit] depends on it.
	historyPackets = 128
	// nacksPerPacketMax limits how often a sender is asked for the same packet.
	nacksPerPacketMax = 4
)

// newConnection returns a connection that retransmits lost video in both directions, and whose outgoing packets pass through link.
func newConnection(settings webrtc.SettingEngine, link *link) (*webrtc.PeerConnection, error) {
	engine, chain := &webrtc.MediaEngine{}, &interceptor.Registry{}
	if err := registerCodecs(engine); err != nil {
		return nil, err
	}
	chain.Add(&sequencer{link: link}) // the first interceptor is closest to the network, so it also sees retransmissions
	if err := addFeedback(engine, chain); err != nil {
		return nil, err
	}
	api := webrtc.NewAPI(webrtc.WithMediaEngine(engine), webrtc.WithInterceptorRegistry(chain), webrtc.WithSettingEngine(settings))
	return api.NewPeerConnection(webrtc.Configuration{})
}

func registerCodecs(engine *webrtc.MediaEngine) error {
	for _, codec := range []webrtc.RTPCodecParameters{
		{PayloadType: 63, MimeType: mimeTypeRED, ClockRate: audioClockRate, Channels: 2, SDPFmtpLine: "111/111"},
		{PayloadType: 111, MimeType: webrtc.MimeTypeOpus, ClockRate: audioClockRate, Channels: 2, SDPFmtpLine: "minptime=10;useinbandfec=1"},
		{PayloadType: 96, MimeType: webrtc.MimeTypeVP8, ClockRate: videoClockRate},
		{PayloadType: 97, MimeType: webrtc.MimeTypeRTX, ClockRate: videoClockRate, SDPFmtpLine: "apt=96"},
	} {
		kind, _, _ := strings.Cut(codec.MimeType, "/")
		if err := engine.RegisterCodec(codec, webrtc.NewRTPCodecType(kind)); err != nil {
			return err
		}
	}
	return nil
}

func addFeedback(engine *webrtc.MediaEngine, chain *interceptor.Registry) error {
	generator := []nack.GeneratorOption{nack.GeneratorMaxNacksPerPacket(nacksPerPacketMax)}
	if err := webrtc.ConfigureNackWithOptions(engine, chain, generator, nack.ResponderSize(historyPackets)); err != nil {
		return err
	}
	if err := webrtc.ConfigureRTCPReports(chain); err != nil {
		return err
	}
	if err := webrtc.ConfigureSimulcastExtensionHeaders(engine); err != nil {
		return err
	}
	return webrtc.ConfigureTWCCSender(engine, chain) // with this feedback, a browser fits what it sends to its uplink
}

// preferRED makes a browser that has RED send it. Browsers offer it after Opus, and send the first codec of the answer.
func preferRED(microphone *webrtc.RTPTransceiver) error {
	codecs := microphone.Receiver().GetParameters().Codecs
	red, ok := findCodec(codecs, mimeTypeRED)
	opus, hasOpus := findCodec(codecs, webrtc.MimeTypeOpus)
	if !ok || !hasOpus {
		return nil
	}
	return microphone.SetCodecPreferences([]webrtc.RTPCodecParameters{red, opus})
}

func findCodec(codecs []webrtc.RTPCodecParameters, mimeType string) (webrtc.RTPCodecParameters, bool) {
	i := slices.IndexFunc(codecs, func(c webrtc.RTPCodecParameters) bool { return strings.EqualFold(c.MimeType, mimeType) })
	if i < 0 {
		return webrtc.RTPCodecParameters{}, false
	}
	return codecs[i], true
}
