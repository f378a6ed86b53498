package account_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

const watchRound = 2 * time.Second

// watch runs the periodic check of another process until the test ends.
func watch(t *testing.T, store account.Store) (*account.Service, *sockets) {
	t.Helper()
	process, s := otherNode(store), &sockets{live: map[user.SessionID]bool{}, out: make(chan user.SessionID, 1000)}
	var wg sync.WaitGroup
	wg.Go(func() { process.Watch(t.Context(), s) })
	t.Cleanup(wg.Wait)
	return process, s
}

func (s *sockets) connect(id user.SessionID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.live[id] = true
}

func (s *sockets) connected(id user.SessionID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.live[id]
}

func must(t *testing.T, store account.Store, cmds ...fsm.Command) {
	t.Helper()
	for _, c := range cmds {
		store.Propose("", fsm.Encode(nil, c), time.Time{}, func(_ fsm.Result, err error) {
			if err != nil {
				t.Fatalf("%+v: %v", c, err)
			}
		})
	}
}

func signUp(u chat.UserID) []fsm.Command {
	return []fsm.Command{user.Register{User: u, Password: "p"}, user.OpenSession{User: u, Device: "phone", Was: "p"}}
}

func firstSession(u chat.UserID) user.SessionID {
	return user.SessionID{User: u, Device: "phone", Epoch: 1}
}

// ending is a way to revoke a user's first session.
type ending struct {
	name    string
	account bool // external tokens are revoked too
	cmds    []fsm.Command
}

func endings(u chat.UserID) []ending {
	var crowd []fsm.Command
	for i := range user.SessionsMax {
		crowd = append(crowd, user.OpenSession{User: u, Device: chat.DeviceID(fmt.Sprint("tablet", i)), Was: "p"})
	}
	return []ending{
		{"sign-out", false, []fsm.Command{user.EndSession{User: u, Device: "phone"}}},
		{"sign-out everywhere", false, []fsm.Command{user.EndSession{User: u}}},
		{"password change", false, []fsm.Command{user.ChangeAccount{User: u, Password: "q"}}},
		{"demotion", false, []fsm.Command{user.ChangeAccount{User: u, Mask: user.Admin, Flags: user.Admin}, user.ChangeAccount{User: u, Mask: user.Admin}}},
		{"new sign-in on the device", false, []fsm.Command{user.OpenSession{User: u, Device: "phone", Was: "p"}}},
		{"session limit", false, crowd},
		{"copied refresh token", false, []fsm.Command{user.RenewSession{User: u, Device: "phone", Epoch: 1, Generation: 7}}},
		{"disabling", true, []fsm.Command{user.ChangeAccount{User: u, Mask: user.Disabled, Flags: user.Disabled}}},
		{"SCIM", true, []fsm.Command{user.SetActive{User: u, Stamp: 1}}},
		{"deletion", true, []fsm.Command{user.DeleteUser{User: u}}},
		{"erasure", true, []fsm.Command{user.EraseAccount{User: u}}},
	}
}

func TestConfirmedConnectionsAreClosed(t *testing.T) {
	for _, e := range endings("ann") {
		synctest.Test(t, func(t *testing.T) {
			store := accounttest.New(t)
			must(t, store, append(signUp("ann"), signUp("bob")...)...)
			_, s := watch(t, store)
			want := map[user.SessionID]bool{firstSession("ann"): false, {User: "ann"}: !e.account, firstSession("bob"): true}
			for id := range want {
				s.connect(id)
			}
			time.Sleep(9 * time.Second)
			must(t, store, e.cmds...)
			time.Sleep(watchRound)
			for id, open := range want {
				if s.connected(id) != open {
					t.Errorf("%s: the connection %v is open: %v, want %v", e.name, id, !open, open)
				}
			}
		})
	}
}

// credentialCounter counts the credentials that are read.
type credentialCounter struct{ countingStore }

func (s *credentialCounter) Read(ctx context.Context, req []byte) ([]byte, error) {
	s.reads.Add(int64(len(user.AskedAbout(req))))
	return s.Store.Read(ctx, req)
}

func TestRoundsReadOnlyWhatChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const sessions, external = 20, 3000
		store := accounttest.New(t)
		counter := &credentialCounter{countingStore{Store: store}}
		_, s := watch(t, counter)
		for i := range external {
			u := chat.UserID(fmt.Sprint("user", i))
			s.connect(user.SessionID{User: u})
			if i < sessions {
				must(t, store, signUp(u)...)
				s.connect(firstSession(u))
			}
		}
		want := func(what string, rounds int, want int64, cmds ...fsm.Command) {
			t.Helper()
			must(t, store, cmds...)
			time.Sleep(time.Duration(rounds) * watchRound)
			if got := counter.reads.Swap(0); got != want {
				t.Errorf("%s: %d credentials were read, want %d", what, got, want)
			}
		}
		time.Sleep(time.Second)
		want("the first rounds", 2, 2*(sessions+external)) // a check that ran alongside an incomplete report is repeated
		want("quiet rounds", 100, 0)
		want("a refresh and a sign-in", 3, 0,
			user.RenewSession{User: "user1", Device: "phone", Epoch: 1, Generation: 1}, user.OpenSession{User: "user1", Device: "other", Was: "p"})
		want("a sign-out", 3, 2, user.EndSession{User: "user1", Device: "other"})
		s.connect(user.SessionID{User: "newcomer"})
		want("a new connection", 3, 1)
	})
}

