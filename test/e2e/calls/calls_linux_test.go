//go:build e2e

package calls

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

const (
	// cleanPercent is how much of the audio may be concealed if it is to count as clean.
	cleanPercent = 1
	// smoothFramesPerSecond is half of what the simulated camera produces.
	smoothFramesPerSecond = 5
	// largeHeight is the height of its large size.
	largeHeight = 270
	// adaptation is how long the forwarding unit and the browsers get to adapt to a fault before it is measured.
	adaptation    = 3 * time.Second
	period        = 12 * time.Second
	answerLimit   = 2 * time.Second
	cutOffLimit   = 3 * time.Second
	recoveryLimit = 10 * time.Second
)

// team is a call of two people, because a third browser with video would overload a machine with two cores. Ann has a camera, and her node is the host.
// Cat is on the far host, and uses another node.
type team struct {
	*lab
	ann, cat *person
}

// TestTrials runs the trials in one call, because browsers are slow to start. Each trial leaves the network healthy.
func TestTrials(t *testing.T) {
	require.Extended(t)
	c := startCall(t)
	for _, trial := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"mapped port", c.mappedPort},
		{"5 percent loss", func(t *testing.T) { c.loss(t, 5, cleanPercent) }},
		{"20 percent loss", func(t *testing.T) { c.loss(t, 20, 6) }},
		{"narrow downlink", c.narrowDownlink},
		{"narrow uplink", c.narrowUplink},
		{"long round trip", c.longRoundTrip},
		{"blocked UDP", c.blockedUDP},
		{"killed media process", c.killedMediaProcess},
		{"killed host", c.killedHost},
		{"killed leader", c.killedLeader},
		{"removed member", c.removedMember},
	} {
		t.Run(trial.name, func(t *testing.T) {
			defer func() { must(t, c.Heal()) }()
			trial.run(t)
		})
	}
}

func (l *lab) createGroup(t *testing.T, people ...*person) {
	t.Helper()
	var members []string
	for _, p := range people[1:] {
		members = append(members, fmt.Sprintf(`{"user":%q,"role":"writer"}`, p.name))
	}
	l.post(t, 0, "/v1/conversations", `{"conv":"team","kind":"group","title":"Team","members":[`+strings.Join(members, ",")+`]}`)
	for _, p := range people {
		p.do(t, "press", ".conv", "Team")
	}
}

// startVideoCall makes the node of the caller the host.
func startVideoCall(t *testing.T, caller *person) {
	t.Helper()
	caller.do(t, "press", `.bar [aria-label="Start a video call"]`, "")
	caller.do(t, "shows", ".call[data-phase=connected]", "")
}

func startCall(t *testing.T) *team {
	t.Helper()
	l := newLab(t)
	c := &team{lab: l}
	c.ann = register(t, "ann", 0, chromium(t, l.near, l.url(0)))
	c.cat = register(t, "cat", 1, chromium(t, l.far, l.url(2)))
	l.createGroup(t, c.ann, c.cat)
	startVideoCall(t, c.ann)
	c.cat.do(t, "press", ".call-incoming button", "Answer")
	answered := time.Now()
	c.cat.do(t, "shows", ".call[data-phase=connected]", "")
	c.cat.hears(t, c.ann)
	within(t, answerLimit, answered, "the audio of an answered call arrives")
	c.ann.hears(t, c.cat)
	c.cat.sees(t, c.ann)
	return c
}

func (r reception) expect(t *testing.T, what string, concealedPercentMax, framesPerSecondMin float64) {
	t.Helper()
	if r.concealedPercent > concealedPercentMax || r.framesPerSecond < framesPerSecondMin {
		t.Errorf("%s: want at most %v%% concealed, and at least %v frames/s", what, concealedPercentMax, framesPerSecondMin)
	}
}

// measureDownlink checks what cat receives under a fault, and that ann is unaffected.
func (c *team) measureDownlink(t *testing.T, concealedPercentMax, framesPerSecondMin float64) {
	t.Helper()
	mono.Sleep(t.Context(), adaptation)
	got := measure(t, period, path{c.ann, c.cat}, path{c.cat, c.ann})
	got[0].expect(t, "on the faulty link", concealedPercentMax, framesPerSecondMin)
	got[1].expect(t, "on the healthy link", cleanPercent, 0)
}

func (c *team) expectRoute(t *testing.T, protocol string) {
	t.Helper()
	if got := c.cat.stats(t).Remote; got.Protocol != protocol || got.Port != mappedPort {
		t.Errorf("cat is connected to %+v, want %s port %d", got, protocol, mappedPort)
	}
}

func (c *team) mappedPort(t *testing.T) {
	c.expectRoute(t, "udp")
	c.cat.hears(t, c.ann)
	c.cat.sees(t, c.ann)
}

// Without retransmission, hardly a frame would be decoded.
func (c *team) loss(t *testing.T, percent int, concealedPercentMax float64) {
	t.Helper()
	must(t, c.far.Loss(percent))
	c.measureDownlink(t, concealedPercentMax, smoothFramesPerSecond)
}

// The large camera does not fit, so the forwarding unit must step down. Any paused video returns when the link has recovered.
func (c *team) narrowDownlink(t *testing.T) {
	wait.True(t, "cat gets the large camera", func() bool { return c.cat.stats(t).camera(c.ann).FrameHeight == largeHeight })
	must(t, c.far.ReceiveRate(300))
	wait.True(t, "the forwarding unit steps down", func() bool {
		levels := c.cat.stats(t).VideoLevels
		return levels[len(levels)-1] != "large"
	})
	c.measureDownlink(t, cleanPercent, 0)
	must(t, c.Heal())
	c.cat.sees(t, c.ann)
}

