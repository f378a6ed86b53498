package ratelimit

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/net/safedial"
)

// TestRate: a burst at once, then one after the other, and each key for itself.
func TestRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(10, time.Second, 3)
		for i := range 3 {
			if wait := r.Take("ann"); wait != 0 {
				t.Errorf("event %d has to wait %v", i, wait)
			}
		}
		if wait := r.Wait("ann"); wait != 100*time.Millisecond || r.Take("ann") != wait {
			t.Errorf("the fourth has to wait %v, want 100ms", wait)
		}
		if r.Take("bob") != 0 {
			t.Error("bob has to wait for ann")
		}
		time.Sleep(100 * time.Millisecond)
		if r.Take("ann") != 0 || r.Take("ann") == 0 {
			t.Error("after 100ms there is room for other than one")
		}
		time.Sleep(time.Hour)
		for range 3 {
			if r.Take("ann") != 0 {
				t.Error("after an hour there is no room for a burst")
			}
		}
	})
}

func TestNoRate(t *testing.T) {
	if r := New(0, time.Second, 1); r.Take("ann") != 0 || r.Wait("ann") != 0 {
		t.Error("a limit that is not set refuses something")
	}
}

// TestStrangersFillNoMemory: many keys push out old ones.
func TestStrangersFillNoMemory(t *testing.T) {
	r := New(1, time.Hour, 1)
	r.most = 10
	for i := range 10_000 {
		r.Take(fmt.Sprint(i))
	}
	sum := 0
	for i := range r.shards {
		sum += r.shards[i].free.Len()
	}
	if most := 2 * r.most * shards; sum > most || sum < most/4 {
		t.Errorf("%d keys are kept, want at most %d", sum, most)
	}
}

func TestAddress(t *testing.T) {
	networks, err := safedial.ParseNetworks([]string{"10.0.0.0/8", "fd00::1", "192.0.2.7"})
	if err != nil {
		t.Fatal(err)
	}
	proxies := Proxies(networks)
	for _, tt := range []struct {
		remote    string
		forwarded []string
		want      string
	}{
		{"203.0.113.5:1234", nil, "203.0.113.5"},
		{"203.0.113.5:1234", []string{"198.51.100.1"}, "203.0.113.5"}, // no proxy says so
		{"10.1.1.1:1", []string{"198.51.100.1"}, "198.51.100.1"},
		{"10.1.1.1:1", []string{"6.6.6.6, 198.51.100.1"}, "198.51.100.1"}, // the client wrote the first one
		{"10.1.1.1:1", []string{"6.6.6.6", "198.51.100.1, 10.2.2.2"}, "198.51.100.1"},
		{"10.1.1.1:1", []string{"198.51.100.1:4711"}, "198.51.100.1"},
		{"10.1.1.1:1", []string{"[2001:db8::1]:4711"}, "2001:db8::1"},
		{"10.1.1.1:1", []string{"198.51.100.1, unknown"}, "10.1.1.1"},
		{"10.1.1.1:1", nil, "10.1.1.1"},
		{"[::ffff:10.1.1.1]:1", []string{"198.51.100.1"}, "198.51.100.1"},
		{"[fd00::1]:1", []string{"10.3.3.3"}, "10.3.3.3"}, // all are proxies
		{"pipe", []string{"198.51.100.1"}, "pipe"},
	} {
		r := &http.Request{RemoteAddr: tt.remote, Header: http.Header{"X-Forwarded-For": tt.forwarded}}
		if got := proxies.Address(r); got != tt.want {
			t.Errorf("%s with %q is %s, want %s", tt.remote, tt.forwarded, got, tt.want)
		}
	}
}

func TestNetwork(t *testing.T) {
	for address, want := range map[string]string{
		"198.51.100.1": "198.51.100.1", "2001:db8:1:2:3:4:5:6": "2001:db8:1:2::/64", "pipe": "pipe",
	} {
		if got := Network(address); got != want {
			t.Errorf("%s counts as %s, want %s", address, got, want)
		}
	}
}

func BenchmarkTake(b *testing.B) {
	r := New(1000, time.Second, 1000)
	for b.Loop() {
		r.Take("ann")
	}
}
