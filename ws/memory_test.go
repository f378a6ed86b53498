package ws

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/wire"
)

func TestMemoryIsReleasedOnceWhenConnectionsHaveCome(t *testing.T) {
	var r released
	now := time.Now()
	var at []int
	for second := range 300 {
		n := 0
		switch {
		case second >= 200: // a few more
			n = 5500
		case second >= 20:
			n = 5000 + second%3 // some come and go
		case second >= 10:
			n = 500 * (second - 10)
		}
		if r.due(n, now.Add(time.Duration(second)*time.Second)) {
			at = append(at, second)
		}
	}
	if len(at) != 1 || at[0] != 50 {
		t.Errorf("memory is released at %v s, want once, 30 s after second 20", at)
	}
}

func TestOnlyBusyConnectionsKeepALargeStack(t *testing.T) {
	l := new(link)
	for i, tt := range []struct {
		request wire.Request
		at      time.Duration
		want    bool
	}{
		{new(wire.SendRequest), time.Hour, false},
		{new(wire.HistoryRequest), time.Hour, false},
		{new(wire.SendRequest), 2 * time.Hour, false},
		{new(wire.SendRequest), 2 * time.Hour, true},
		{new(wire.PingRequest), 3 * time.Hour, true},
	} {
		if got := l.isBusy(wire.AppendRequest(nil, tt.request), int64(tt.at)); got != tt.want {
			t.Errorf("after frame %d, busy = %v", i, got)
		}
	}
}