// slowReports is a store whose reports take a while.
type slowReports struct{ account.Store }

func (s slowReports) ReadEach(ctx context.Context, reads []router.GroupRead, wait time.Duration) error {
	time.Sleep(200 * time.Millisecond)
	return s.Store.ReadEach(ctx, reads, wait)
}

func TestRevocationBetweenFirstCheckAndReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := accounttest.New(t)
		must(t, store, signUp("ann")...)
		_, s := watch(t, slowReports{store})
		s.connect(user.SessionID{User: "bob"})
		time.Sleep(2*watchRound + 100*time.Millisecond)
		s.connect(firstSession("ann"))
		time.Sleep(watchRound)
		must(t, store, user.EndSession{User: "ann"})
		time.Sleep(watchRound)
		if s.connected(firstSession("ann")) {
			t.Error("the connection stays open")
		}
	})
}

// replica runs the state machine of two Raft groups that share one log, so that slots can move without copying rows.
type replica struct {
	user.RevocationRecord // nil: the state machine calls only Add and Forget
	c                     *cluster
	log                   fsmtest.Log
	rows                  *fsmtest.Store
	view                  viewAt // what reads can see
	revocations           account.Revocations
}

func (r *replica) Add(index, hash uint64) {
	r.revocations.Record(r.c.m.GroupOf(shard.Slot(hash>>52))).Add(index, hash)
}

func (r *replica) Forget(index uint64) {
	r.revocations.Record(1).Forget(index)
	r.revocations.Record(2).Forget(index)
}

func (r *replica) restart() { r.log.Machine = fsm.New(1, user.New().Track(r)) }

func (r *replica) apply(t *testing.T) {
	t.Helper()
	for _, cmd := range r.c.log[r.log.Index:] {
		if _, err := r.log.Apply(fsmtest.Epoch, cmd); err != nil {
			t.Fatal(err)
		}
	}
}

func (r *replica) show() { r.view = viewAt{r.rows.Clone(), r.log.Index} }

// cluster is an [account.Store] with a leader and a deposed leader that lags behind it.
type cluster struct {
	account.Store // nil: the periodic check proposes nothing

	mu              sync.Mutex // guards the following fields and the replicas
	rand            *rand.Rand
	m               *shard.Map
	log             []fsm.Command
	leader, deposed *replica
	down, confused  bool      // no leader responds; the deposed leader receives half of the requests
	misled          time.Time // when the deposed leader last gave an outdated response
	moved           time.Time // when slots last moved
}

func (c *cluster) Level() fsm.Level { return fsm.LevelMax }

func (c *cluster) Map() *shard.Map {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.m
}

func (c *cluster) answer(g shard.GroupID, req []byte) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.leader
	if c.down {
		return nil, chat.E("read", chat.Unavailable, "no leader", nil)
	} else if c.confused && c.rand.IntN(2) == 0 {
		r = c.deposed
	}
	b, err := user.Answer(nil, r.view, 1, req)
	if user.IsRevocationsRead(req) {
		b, err = r.revocations.Answer(nil, r.view, g, req)
	}
	if err == nil && r.view.index < c.leader.view.index {
		c.misled = time.Now()
	}
	return b, err
}

// Read retries as the router does.
func (c *cluster) Read(ctx context.Context, req []byte) ([]byte, error) {
	for {
		time.Sleep(10 * time.Millisecond)
		if b, err := c.answer(0, req); err == nil || ctx.Err() != nil {
			return b, err
		}
	}
}

func (c *cluster) ReadEach(ctx context.Context, reads []router.GroupRead, _ time.Duration) (err error) {
	time.Sleep(200 * time.Millisecond)
	for i := range reads {
		r := &reads[i]
		r.Answer, err = c.answer(r.Group, r.Request)
		r.Answered = err == nil
		if err != nil {
			<-ctx.Done()
		}
	}
	return nil
}

