//go:build e2e

package calls

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

//go:embed testdata/page.js
var pageJS string

// person is a user in a browser. The seat follows from the order in which people join.
type person struct {
	name  string
	seat  int
	page  page
	asked time.Time // when the latest script ended
}

// scriptInterval spaces out the scripts in a page. Polling its statistics at the usual rate would starve the call that they describe.
const scriptInterval = 200 * time.Millisecond

func (p *person) run(t *testing.T, expression string) (string, error) {
	t.Helper()
	mono.Sleep(t.Context(), scriptInterval-time.Since(p.asked))
	defer func() { p.asked = time.Now() }()
	return p.page(expression)
}

func register(t *testing.T, name string, seat int, page page) *person {
	t.Helper()
	p := &person{name: name, seat: seat, page: page}
	_, err := page("(() => {" + pageJS + "})()")
	must(t, err)
	p.do(t, "press", "form a", "Create account")
	p.do(t, "shows", "h1", "Create account")
	p.do(t, "fill", "#user", name)
	p.do(t, "fill", "#password", "correct horse")
	p.do(t, "press", "form .btn.main", "")
	p.do(t, "shows", ".list", "")
	return p
}

// do repeats a function of page.js until it succeeds.
func (p *person) do(t *testing.T, function, selector, text string) {
	t.Helper()
	script := fmt.Sprintf("window.trial.%s(%q, %q)", function, selector, text)
	wait.Until(t, p.name+" runs "+script, func() error {
		result, err := p.run(t, script+" || document.body.innerText")
		if err == nil && result != "true" {
			err = fmt.Errorf("the page shows %s", result)
		}
		return err
	})
}

// stats has the fields of the browser's WebRTC statistics that the trials use.
type stats struct {
	Connections int      // how many the page has created
	VideoLevels []string // the latest steps of the forwarding unit
	Slots       map[int]inbound
	Remote      struct {
		Protocol string
		Port     int
	}
}

type inbound struct {
	PacketsReceived, BytesReceived, PacketsLost              float64
	TotalSamplesReceived, ConcealedSamples, TotalAudioEnergy float64
	FramesDecoded, FrameHeight                               float64
}

func (s stats) audio(from *person) inbound  { return s.Slots[2*from.seat] }
func (s stats) camera(from *person) inbound { return s.Slots[2*from.seat+1] }

func (p *person) stats(t *testing.T) (s stats) {
	t.Helper()
	text, err := p.run(t, "window.trial.stats()")
	must(t, err)
	must(t, json.Unmarshal([]byte(text), &s))
	return s
}

// gains waits until a counter has grown by some amount within one connection.
func (p *person) gains(t *testing.T, what string, amount float64, counter func(stats) float64) {
	t.Helper()
	before := p.stats(t)
	wait.Until(t, p.name+" "+what, func() error {
		now := p.stats(t)
		if now.Connections != before.Connections || counter(now) < counter(before) {
			before = now
		}
		if counter(now)-counter(before) < amount {
			return fmt.Errorf("the statistics are %+v", now)
		}
		return nil
	})
}

// hears waits for a tenth of a second of sound that was decoded from packets instead of concealed.
func (p *person) hears(t *testing.T, from *person) {
	t.Helper()
	p.gains(t, "hears "+from.name, 4800, func(s stats) float64 {
		audio := s.audio(from)
		if audio.TotalAudioEnergy == 0 {
			return 0
		}
		return audio.TotalSamplesReceived - audio.ConcealedSamples
	})
}

func (p *person) sees(t *testing.T, from *person) {
	t.Helper()
	p.gains(t, "sees "+from.name, 5, func(s stats) float64 { return s.camera(from).FramesDecoded })
}

// reception is what one person got from another during a period.
type reception struct {
	concealedPercent, framesPerSecond float64
}

// path is the media from one person to another.
type path struct{ from, to *person }

// measure logs and returns the reception on each path during a period, in which nobody may reconnect.
func measure(t *testing.T, period time.Duration, paths ...path) []reception {
	t.Helper()
	var before []stats
	for _, p := range paths {
		before = append(before, p.to.stats(t))
	}
	mono.Sleep(t.Context(), period) // the period is the measurement, not a wait for a condition
	var results []reception
	for i, p := range paths {
		after := p.to.stats(t)
		a, b := before[i].audio(p.from), after.audio(p.from)
		if after.Connections != before[i].Connections || b.TotalAudioEnergy <= a.TotalAudioEnergy {
			t.Fatalf("%s has reconnected, or heard nothing of %s: %+v", p.to.name, p.from.name, after)
		}
		r := reception{
			concealedPercent: 100 * (b.ConcealedSamples - a.ConcealedSamples) / (b.TotalSamplesReceived - a.TotalSamplesReceived),
			framesPerSecond:  (after.camera(p.from).FramesDecoded - before[i].camera(p.from).FramesDecoded) / period.Seconds(),
		}
		t.Logf("%s to %s: %.2f%% concealed, %.0f packets lost, audio of %.0f kbit/s, %.1f frames/s of %.0fp, levels %v, load %s", p.from.name, p.to.name,
			r.concealedPercent, b.PacketsLost-a.PacketsLost, (b.BytesReceived-a.BytesReceived)/125/period.Seconds(),
			r.framesPerSecond, after.camera(p.from).FrameHeight, after.VideoLevels, load())
		results = append(results, r)
	}
	return results
}

// load returns the load average, because a busy machine also makes a browser conceal audio.
func load() string {
	text, _ := os.ReadFile("/proc/loadavg")
	average, _, _ := strings.Cut(string(text), " ")
	return average
}

// within fails the test if more than limit has passed since start.
func within(t *testing.T, limit time.Duration, start time.Time, what string) {
	t.Helper()
	took := time.Since(start).Round(10 * time.Millisecond)
	t.Logf("%s after %v, load %s", what, took, load())
	if took > limit {
		t.Errorf("the limit is %v", limit)
	}
}
