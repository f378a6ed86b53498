package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestUnreadLogKeepsTheNewestMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		a, dropped, begin := &App{Stderr: w}, 0, time.Now()
		a.QueueStderr(func(n int) { dropped += n })
		const lines = 2000
		for i := range lines {
			fmt.Fprintf(a.Stderr, "%1023d\n", i)
		}
		if err := Flush(a.Stderr); !errors.Is(err, errNotRead) || time.Since(begin) != writeWait+readerWait {
			t.Errorf("Flush returned %v after %v", err, time.Since(begin))
		}
		go func() { w.CloseWithError(Flush(a.Stderr)) }()
		text, err := io.ReadAll(r)
		got := strings.Fields(string(text))
		if err != nil || len(text) != queueBytesMax+1024 || len(got)+dropped != lines || got[len(got)-1] != "1999" {
			t.Errorf("read %d lines, dropped %d: %v", len(got), dropped, err)
		}
	})
}

func TestHealthyLogIsWrittenAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		a := &App{Stderr: &out}
		a.QueueStderr(nil)
		fmt.Fprint(a.Stderr, "last words")
		if out.String() != "last words" {
			t.Errorf("got %q", &out)
		}
	})
}

func TestBlockedResultWaitsUntilASignal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		defer r.Close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		out, begin := newInterruptible(ctx, w), time.Now()
		for range 2 {
			if _, err := out.Write([]byte("x")); !errors.Is(err, errNotRead) || time.Since(begin) != time.Hour+readerWait {
				t.Errorf("got %v after %v", err, time.Since(begin))
			}
		}
		if _, err := newInterruptible(ctx, io.Discard).Write([]byte("x")); err != nil {
			t.Errorf("a healthy stream fails after a signal: %v", err)
		}
	})
}
