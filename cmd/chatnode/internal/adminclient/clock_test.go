package adminclient

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
)

func TestServerClock(t *testing.T) {
	const years = 730 * 24 * time.Hour
	var ahead atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Date", time.Now().Add(time.Duration(ahead.Load())).UTC().Format(http.TimeFormat))
	}))
	defer server.Close()
	e, err := Probe(t.Context(), server.URL)
	if err != nil {
		t.Fatal(err)
	}
	want := func(when string, offset time.Duration) {
		t.Helper()
		if got := time.Until(e.Now()); (got - offset).Abs() > time.Minute {
			t.Errorf("%s, the time is ahead by %v, want %v", when, got, offset)
		}
	}
	wantAttempts := func(when string, want int) {
		t.Helper()
		got, rejected := 0, chat.E("test", chat.Unauthenticated, "rejected", nil)
		if err := e.RetryAfterClockJump(t.Context(), func() error { got++; return rejected }); got != want || !errors.Is(err, rejected) {
			t.Errorf("%s, %d attempts returned %v, want %d", when, got, err, want)
		}
	}
	age := func() { e.clock.probed = e.clock.probed.Add(-2 * reprobeInterval) }

	wantAttempts("without a jump", 1)
	ahead.Store(int64(years))
	want("before the next probe", 0)
	age()
	want("after the next probe", years)
	wantAttempts("after a jump that was already noticed", 2)
	ahead.Store(int64(-years))
	wantAttempts("after a new jump", 2)
	want("after the retry", -years)
	server.Close()
	age()
	want("without the server", -years)
	wantAttempts("without the server", 1)
}
