package backoff

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestDamperDoublesAndForgets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d Damper
		if !d.Observe(true) {
			t.Error("something that has never failed is not trusted")
		}
		relapse := func(want time.Duration) {
			d.Observe(false)
			d.Observe(false)
			began := time.Now()
			for !d.Observe(true) {
				<-time.After(time.Second)
			}
			if got := time.Since(began); got != want {
				t.Errorf("trusted after %v, want %v", got, want)
			}
		}
		for _, seconds := range []int{5, 10, 20, 40, 80, 160, 300, 300} {
			relapse(time.Duration(seconds) * time.Second)
		}
		<-time.After(forgetAfter)
		relapse(5 * time.Second)
	})
}
