package raftgroup

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard/store"
)

// beat answers a heartbeat beside Raft's main loop, where that follows in the heartbeat's
// term. It may cease to meanwhile: then Raft v1.7.3 lets the answer write the heartbeat's
// term behind the main loop's new one, and the replica would follow in a term after it has
// voted in a later one. So no term is written until the heartbeat is answered, and none is
// answered here while one is written: it waits in the line of requests.
func (g *group) beat(term uint64, answer func()) bool {
	if !g.logs.raising.TryRLock() {
		return false
	}
	defer g.logs.raising.RUnlock()
	r := g.raft.Load()
	if r == nil || r.State() != raft.Follower || r.CurrentTerm() != term {
		return false
	}
	answer()
	return true
}

// readTerm takes Raft's term from the log, of which nothing is being written.
func (s *logStore) readTerm() error {
	term, err := stableNumber(s.log, termKey)
	s.term.Store(term)
	return err
}

// setTerm writes Raft's term. The one that is durable needs no write; Raft asks for that
// when a candidate hears of the leader of its term, on a heartbeat's goroutine, too. A
// lower one is never right. It stops the node, because [raftStable] then blocks Raft forever.
func (s *logStore) setTerm(val []byte) error {
	term, now := binary.BigEndian.Uint64(val), s.term.Load()
	switch {
	case term == now:
		return nil
	case term < now:
		err := fmt.Errorf("the Raft term %d is older than the current term %d: %w", term, now, store.ErrOrder)
		s.fatal(err)
		return err
	}
	s.raising.Lock()
	defer s.raising.Unlock()
	if err := s.set(termKey, val); err != nil {
		return err
	}
	s.term.Store(term)
	return nil
}

// set writes a stable value and takes the time.
func (s *logStore) set(key, val []byte) error {
	start := time.Now()
	s.setting.Store(mono.Of(start))
	defer func() {
		s.setting.Store(0)
		s.setTook.Store((3*s.setTook.Load() + int64(time.Since(start))) / 4)
	}()
	err := s.log.Set(key, val)
	if err != nil {
		s.fatal(err)
	}
	return err
}
