// Package clockstep simulates a step of the cluster time. That time belongs to the whole process, so parallel tests must not use it.
package clockstep

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
)

// Ahead advances [clustertime.Now] by d, but not [clustertime.Expiry], until the result is called or the test ends.
func Ahead(tb testing.TB, d time.Duration) (correct func()) {
	tb.Helper()
	c := clustertime.New()
	c.Restore(clustertime.Saved{TrustedMS: time.Now().Add(d).UnixMilli()}) // the two times are the same as after a step forward
	clustertime.Use(c)
	correct = func() { clustertime.Use(nil) }
	tb.Cleanup(correct)
	return correct
}
