package workload

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/filescan"
)

// awaitErased waits until no node has deleted text in any file.
func (l *Workload) awaitErased(ctx context.Context) error {
	end := time.Now().Add(l.cfg.EraseWithin + l.cfg.Liveness) // for a busy machine, and for tables that a reader holds
	for _, n := range l.c.Nodes() {
		for {
			files, err := filescan.FindFS(n.Data, l.hasErased)
			if err != nil {
				return err
			}
			if len(files) == 0 {
				break
			}
			if time.Now().After(end) || ctx.Err() != nil {
				return fmt.Errorf("an erased text is in %q of %s", files, n.Node)
			}
			l.backOff(ctx, time.Second)
		}
	}
	return nil
}

// hasErased reports whether the data contains the marker of a deleted message.
func (l *Workload) hasErased(b []byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	const length = len(markPrefix) + markDigits
	for {
		i := bytes.Index(b, []byte(markPrefix))
		if i < 0 || len(b) < i+length {
			return false
		}
		if l.gone[string(b[i:i+length])] {
			return true
		}
		b = b[i+len(markPrefix):]
	}
}
