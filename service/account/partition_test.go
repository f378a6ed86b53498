package account_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// cutOff is the store of a node that reaches a current replica, but whose own replica has lost the leader.
type cutOff struct {
	account.Store
	current account.Store
}

func (s cutOff) ReadReplicas(ctx context.Context, req []byte) [][]byte {
	return slices.Concat(s.Store.ReadReplicas(ctx, req), s.current.ReadReplicas(ctx, req))
}

func TestRevocationReachesNodeThatIsCutOffFromTheLeader(t *testing.T) {
	for _, external := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			own, current := open(t, account.Open), open(t, account.Open)
			bob := current.holds("bob", current.register("bob").Token, chat.OK) // the node's own replica lacks this sign-in
			ann := current.holds("ann", current.register("ann").Token, chat.OK)
			s := &sockets{live: map[user.SessionID]bool{}, out: make(chan user.SessionID, 9)}
			if external {
				ann, s.live[user.SessionID{User: "ann"}] = auth.Principal{User: "ann"}, true
			}
			store := cutOff{own.store, current.store}
			ctx, cancel := context.WithCancel(t.Context())
			var wg sync.WaitGroup
			wg.Go(func() { otherNode(store).Watch(ctx, s) })
			defer func() { cancel(); wg.Wait() }()
			time.Sleep(5 * time.Second) // the leader confirms the external token

			own.store.Fail(true)
			s.mu.Lock()
			for _, p := range []auth.Principal{ann, bob} {
				s.live[user.SessionID{User: p.User, Device: p.Device, Epoch: p.Epoch}] = true
			}
			s.mu.Unlock()
			current.propose(user.DeleteUser{User: "ann"})
			time.Sleep(5 * time.Second)
			if len(s.out) != 1 || (<-s.out).User != "ann" {
				t.Errorf("external %v: exactly the connection of ann must be closed", external)
			}
			for who, want := range map[auth.Principal]chat.Code{ann: chat.Unauthenticated, bob: chat.OK} {
				if err := otherNode(store).Live(who); chat.CodeOf(err) != want {
					t.Errorf("Live(%+v) = %v, want %q", who, err, want)
				}
			}
		})
	}
}

// inMinority is the store of a node that waits in vain for a majority of the replicas.
type inMinority struct{ account.Store }

func (s inMinority) ReadReplicas(ctx context.Context, req []byte) [][]byte {
	responses := s.Store.ReadReplicas(ctx, req)
	<-ctx.Done()
	return responses
}

func TestRevocationFromOneReplicaSuffices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, account.Open)
		ann := h.holds("ann", h.register("ann").Token, chat.OK)
		s := &sockets{live: map[user.SessionID]bool{{User: "ann", Device: ann.Device, Epoch: ann.Epoch}: true}, out: make(chan user.SessionID, 9)}
		h.propose(user.DeleteUser{User: "ann"})
		h.store.Fail(true)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		otherNode(inMinority{h.store}).Watch(ctx, s)
		if len(s.out) == 0 {
			t.Error("the connection stays open")
		}
	})
}
