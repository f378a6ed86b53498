package contain_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
)

func faultyPart() { panic("a bug") }

// One concurrent part of a request panics. The request fails after its other parts have returned, and the error names the faulty part.
func TestPanicOfAPartEndsItsRequest(t *testing.T) {
	withGroup := func(g *contain.Group, other func()) {
		g.Go(func() error { faultyPart(); return nil })
		g.Go(func() error { other(); return nil })
		g.Wait()
	}
	for name, request := range map[string]func(other func()){
		"WaitGroup": func(other func()) {
			var g contain.WaitGroup
			g.Go(faultyPart)
			g.Go(other)
			g.Wait()
		},
		"Group": func(other func()) { withGroup(new(contain.Group), other) },
		"WithContext": func(other func()) {
			g, ctx := contain.WithContext(t.Context())
			withGroup(g, func() { <-ctx.Done(); other() })
		},
	} {
		ended := false
		err := contain.Do(slog.New(slog.DiscardHandler), contain.Request, func() { request(func() { ended = true }) })
		if chat.CodeOf(err) != chat.Internal || !strings.Contains(err.Error(), "faultyPart") || !ended {
			t.Errorf("%s: got %v, and the other part has ended: %t", name, err, ended)
		}
	}
}

// A part fails. The others are canceled, and the request gets the first error.
func TestErrorOfAPartCancelsTheOthers(t *testing.T) {
	g, ctx := contain.WithContext(t.Context())
	failure := errors.New("failed")
	g.Go(func() error { <-ctx.Done(); return ctx.Err() })
	g.Go(func() error { return failure })
	if err := g.Wait(); !errors.Is(err, failure) {
		t.Errorf("got %v", err)
	}
}
