package account_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/account"
)

// distantStore takes a round trip for each read, counts the reads, and can lose all replicas.
type distantStore struct {
	account.Store
	reads atomic.Int64
	lost  atomic.Bool
}

const roundTrip = 10 * time.Millisecond

func (s *distantStore) Read(ctx context.Context, req []byte) ([]byte, error) {
	s.reads.Add(1)
	time.Sleep(roundTrip)
	if s.lost.Load() {
		return nil, chat.E("read", chat.Unavailable, "no replica responds", nil)
	}
	return s.Store.Read(ctx, req)
}

func (s *distantStore) ReadReplicas(ctx context.Context, req []byte) [][]byte {
	if s.lost.Load() {
		return nil
	}
	return s.Store.ReadReplicas(ctx, req)
}

func openDistant(t *testing.T, ssoIssuers ...string) (*house, *distantStore) {
	t.Helper()
	store := new(distantStore)
	return open(t, account.Open, func(d *account.Deps) {
		store.Store = d.Store
		d.Store, d.Issuers, d.SSOIssuers = store, ssoIssuers, ssoIssuers
	}), store
}

func identities(n int) (all []chat.UserID) {
	for i := range n {
		all = append(all, chat.UserID(fmt.Sprint("staff:", i)))
	}
	return all
}

// Only the IDs of a provider with single sign-on are looked up, many at a time, and messages repeat a lookup only after a minute.
func TestCostOfResolvingIdentities(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		plain, store := openDistant(t)
		if _, err := plain.Resolve(ctx, "staff:1"); err != nil || plain.RejectIdentity(ctx, "staff:1") != nil || store.reads.Load() != 0 {
			t.Errorf("a cluster without issuers makes %d reads (%v)", store.reads.Load(), err)
		}
		h, store := openDistant(t, "staff:")
		if _, err := h.Resolve(ctx, "ann", "app:1", ""); err != nil || store.reads.Load() != 0 {
			t.Errorf("other IDs take %d reads (%v)", store.reads.Load(), err)
		}
		many, began := identities(2000), time.Now()
		if _, err := h.Resolve(ctx, many...); err != nil || time.Since(began) > 40*roundTrip {
			t.Errorf("%d IDs take %v (%v)", len(many), time.Since(began), err)
		}
		if h.NeedsLookup(many...) {
			t.Error("the results are not cached")
		}
		h.wait(time.Minute)
		if !h.NeedsLookup(many[0]) {
			t.Error("a result does not expire")
		}
	})
}

// While no replica responds, a change fails at once, and messages proceed without waiting again.
func TestResolvingIdentitiesDuringAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, many := t.Context(), identities(2000)
		h, store := openDistant(t, "staff:")
		store.lost.Store(true)
		h.expect(chat.Unavailable, h.RejectIdentity(ctx, many[0]))
		h.expect(chat.Unavailable, h.RejectIdentities(ctx, many...))
		if reads := store.reads.Load(); reads > 200 {
			t.Errorf("the lookups continue after a failure: %d reads", reads)
		}
		if accounts := h.ResolveCached(ctx, many[0]); len(accounts) > 0 || h.NeedsLookup(many[0]) {
			t.Errorf("got %v, or the next message would wait too", accounts)
		}
		h.expect(chat.Unavailable, h.RejectIdentity(ctx, many[0]))
	})
}
