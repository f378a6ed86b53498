package bench

import (
	"math"
	"testing"
	"time"
)

func TestPausesIncludeIncompleteOperations(t *testing.T) {
	const s = time.Second
	load := &pauseLoad{
		fault: 5 * s, end: 30 * s,
		completed: map[operation]time.Duration{{"send", 0, s}: 2 * s, {"send", 0, 4 * s}: 8 * s, {"send", 0, 15 * s}: 17 * s},
		pending:   map[operation]bool{{"receive", 1, 6 * s}: true},
	}
	latencies, got := map[string]*Histogram{}, map[string]float64{}
	load.summarize(latencies, got)
	for name, h := range latencies {
		got[name] = h.At(100).Seconds()
	}
	for name, want := range map[string]float64{"send_pause": 3, "receive_pause": 24, "send_p90_ratio": 2, "incomplete": 1} {
		if math.Abs(got[name]-want) > want/100 {
			t.Errorf("%s is %v, want %v", name, got[name], want)
		}
	}
}
