package clustertime

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

const (
	day   = 24 * time.Hour
	years = 730 * day
)

// machine runs a Clock in virtual time, which is the true time.
type machine struct {
	t      *testing.T
	voters []*machine
	silent atomic.Bool // requests to it time out
	wrong  atomic.Int64
	cut    atomic.Bool           // no other machine can reach it
	clock  atomic.Pointer[Clock] // nil while it is stopped
	saved  *Saved
	stop   func()
}

func newCluster(t *testing.T, size int) []*machine {
	t.Helper()
	all := make([]*machine, size)
	for i := range all {
		all[i] = &machine{t: t, voters: all}
	}
	return all
}

func startCluster(t *testing.T, size int) []*machine {
	t.Helper()
	all := newCluster(t, size)
	for _, m := range all {
		m.start()
	}
	settle()
	return all
}

func settle() { synctest.Wait(); time.Sleep(2 * compareInterval) }

func (m *machine) set(wrong time.Duration) { m.wrong.Store(wrong.Milliseconds()) }

func (m *machine) respond(ctx context.Context) (Reading, error) {
	if m.silent.Load() {
		<-ctx.Done()
		return Reading{}, ctx.Err()
	}
	if c := m.clock.Load(); c != nil && !m.cut.Load() {
		return c.Reading(), nil
	}
	return Reading{}, errors.New("stopped")
}

func (m *machine) start() {
	c := New(func(t time.Time) time.Time { return t.Add(time.Duration(m.wrong.Load()) * time.Millisecond) })
	if m.saved != nil {
		c.Restore(*m.saved)
	}
	m.clock.Store(c)
	deps := Deps{
		Save: func(s Saved) error { m.saved = &s; return nil }, Changed: func() {}, Logger: slog.New(slog.DiscardHandler),
		Voters: func() (others []Peer, self bool) {
			for _, v := range m.voters {
				if v != m {
					others = append(others, v.respond)
				}
			}
			return others, len(others) < len(m.voters)
		},
	}
	ctx, cancel := context.WithCancel(m.t.Context())
	var running sync.WaitGroup
	running.Go(func() { c.Run(ctx, deps) })
	m.stop = func() { cancel(); running.Wait(); m.clock.Store(nil) }
}

// want checks how far the times for timestamps and for deletions are ahead of the true time.
func (m *machine) want(now, expiry time.Duration) {
	m.t.Helper()
	c := m.clock.Load()
	c.Await()
	gotNow, gotExpiry := time.Until(c.read(time.Now(), (*state).now)), time.Until(c.read(time.Now(), (*state).expiry))
	if (gotNow-now).Abs() > time.Second || gotExpiry > expiry+time.Second || gotExpiry < expiry-2*saveInterval {
		m.t.Fatalf("now is off by %v and expiry by %v, want %v and %v", gotNow, gotExpiry, now, expiry)
	}
}

func (m *machine) wantStatus(want Status, inDoubt bool) {
	m.t.Helper()
	if c := m.clock.Load(); c.Status() != want || c.InDoubt() != inDoubt {
		m.t.Fatalf("the status is %+v, in doubt: %v; want %+v, %v", c.Status(), c.InDoubt(), want, inDoubt)
	}
}

func TestOneWrongClockIsOutvoted(t *testing.T) {
	for _, wrong := range []time.Duration{years, -years, time.Minute, -time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			all := startCluster(t, 3)
			frontend := &machine{t: t, voters: all}
			frontend.start()
			settle()
			for _, m := range []*machine{all[0], frontend} {
				m.set(wrong)
				m.want(0, 0) // before any comparison
				settle()
				m.want(0, 0)
				m.wantStatus(Status{OffsetMS: wrong.Milliseconds(), Outvoted: wrong.Abs() > LargeStep}, false)
				all[1].wantStatus(Status{}, false)
				m.set(0)
				settle()
				m.wantStatus(Status{}, false)
			}
		})
	}
}