func (c *team) narrowUplink(t *testing.T) {
	must(t, c.far.Rate(300))
	c.cat.do(t, "press", `.call [aria-label="Turn on camera"]`, "")
	defer c.cat.do(t, "press", `.call [aria-label="Turn off camera"]`, "")
	mono.Sleep(t.Context(), adaptation)
	measure(t, period, path{c.cat, c.ann})[0].expect(t, "from the narrow link", cleanPercent, 1)
}

// The sudden delay looks like a queue at first, so the camera pauses until the forwarding unit has accepted it as the link's own.
func (c *team) longRoundTrip(t *testing.T) {
	must(t, c.far.Delay(200*time.Millisecond, 0, 0, 1))
	c.measureDownlink(t, cleanPercent, 0)
	c.cat.sees(t, c.ann)
}

func (c *team) blockedUDP(t *testing.T) {
	must(t, c.far.BlockUDP())
	blocked := time.Now()
	wait.True(t, "cat uses TCP", func() bool { return c.cat.stats(t).Remote.Protocol == "tcp" })
	c.cat.hears(t, c.ann)
	t.Logf("audio over TCP after %v, load %s", time.Since(blocked).Round(10*time.Millisecond), load())
	c.ann.hears(t, c.cat)
	c.cat.sees(t, c.ann)
	c.expectRoute(t, "tcp")
}

// recovers causes a failure, and waits until ann and cat hear each other on new connections.
func (c *team) recovers(t *testing.T, fail func()) {
	t.Helper()
	anns, cats := c.ann.stats(t).Connections, c.cat.stats(t).Connections
	failed := time.Now()
	fail()
	wait.True(t, "both reconnect", func() bool { return c.ann.stats(t).Connections > anns && c.cat.stats(t).Connections > cats })
	c.ann.hears(t, c.cat)
	c.cat.hears(t, c.ann)
	within(t, recoveryLimit, failed, "audio returns")
}

func (c *team) killedMediaProcess(t *testing.T) {
	processes := launch.WithDescendants([]int{c.nodes[0].PID()})
	if len(processes) != 2 {
		t.Fatalf("the host should have one child, but its processes are %v", processes)
	}
	c.recovers(t, func() {
		must(t, syscall.Kill(processes[1], syscall.SIGKILL))
		c.post(t, 0, "/v1/conversations/team/messages", `{"text":"Chat still works"}`)
		c.ann.do(t, "shows", ".msg", "Chat still works")
	})
	c.cat.sees(t, c.ann)
}

func (c *team) killedHost(t *testing.T) {
	c.recovers(t, c.nodes[0].Kill)
	c.restartFirstNode(t)
}

func (c *team) restartFirstNode(t *testing.T) {
	t.Helper()
	c.startNode(t, 0)
	c.awaitReplicas(t)
	c.cat.sees(t, c.ann)
}

// The previous trial has moved the call away from the first node, which now becomes the conversation's leader.
func (c *team) killedLeader(t *testing.T) {
	group, err := c.operator.GroupOf(t.Context(), "team")
	must(t, err)
	wait.Until(t, "the first node leads", func() error { return c.operator.Transfer(t.Context(), group, c.nodes[0].Name) })
	c.nodes[0].Kill()
	measure(t, recoveryLimit, path{c.ann, c.cat})[0].expect(t, "during the election", cleanPercent, 0)
	c.restartFirstNode(t)
}

func (c *team) removedMember(t *testing.T) {
	expectCutOff(t, c.cat, c.ann, func() {
		c.post(t, 1, "/v1/conversations/team/members", `{"changes":[{"user":"cat","role":"none"}]}`)
	})
}

// expectCutOff ends a person's access, and checks that the audio between them and a witness stops in both directions.
func expectCutOff(t *testing.T, p, witness *person, endAccess func()) {
	t.Helper()
	witness.hears(t, p)
	p.hears(t, witness)
	ended := time.Now()
	endAccess()
	var lastPacket time.Time
	var packets [2]float64
	wait.True(t, "no packet arrives any more", func() bool {
		now := [2]float64{witness.stats(t).audio(p).PacketsReceived, p.stats(t).audio(witness).PacketsReceived}
		if now != packets {
			packets, lastPacket = now, time.Now()
		}
		return time.Since(lastPacket) > cutOffLimit
	})
	took := lastPacket.Sub(ended).Round(10 * time.Millisecond)
	t.Logf("the last packet from or to %s came after at most %v, load %s", p.name, took, load())
	if took > cutOffLimit {
		t.Errorf("the limit is %v", cutOffLimit)
	}
}

// Firefox has no RED, and uses other payload types. Each browser sends a camera and decodes the other's.
func TestFirefoxAndChromium(t *testing.T) {
	require.Extended(t)
	l := newLab(t)
	ann := register(t, "ann", 0, chromium(t, l.near, l.url(0)))
	fay := register(t, "fay", 1, firefox(t, l.far, l.server, l.url(1)))
	l.createGroup(t, ann, fay)
	startVideoCall(t, ann)
	fay.do(t, "press", ".call-incoming button", "Answer with video")
	fay.do(t, "shows", ".call[data-phase=connected]", "")
	for _, p := range []path{{ann, fay}, {fay, ann}} {
		p.to.hears(t, p.from)
		p.to.sees(t, p.from)
	}
}
