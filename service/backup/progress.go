package backup

import (
	"fmt"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/shard"
)

// speedWindow is the least time over which a [meter] averages the speed. A resumed backup passes its first tables much faster than the rest.
const speedWindow = time.Minute

// meter tracks the progress of a full backup. It is safe for concurrent use, and a nil meter ignores all updates.
type meter struct {
	mu           sync.Mutex // guards the fields below
	groups       int
	begun        map[shard.GroupID]work
	files        work
	older, newer sample
}

type work struct{ done, total uint64 }

type sample struct {
	at   time.Time
	done uint64
}

func newMeter(groups int) *meter {
	start := sample{at: time.Now()}
	return &meter{groups: groups, begun: map[shard.GroupID]work{}, older: start, newer: start}
}

func (m *meter) update(change func()) {
	if m != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		change()
	}
}

// restart forgets the progress of a Raft group's previous attempt.
func (m *meter) restart(g shard.GroupID) { m.update(func() { delete(m.begun, g) }) }

func (m *meter) expect(g shard.GroupID, total uint64) {
	m.update(func() { m.begun[g] = work{m.begun[g].done, total} })
}

func (m *meter) advance(g shard.GroupID, n uint64) {
	m.update(func() { m.begun[g] = work{m.begun[g].done + n, m.begun[g].total} })
}

func (m *meter) addFiles(more work) {
	m.update(func() { m.files = work{m.files.done + more.done, m.files.total + more.total} })
}

// String returns one line with the progress and the remaining time. It assumes that the Raft groups still to come are of average size.
func (m *meter) String() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := work{min(m.files.done, m.files.total), m.files.total}
	for _, w := range m.begun {
		all = work{all.done + min(w.done, w.total), all.total + w.total}
	}
	if all.total == 0 || len(m.begun) == 0 {
		return "full backup: waiting for the first snapshot"
	}
	total := float64(all.total) * float64(max(m.groups, len(m.begun))) / float64(len(m.begun))
	if time.Since(m.newer.at) >= speedWindow {
		m.older, m.newer = m.newer, sample{time.Now(), all.done}
	}
	line := fmt.Sprintf("full backup: %d%% of about %s", int(100*float64(all.done)/total), humanize.Bytes(int64(total)))
	if all.done <= m.older.done {
		return line
	}
	left := time.Duration(float64(time.Since(m.older.at)) * (total - float64(all.done)) / float64(all.done-m.older.done))
	return fmt.Sprintf("%s, %s remaining", line, left.Round(time.Second))
}
