package user

import (
	"fmt"
	"sync"

	"github.com/charmbracelet/x/ansi"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// meterNameCells is the maximum width of a file name, so that the line does not wrap.
const meterNameCells = 32

// meter tracks the progress of the current file transfer.
type meter struct {
	mu          sync.Mutex // guards the fields below
	what        string     // "" if no transfer is active
	done, total int64
}

// of returns the progress callback for one transfer.
func (m *meter) of(verb, name string, total int64) func(done int64) {
	what := verb + " " + ansi.Truncate(cli.OneLine(name), meterNameCells, "…")
	return func(done int64) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.what, m.done, m.total = what, done, total
	}
}

func (m *meter) clear() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.what = ""
}

// String returns a one-line progress report, or "" if no transfer is active.
func (m *meter) String() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.what == "" {
		return ""
	}
	return fmt.Sprintf("%s: %d%%, %s of %s", m.what, 100*m.done/max(m.total, 1), humanize.Bytes(m.done), humanize.Bytes(m.total))
}
