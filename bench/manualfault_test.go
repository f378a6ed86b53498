package bench

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyLastingSilenceIsAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		failed := errors.New("502 Bad Gateway")
		var s silence
		for i, step := range []struct {
			err  error
			want bool
		}{{failed, false}, {nil, false}, {failed, false}, {failed, false}, {failed, true}} {
			if got := s.persists(step.err); got != step.want {
				t.Errorf("request %d: the outage is %v, want %v", i, got, step.want)
			}
			time.Sleep(silenceLimit / 2)
		}
	})
}