// TestMinorityNeverChangesTheTime steps the clocks of a minority while any nodes stop and start.
func TestMinorityNeverChangesTheTime(t *testing.T) {
	for seed := range uint64(60) {
		synctest.Test(t, func(t *testing.T) {
			t.Log("seed", seed)
			r := rand.New(rand.NewPCG(seed, 0))
			all := startCluster(t, 3+2*r.IntN(2))
			minority, stopped := len(all)/2, 0
			for range 60 {
				switch m := all[r.IntN(len(all))]; {
				case r.IntN(2) == 0:
					all[r.IntN(minority)].set([]time.Duration{0, time.Hour, -time.Hour, years, -years}[r.IntN(5)])
				case m.clock.Load() == nil:
					m.start()
					stopped--
				case stopped < minority:
					m.stop()
					stopped++
				}
				for _, m := range all {
					if m.clock.Load() != nil {
						m.want(0, 0)
					}
				}
				time.Sleep(time.Duration(r.IntN(20_000)) * time.Millisecond)
			}
		})
	}
}

func TestTwoClocksKeepTheEarlierAgreement(t *testing.T) {
	require.Long(t)
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 2)
		all[0].set(years)
		time.Sleep(forwardWaitMax + time.Hour)
		all[0].want(0, 0)
		all[0].wantStatus(Status{OffsetMS: years.Milliseconds(), Disputed: true}, true)
		all[1].wantStatus(Status{Disputed: true}, false)
	})
}

func TestDriftingClocksUseTheMedian(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 3)
		all[1].set(20 * time.Second)
		all[2].set(time.Minute)
		settle()
		for _, m := range all {
			m.want(20*time.Second, 20*time.Second)
		}
	})
}

func TestStepOfAllClocks(t *testing.T) {
	for _, size := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			all := startCluster(t, size)
			set := func(wrong time.Duration) {
				for _, m := range all {
					m.set(wrong)
				}
				settle()
			}
			m := all[0]
			set(-years)
			m.want(0, -years)
			set(0)
			m.wantStatus(Status{}, false)

			set(years)
			time.Sleep(forwardWaitMax - time.Hour)
			m.want(years, 0)
			time.Sleep(time.Hour)
			m.want(years, years)
			m.wantStatus(Status{}, false)

			set(0)
			time.Sleep(backwardWaitMax)
			m.want(0, 0)
		})
	}
}

func TestSingleNodeRemembersAStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := startCluster(t, 1)[0]
		m.stop()
		m.set(years)
		m.start()
		m.want(years, 0)
		time.Sleep(forwardWaitMax / 2)
		m.stop()
		m.start()
		m.want(years, 0)
		time.Sleep(forwardWaitMax/2 + 2*saveInterval) // the restart did not prolong the wait
		m.want(years, years)
	})
}

func TestLaptopKeepsWorkingAndDeleting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := startCluster(t, 1)[0]
		m.set(time.Hour)
		m.want(time.Hour, 0) // immediately
		if m.clock.Load().InDoubt() {
			t.Error("clients are not told that their tokens have expired")
		}
		time.Sleep(59 * time.Minute)
		m.set(years)
		time.Sleep(2 * time.Minute)
		m.want(years, time.Hour)
	})
}

func TestReturnAfterALongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 3)
		all[0].stop()
		time.Sleep(time.Hour)
		all[0].start()
		all[0].want(0, 0) // its peers vouch for the time

		for _, m := range all {
			m.stop()
		}
		time.Sleep(day)
		all[0].set(years)
		all[0].start()
		settle()
		all[0].wantStatus(Status{}, true)
		all[0].want(years, -day) // no other node responds
		all[1].start()
		settle()
		all[0].want(0, -day)
		all[1].want(0, -day)

		all[1].stop()
		all[1].saved = nil // the operator confirms the time
		all[1].start()
		all[1].want(0, 0)
		all[2].start()
		settle()
		for _, m := range all {
			m.want(0, 0)
		}
	})
}