func (c *cluster) ReadReplicas(_ context.Context, req []byte) (responses [][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range []*replica{c.leader, c.deposed} {
		b, _ := user.Answer(nil, r.view, 1, req)
		responses = append(responses, b)
	}
	return responses
}

// settle lets both replicas apply the whole log.
func (c *cluster) settle(t *testing.T) {
	t.Helper()
	for _, r := range []*replica{c.leader, c.deposed} {
		r.apply(t)
		r.show()
	}
}

func (c *cluster) moveSlots(t *testing.T) {
	t.Helper()
	slots := shard.Spread(2)
	c.rand.Shuffle(len(slots), func(i, j int) { slots[i], slots[j] = slots[j], slots[i] })
	m := *accounttest.New(t).Map()
	m.Groups = append(m.Groups, shard.Group{ID: 2, Epoch: 1, Replicas: m.Groups[1].Replicas})
	var err error
	if c.m, err = shard.New(m, slots); err != nil {
		t.Fatal(err)
	}
	// The state machine starts a new record whenever a slot returns. Do so only if the process may have missed the previous map.
	if time.Since(c.moved) < 4*time.Second {
		c.leader.Forget(c.leader.log.Index)
		c.deposed.Forget(c.deposed.log.Index)
	}
	c.moved = time.Now()
}

// disturb causes one of the events after which a report may be incomplete or outdated.
func (c *cluster) disturb(t *testing.T) {
	t.Helper()
	switch c.rand.IntN(12) {
	case 0: // an election
		c.settle(t)
		c.leader, c.deposed = c.deposed, c.leader
	case 1:
		c.leader.restart()
	case 2: // the deposed leader installs a snapshot and is elected again
		c.leader.apply(t)
		c.deposed.rows = c.leader.rows.Clone()
		c.deposed.log.Store, c.deposed.log.Index = c.deposed.rows, c.leader.log.Index
		c.deposed.log.Machine.Reset()
		c.settle(t)
		c.leader, c.deposed = c.deposed, c.leader
	case 3:
		c.moveSlots(t)
	case 4: // the record overflows
		for range user.RevokedMax {
			c.log = append(c.log, user.SetActive{User: "filler", Stamp: 1})
		}
		c.leader.apply(t)
		c.leader.show()
	default:
		c.down, c.confused = c.rand.IntN(5) == 0, c.rand.IntN(3) == 0
	}
}

// A connection must be closed within five seconds after reads can see its revocation. As with any read from a leader, an outdated response
// from a deposed leader restarts that time, but must not hide the revocation for good.
func TestRevocationBoundUnderFaults(t *testing.T) {
	require.Long(t)
	for seed := range uint64(20) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { revokeUnderFaults(t, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

func revokeUnderFaults(t *testing.T, r *rand.Rand) {
	t.Helper()
	c := &cluster{rand: rand.New(rand.NewPCG(r.Uint64(), 0)), log: []fsm.Command{fsm.RaiseLevel{To: fsm.LevelMax}}}
	c.leader, c.deposed = &replica{c: c}, &replica{c: c}
	for _, one := range []*replica{c.leader, c.deposed} {
		one.rows = fsmtest.NewStore()
		one.log.Store = one.rows
		one.restart()
	}
	const users = 40
	name := func(i int) chat.UserID { return chat.UserID(fmt.Sprint("user", i)) }
	for i := range users {
		c.log = append(c.log, signUp(name(i))...)
	}
	c.moveSlots(t)
	c.settle(t)
	process, s := watch(t, c)
	admit := func(id user.SessionID) bool {
		return process.Live(auth.Principal{User: id.User, Device: id.Device, Epoch: id.Epoch}) == nil
	}
	opened, revoked := map[user.SessionID]bool{}, map[user.SessionID]time.Time{}
	locked := func(change func()) {
		c.mu.Lock()
		defer c.mu.Unlock()
		change()
	}
	verify := func() {
		for id := range opened {
			switch at, gone := revoked[id]; {
			case !gone && !s.connected(id):
				t.Fatalf("the valid connection %v was closed", id)
			case gone && s.connected(id) && min(time.Since(at), time.Since(c.misled)) > 5*time.Second:
				t.Fatalf("the connection %v is open %v after its revocation", id, time.Since(at))
			}
		}
	}
	pass := func(most time.Duration) {
		for left := time.Duration(r.Int64N(int64(most))); left > 0; left -= 100 * time.Millisecond {
			time.Sleep(min(left, 100*time.Millisecond))
			locked(verify)
		}
	}
	for i := range users {
		e := endings(name(i))[r.IntN(len(endings("")))]
		id := firstSession(name(i))
		if r.IntN(3) == 0 {
			id = user.SessionID{User: id.User}
		}
		admit(id) // caches a verdict
		connect := func() {
			if admit(id) {
				s.connect(id)
				opened[id] = true
			}
		}
		early := r.IntN(3) > 0
		if early {
			connect()
			pass(7 * time.Second)
		}
		locked(func() {
			c.log = append(c.log, e.cmds...)
			c.leader.apply(t)
		})
		pass(time.Second) // the revocation is recorded, but not visible
		locked(func() {
			c.leader.show()
			if id.Epoch != 0 || e.account {
				revoked[id] = time.Now()
			}
			c.disturb(t)
		})
		if !early {
			pass(2500 * time.Millisecond)
			connect()
		}
	}
	locked(func() { c.confused = false })
	time.Sleep(5*time.Second + time.Millisecond)
	locked(verify)
}
