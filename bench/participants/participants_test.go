package participants

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/caller"
)

// In three seconds, 150 audio packets and 50 video packets are due. Packets from before the period do not count, and wrong ones are an error.
func TestShare(t *testing.T) {
	audio, video := stream{from: 2, to: 0}, stream{from: 2, to: 0, video: true}
	before := caller.Received{Packets: 100}
	for _, c := range []struct {
		stream stream
		after  caller.Received
		share  float64
		fault  string
	}{
		{stream: audio, after: caller.Received{Packets: 250, Name: name(2), RED: true}, share: 1},
		{stream: video, after: caller.Received{Packets: 125, Name: name(2)}, share: 0.5},
		{stream: video, after: before, share: 0},
		{stream: audio, after: caller.Received{Packets: 250, Name: name(2)}, fault: "audio from seat 2 to seat 0 has no redundancy"},
		{stream: video, after: caller.Received{Packets: 150, Name: name(1)}, fault: "another participant"},
		{stream: video, after: caller.Received{Packets: 150, Name: name(2), Undecodable: 1}, fault: "could not decode"},
	} {
		share, err := c.stream.share(before, c.after, 3*time.Second)
		if c.fault != "" {
			if err == nil || !strings.Contains(err.Error(), c.fault) {
				t.Errorf("%+v: got the error %v, want %q", c.after, err, c.fault)
			}
		} else if err != nil || math.Abs(share-c.share) > 1e-9 {
			t.Errorf("%+v: got %g (%v), want %g", c.after, share, err, c.share)
		}
	}
}
