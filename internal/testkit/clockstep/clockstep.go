// Package clockstep simulates a step of the cluster time.
package clockstep

import (
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
)

// New returns a clock that shows the system time until it is passed to [Ahead].
func New() *clustertime.Clock { return clustertime.New(nil) }

// Ahead advances [clustertime.Clock.Now] by d, but not [clustertime.Clock.Expiry], until the result is called.
func Ahead(c *clustertime.Clock, d time.Duration) (correct func()) {
	set := func(d time.Duration) { c.Restore(clustertime.Saved{TrustedMS: time.Now().Add(d).UnixMilli()}) }
	set(d) // the two times are the same as after a step forward
	c.Use()
	return func() { set(0) }
}
