package contain_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
)

func faulty() { panic("injected") }

// Work that panics returns an internal error, and leaves its stack in the log and a count for the metric.
func TestPanicIsLoggedCountedAndReturned(t *testing.T) {
	var out bytes.Buffer
	log, before := slog.New(slog.NewTextHandler(&out, nil)), contain.Call.Panics()
	if err := contain.Do(log, contain.Call, func() {}); err != nil || out.Len() > 0 {
		t.Fatalf("work without a panic returned %v and logged %q", err, &out)
	}
	if err := contain.Do(log, contain.Call, faulty); chat.CodeOf(err) != chat.Internal {
		t.Errorf("got %v, want an internal error", err)
	}
	if got := contain.Call.Panics() - before; got != 1 {
		t.Errorf("counted %d panics, want 1", got)
	}
	for _, want := range []string{"work=call", "panic=injected", "contain_test.faulty"} {
		if before == 0 && !strings.Contains(out.String(), want) { // repeated runs reach the limit on log lines
			t.Errorf("the log lacks %q: %s", want, &out)
		}
	}
}

// Aborting the work panics too, and the goroutine survives both panics.
func TestPanicWhileEndingIsContained(t *testing.T) {
	before := contain.LiveView.Panics()
	func() {
		defer contain.Recover(slog.New(slog.DiscardHandler), contain.LiveView, func(error) { faulty() })
		faulty()
	}()
	if got := contain.LiveView.Panics() - before; got != 2 {
		t.Errorf("counted %d panics, want 2", got)
	}
}

// A handler that aborts its response on purpose still reaches net/http.
func TestAbortedResponseIsPassedOn(t *testing.T) {
	defer func() {
		if p := recover(); p == nil || contain.HTTP.Panics() != 0 {
			t.Errorf("recovered %v and counted %d panics, want http.ErrAbortHandler and 0", p, contain.HTTP.Panics())
		}
	}()
	_ = contain.Do(nil, contain.HTTP, func() { panic(http.ErrAbortHandler) })
}
