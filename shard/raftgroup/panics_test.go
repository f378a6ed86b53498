package raftgroup

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard/store"
)

func TestCorruptConfigurationIsAnError(t *testing.T) {
	t.Parallel()
	data := raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: "n1"}}})
	if _, err := decodeConfiguration(data[:len(data)/2]); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("half a configuration: %v, want %v", err, store.ErrCorrupt)
	}
	m := newCluster(t, 1, testConfig()).nodes[0]
	m.start()
	log, err := m.logs.Group(1)
	if err == nil {
		err = log.Append([]store.LogEntry{{Index: 1, Term: 1, Type: uint8(raft.LogConfiguration), Data: data[:len(data)/2]}})
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := m.host.Start(1); err == nil || !strings.Contains(err.Error(), "start raft") {
		t.Errorf("start with half a configuration in the log: %v, want the library's panic as an error", err)
	}
}

// brokenLog fails to store any term or vote, and to read any entry.
type brokenLog struct{ store.GroupLog }

var errBrokenLog = errors.New("the disk is broken")

func (brokenLog) Set(_, _ []byte) error { return errBrokenLog }

func (brokenLog) Entry(uint64, *store.LogEntry) error { return errBrokenLog }

func TestLowerTermStopsTheNode(t *testing.T) {
	t.Parallel()
	var fatal error
	s := newLogStore(brokenLog{}, "n1", func(err error) { fatal = err })
	s.term.Store(3)
	if err := s.SetUint64(termKey, 2); !errors.Is(err, store.ErrOrder) || !errors.Is(fatal, store.ErrOrder) {
		t.Errorf("the write returned %v and the node was told %v, want %v for both", err, fatal, store.ErrOrder)
	}
}

func TestFailedTermWriteNeverReturns(t *testing.T) {
	neverReturns(t, func(s *logStore) error { return raftStable{s}.SetUint64(termKey, 2) })
}

func TestFailedEntryReadNeverReturns(t *testing.T) {
	neverReturns(t, func(s *logStore) error {
		entries := &raftEntries{logStore: s}
		entries.started.Store(true)
		return entries.GetLog(1, new(raft.Log))
	})
}

// The goroutine of the call never ends, so the test runs in a process of its own.
func neverReturns(t *testing.T, call func(*logStore) error) {
	t.Helper()
	const child, passed = "CHATNODE_TEST_TERM_WRITE", "the goroutine is blocked"
	if os.Getenv(child) == "" {
		t.Parallel()
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), child+"=1")
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), passed) {
			t.Errorf("%v: %s", err, out)
		}
		return
	}
	synctest.Test(t, func(t *testing.T) {
		var fatal error
		s := newLogStore(brokenLog{}, "n1", func(err error) { fatal = err })
		go func() { t.Errorf("the call returned %v", call(s)) }()
		<-s.left
		synctest.Wait()
		if !errors.Is(fatal, errBrokenLog) {
			t.Errorf("the node was told %v, want %v", fatal, errBrokenLog)
		}
		if !t.Failed() {
			os.Stdout.WriteString(passed)
			os.Exit(0)
		}
	})
}
