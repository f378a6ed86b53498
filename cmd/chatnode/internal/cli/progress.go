package cli

import (
	"fmt"
	"sync"
	"time"

	"github.com/charmbracelet/x/ansi"
)

// Intervals of the progress display. On a terminal, one line is redrawn; otherwise each update is a new line.
const (
	progressTerminalEvery = 200 * time.Millisecond
	progressLogEvery      = 5 * time.Second
)

// ShowProgress periodically writes m to standard error, unless it is empty, until the returned function `stop` is called. m must escape
// any untrusted text.
func (a *App) ShowProgress(m fmt.Stringer) (stop func()) {
	stderr := Raw(a.Stderr)
	every, format := progressLogEvery, "chatnode: %s\n"
	terminal := IsTerminal(a.Stderr)
	if terminal {
		every, format = progressTerminalEvery, "%s"+ansi.EraseLineRight+"\r"
	}
	stopped := make(chan struct{})
	var showing sync.WaitGroup
	showing.Go(func() {
		tick := time.NewTicker(every)
		defer tick.Stop()
		for shown := false; ; {
			select {
			case <-tick.C:
				if line := m.String(); line != "" {
					fmt.Fprintf(stderr, format, line)
					shown = true
				}
			case <-stopped:
				if terminal && shown {
					fmt.Fprint(stderr, ansi.EraseLineRight)
				}
				return
			}
		}
	})
	return func() {
		close(stopped)
		showing.Wait()
	}
}
