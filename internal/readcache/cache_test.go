package readcache

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const (
	life      = time.Minute
	roundTrip = time.Second
	valueSize = 1000
	cost      = entryBytes + valueSize
	badKey    = -1
)

var errBadKey = errors.New("bad key")

// fixture is a cache with room for three values. Each value is the number of the fetch that returned it.
type fixture struct {
	*Cache[int, int]
	*testing.T
	fetches atomic.Int32
	callers sync.WaitGroup
}

func run(t *testing.T, renew bool, test func(f *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{T: t, Cache: New(Config[int, int]{
			BytesMax: 3*cost + 30, Life: life, Renew: renew, Reserve: func(int) int { return valueSize + 10 }, Size: func(int) int { return valueSize },
		})}
		test(f)
		f.callers.Wait()
		f.Close()
		f.wantBytes(0)
	})
}

func (f *fixture) fetch(ctx context.Context, keys []int) ([]int, error) {
	n := int(f.fetches.Add(1))
	select {
	case <-time.After(roundTrip):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if slices.Contains(keys, badKey) {
		return nil, errBadKey
	}
	return slices.Repeat([]int{n}, len(keys)), nil
}

func (f *fixture) get(ctx context.Context, keys ...int) ([]int, error) {
	values, release, err := f.Get(ctx, keys, time.Now(), f.fetch)
	if err == nil {
		release()
	}
	return values, err
}

func (f *fixture) want(key, fetch int) {
	f.Helper()
	if got, err := f.get(f.Context(), key); err != nil || got[0] != fetch {
		f.Errorf("key %d came from fetch %v (%v), want %d", key, got, err, fetch)
	}
}

func (f *fixture) wantError(ctx context.Context, want error, keys ...int) {
	f.Helper()
	if _, err := f.get(ctx, keys...); !errors.Is(err, want) {
		f.Errorf("keys %v: got %v, want %v", keys, err, want)
	}
}

func (f *fixture) wantBytes(want int) {
	f.Helper()
	synctest.Wait()
	if got := f.Stats().Bytes; got != want {
		f.Errorf("the cache has %d bytes, want %d", got, want)
	}
}

// start runs a caller until it blocks.
func (f *fixture) start(caller func()) {
	f.callers.Go(caller)
	synctest.Wait()
}

func TestSharedFetchOutlivesItsFirstCaller(t *testing.T) {
	run(t, false, func(f *fixture) {
		ctx, cancel := context.WithCancel(f.Context())
		f.start(func() { f.wantError(ctx, context.Canceled, 7) })
		for range 20 {
			f.start(func() { f.want(7, 1) })
		}
		cancel()
		f.callers.Wait()
		if got := f.Stats(); got != (Stats{Hits: 20, Misses: 1, Bytes: cost}) {
			f.Errorf("got %+v", got)
		}
	})
}

func TestFailureStaysWithItsKey(t *testing.T) {
	run(t, false, func(f *fixture) {
		f.start(func() { f.wantError(f.Context(), errBadKey, 7, badKey) })
		f.want(7, 2)
		f.wantBytes(cost)
		if got, err := f.get(f.Context(), 8, 7, 9); !slices.Equal(got, []int{3, 2, 3}) {
			f.Errorf("a partly cached batch came from fetches %v: %v", got, err)
		}
	})
}

func TestForgetDuringFetch(t *testing.T) {
	run(t, false, func(f *fixture) {
		f.start(func() { f.want(7, 1) })
		f.start(func() { f.want(8, 2) })
		f.Forget(7)
		f.Forget(8)
		f.want(7, 3) // does not join the earlier fetch
		f.callers.Wait()
		f.want(8, 4) // does not find its result
	})
}

func TestExpiryNeedsNoRequest(t *testing.T) {
	for renew, left := range map[bool]time.Duration{false: life/2 - roundTrip, true: life} {
		run(t, renew, func(f *fixture) {
			f.want(7, 1)
			time.Sleep(life / 2)
			f.want(7, 1)
			time.Sleep(left - 1)
			f.wantBytes(cost)
			time.Sleep(time.Nanosecond)
			f.wantBytes(0)
		})
	}
}

func TestLimitLife(t *testing.T) {
	run(t, false, func(f *fixture) {
		f.want(7, 1)
		f.LimitLife(2 * life)
		f.want(7, 1)
		f.LimitLife(roundTrip / 2)
		f.want(7, 2) // expires during its fetch
		f.wantBytes(0)
	})
}

func TestEvictsLeastRecentlyUsed(t *testing.T) {
	run(t, false, func(f *fixture) {
		for _, key := range []int{1, 2, 3, 1, 4, 1, 3} {
			f.want(key, key)
		}
		f.want(2, 5)
	})
}

func TestFetchesAndHeldValuesCount(t *testing.T) {
	run(t, false, func(f *fixture) {
		_, release, _ := f.Get(f.Context(), []int{1}, time.Now(), f.fetch)
		f.Forget(1)
		f.start(func() { f.want(2, 2) })
		f.start(func() { f.want(3, 3) })
		f.wantError(f.Context(), ErrNoRoom, 3, 4)
		release()
		f.want(4, 4)
	})
}

func TestCloseCancelsFetches(t *testing.T) {
	run(t, false, func(f *fixture) {
		f.start(func() { f.wantError(f.Context(), context.Canceled, 1) })
		f.Close()
		f.wantError(f.Context(), ErrNoRoom, 1)
	})
}

func TestRandomUseStaysWithinTheLimit(t *testing.T) {
	run(t, true, func(f *fixture) {
		for seed := range uint64(4) {
			f.callers.Go(func() {
				rnd := rand.New(rand.NewPCG(seed, 0))
				for range 1000 {
					ctx, cancel := context.WithTimeout(f.Context(), time.Duration(rnd.IntN(3))*roundTrip)
					f.get(ctx, []int{rnd.IntN(4) + badKey, 3 + rnd.IntN(2)}[rnd.IntN(2):]...)
					cancel()
					f.Forget(rnd.IntN(10))
					if got := f.Stats().Bytes; got < 0 || got > f.cfg.BytesMax {
						f.Errorf("the cache has %d bytes", got)
					}
					time.Sleep(time.Duration(rnd.IntN(3)) * roundTrip)
				}
			})
		}
	})
}