// TestPausedMachineCatchesUp: to a machine whose clocks were all paused, the other clocks seem to have stepped.
func TestPausedMachineCatchesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 3)
		c := all[0].clock.Load()
		if c.WasBehind() {
			t.Error("a right clock was behind")
		}
		all[1].set(time.Minute)
		all[2].set(time.Minute)
		if !c.WasBehind() {
			t.Error("the pause was not noticed")
		}
		all[0].want(time.Minute, time.Minute)
	})
}

func TestSmallStepsAddUp(t *testing.T) {
	for _, size := range []int{1, 3} {
		for _, step := range []time.Duration{4 * time.Second, 4 * time.Minute, -4 * time.Minute} {
			synctest.Test(t, func(t *testing.T) {
				all := startCluster(t, size)
				var wrong time.Duration
				advance := func() {
					wrong += step
					for _, m := range all {
						m.set(wrong)
					}
					time.Sleep(compareInterval + time.Second)
				}
				for range 3 { // occasional corrections
					advance()
					all[0].want(wrong, wrong)
					all[0].wantStatus(Status{}, false)
					time.Sleep(slewRatio * step.Abs())
				}
				for before := wrong; (wrong - before).Abs() < LargeStep*3/2; {
					advance()
				}
				c := all[0].clock.Load()
				gap := c.read(time.Now(), (*state).now).Sub(c.read(time.Now(), (*state).expiry))
				if c.Status().StepMS == 0 || gap < LargeStep {
					t.Errorf("%d nodes, steps of %v: the status is %+v, and deletions are postponed by %v", size, step, c.Status(), gap)
				}
			})
		}
	}
}

func TestOutvotedClockDoesNotWinALaterTie(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 3)
		for _, m := range all {
			m.stop()
		}
		all[0].set(time.Minute)
		for _, m := range all {
			m.start()
		}
		settle()
		all[1].stop()
		settle()
		all[0].want(0, 0)
		all[2].want(0, 0)
		all[2].stop()
		all[2].start()
		all[2].want(0, 0)
	})
}

func TestJumpWithoutWitnessesIsInDoubt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 3)
		all[0].stop()
		all[0].set(years)
		all[1].silent.Store(true)
		all[2].silent.Store(true)
		all[0].start()
		all[0].clock.Load().Await()
		if !all[0].clock.Load().InDoubt() {
			t.Error("the node would reject valid tokens as expired")
		}
		all[0].stop()
		all[0].start()
		all[0].clock.Load().Await()
		synctest.Wait()
		all[1].silent.Store(false)
		all[2].silent.Store(false)
		all[0].want(0, 0) // without waiting for the next periodic comparison
	})
}

func TestNewLeaderComparesAClockThatDecidedAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startCluster(t, 3)
		all[0].stop()
		all[0].set(-time.Minute)
		all[1].silent.Store(true)
		all[2].silent.Store(true)
		all[0].start()
		all[0].want(-time.Minute, -time.Minute)
		time.AfterFunc(majorityWait-askTimeout-comparePause, func() { all[1].silent.Store(false) }) // later than Raft has reconnected
		all[0].clock.Load().Recheck()
		all[0].want(0, 0)
	})
}

// A front-end has no saved time, so nothing tells it that its clock is wrong until the nodes respond.
func TestStartWithoutWitnessesIsInDoubt(t *testing.T) {
	for _, wrong := range []time.Duration{years, -years} {
		synctest.Test(t, func(t *testing.T) {
			all := newCluster(t, 3)
			frontend := &machine{t: t, voters: all}
			frontend.set(wrong)
			frontend.start()
			frontend.want(wrong, wrong)
			frontend.wantStatus(Status{}, true)
			all[0].start()
			settle()
			frontend.wantStatus(Status{}, true)
			all[1].start()
			all[2].start()
			settle()
			frontend.want(0, 0)
			frontend.wantStatus(Status{OffsetMS: wrong.Milliseconds(), Outvoted: true}, false)
		})
	}
}
