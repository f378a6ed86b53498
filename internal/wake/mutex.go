package wake

import (
	"sync"
	"sync/atomic"
)

// Mutex is a lock that may be held while waiting for the network, the Raft log or a timer. A goroutine that waits for a [sync.Mutex]
// stops the virtual time of testing/synctest, so such a wait would never finish there. The zero value is unlocked.
type Mutex struct {
	users atomic.Int32 // the holder and the waiters

	mu     sync.Mutex // guards the fields below
	passed sync.Cond
	queued uint64 // waiters that have arrived
	served uint64 // waiters to which the lock has been passed
}

// Lock acquires the lock. Waiters get it in the order of their arrival.
func (m *Mutex) Lock() {
	if m.users.Add(1) == 1 {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.passed.L == nil {
		m.passed.L = &m.mu
	}
	m.queued++
	for turn := m.queued; m.served < turn; {
		m.passed.Wait()
	}
}

// TryLock acquires the lock if it is free.
func (m *Mutex) TryLock() bool { return m.users.CompareAndSwap(0, 1) }

// Unlock releases the lock.
func (m *Mutex) Unlock() {
	if m.users.Add(-1) == 0 {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.served++
	m.passed.Broadcast()
}
