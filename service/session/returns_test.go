package session

import (
	"slices"
	"testing"
	"time"
)

// Whenever the clients of a node came, not many more than others can take would go elsewhere in the
// same second.
func TestReturnsAreSpread(t *testing.T) {
	for _, tt := range []struct {
		name      string
		clients   int
		exchanged int // that leave one by one, each before another one comes
		last      time.Duration
	}{
		{name: "few", clients: returnsAtOnce, exchanged: 1000},
		{name: "one after another", clients: 5000, last: 4800 * time.Second / returnsPerSecond},
		{name: "come and go", clients: 5000, exchanged: 20_000, last: 4800 * time.Second / returnsPerSecond},
		{name: "more than the time is for", clients: 30_000, last: returnsWithin},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var r returns
			var all []time.Duration
			for n := range tt.clients {
				all = append(all, r.after(n+1))
			}
			for n := range tt.exchanged {
				all[n*7919%tt.clients] = r.after(tt.clients)
			}
			if last := slices.Max(all); last > tt.last || last < tt.last*9/10 {
				t.Errorf("the last one goes after %v, want %v", last, tt.last)
			}
			seconds := make([]int, returnsWithin/time.Second+1)
			for _, after := range all {
				seconds[after/time.Second]++
			}
			even := max(returnsPerSecond, tt.clients/int(returnsWithin/time.Second))
			first := (returnsAtOnce + returnsPerSecond) * even / returnsPerSecond
			if most := slices.Max(seconds[1:]); most > even*3/2 || seconds[0] > first*3/2 {
				t.Errorf("in each second %v go, want about %d, and %d in the first", seconds, even, first)
			}
		})
	}
}

// Who comes when most have left does not wait as if they were there.
func TestReturnsOfFewer(t *testing.T) {
	var r returns
	for n := range 5000 {
		r.after(n + 1)
	}
	if after := r.after(returnsAtOnce); after != 0 {
		t.Errorf("one of %d goes after %v, want at once", returnsAtOnce, after)
	}
}
