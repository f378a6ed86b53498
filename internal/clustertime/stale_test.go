package clustertime

import (
	"testing"
	"testing/synctest"
	"time"
)

const outage = 3 * day

// powerOff stops the machines as if that had happened some time ago. They will boot with the time of their shutdown.
func powerOff(ago time.Duration, machines ...*machine) {
	for _, m := range machines {
		m.stop()
		m.saved.TrustedMS -= ago.Milliseconds()
		m.set(-ago)
	}
}

func TestStaleClocksFollowARunningPeer(t *testing.T) {
	for _, ago := range []time.Duration{time.Minute, outage, years} {
		for returning := 1; returning <= 2; returning++ {
			for _, reachable := range []bool{true, false} {
				synctest.Test(t, func(t *testing.T) {
					t.Logf("%d stale by %v, peer reachable at first: %v", returning, ago, reachable)
					all := startCluster(t, 3)
					powerOff(ago, all[1:]...)
					all[0].cut.Store(!reachable)
					running := all[:1+returning]
					for _, m := range running[1:] {
						m.start()
						m.clock.Load().Await()
					}
					all[0].cut.Store(false)
					if returning > 1 && !reachable { // they have confirmed each other, and notice the peer at the next comparison
						settle()
					}
					for _, wait := range []time.Duration{0, 2 * backwardWaitMax} {
						time.Sleep(wait)
						for _, m := range running {
							m.want(0, 0)
						}
					}
					all[1].set(0) // NTP
					settle()
					all[1].want(0, 0)
					all[1].wantStatus(Status{}, false)
				})
			}
		}
	}
}

// TestStaleClockAfterAnOutageOfAllNodes: the others have not trusted the end of the outage yet, so the stale clock matches their saved time.
func TestStaleClockAfterAnOutageOfAllNodes(t *testing.T) {
	for _, confirmed := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			all := startCluster(t, 3)
			powerOff(outage, all...)
			all[0].set(0)
			all[0].start()
			if confirmed {
				all[1].set(0)
				all[1].start()
				settle()
				all[1].stop()
			}
			all[2].start()
			for _, wait := range []time.Duration{0, time.Hour} {
				time.Sleep(wait)
				all[2].want(0, -outage)
				all[0].want(0, -outage)
			}
			if wait := all[0].clock.Load().Status().WaitMS; wait < (forwardWaitMax - time.Minute).Milliseconds() {
				t.Errorf("without a majority, the wait for deletions has shrunk to %d ms", wait)
			}
		})
	}
}

// TestSmallDisputeAfterARestartOfAllNodes uses a difference that is too small to count as a step.
func TestSmallDisputeAfterARestartOfAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 3)
		powerOff(0, all...)
		all[0].set(time.Minute)
		all[0].start()
		all[1].start()
		for _, wait := range []time.Duration{0, 2 * time.Minute} {
			time.Sleep(wait)
			all[0].want(time.Minute, 0)
			all[1].want(time.Minute, 0)
		}
		all[2].start()
		settle()
		for _, m := range all {
			m.want(0, 0)
		}
	})
}

func TestAllClocksStale(t *testing.T) {
	for _, size := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			all := startCluster(t, size)
			frontend := &machine{t: t, voters: all}
			frontend.start()
			settle()
			powerOff(outage, all...)
			for _, m := range all {
				m.start()
			}
			settle()
			frontend.want(0, map[int]time.Duration{1: 0, 3: -outage}[size]) // with one node, its own clock counts
			for _, m := range all {
				m.set(0)
			}
			settle()
			all[0].want(0, -outage) // what was written meanwhile does not expire at once
		})
	}
}

// TestPausedMachineFollowsOnePeer: a virtual machine that was paused or restored with its memory is behind on all of its clocks.
func TestPausedMachineFollowsOnePeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 3)
		all[2].stop()
		synctest.Wait()
		c, lost := all[1].clock.Load(), offset(outage.Milliseconds())
		s := *c.state.Load()
		s.system, s.agreed, s.trusted = s.system-lost, s.agreed-lost, s.trusted-lost
		all[1].set(-outage)
		c.state.Store(&s)
		settle()
		all[0].want(0, 0)
		all[1].want(0, -outage)
	})
}

func TestSilentPeersDelayOnlyTheFirstTimestamp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newCluster(t, 3)
		all[1].silent.Store(true)
		all[2].silent.Store(true)
		all[0].start()
		all[0].want(0, 0)
		before := time.Now()
		all[0].want(0, 0)
		if waited := time.Since(before); waited > 0 {
			t.Errorf("the second timestamp took %v", waited)
		}
	})
}
