package clustertest

import (
	"context"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Patience is how long a condition may take. A healthy machine needs a fraction of it;
// a loaded one must not fail for being slow.
const Patience = 90 * time.Second

// Until looks at ok until it gives nil. It fails the test when that takes
// longer than [Patience].
func Until(tb testing.TB, what string, ok func() error) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	if err := launch.Until(ctx, what, ok); err != nil {
		tb.Fatal(err)
	}
}

// Addr gives a free address of loopback.
func Addr(tb testing.TB) string {
	tb.Helper()
	addr, err := launch.FreeAddress("127.0.0.1")
	if err != nil {
		tb.Fatal(err)
	}
	return addr
}
