package backup

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRemainingTimeFollowsTheRecentSpeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMeter(2)
		m.expect(1, 1000)
		m.advance(1, 900) // tables that an interrupted backup had stored
		var line string
		for range 2 {
			time.Sleep(speedWindow)
			m.advance(1, 50)
			line = m.String()
		}
		if !strings.Contains(line, "50% of") || !strings.HasSuffix(line, " 20m0s remaining") {
			t.Errorf("the progress is %q", line)
		}
	})
}

func TestProgressReachesItsEnd(t *testing.T) {
	t.Parallel()
	eachLayout(t, func(t *testing.T, layout Layout) {
		var last string
		s := newScene(t, 2, t.TempDir(), Options{Layout: layout, ShowProgress: func(line fmt.Stringer) func() { return func() { last = line.String() } }})
		s.share("a file")
		for range 2 {
			s.full()
			if !strings.Contains(last, "100%") {
				t.Errorf("the last progress is %q", last)
			}
		}
	})
}
