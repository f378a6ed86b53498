package chaos

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
)

// Nodes purge deleted text from their files within eraseWithin, which is a day in production. In a chaos run, purging overlaps
// with node failures.
const eraseWithin = 6 * time.Second

// awaitErased waits until no node has deleted text in any file.
func (l *load) awaitErased(ctx context.Context) error {
	end := time.Now().Add(eraseWithin + l.cfg.Liveness) // for a busy machine, and for tables that a reader holds
	for _, n := range l.c.nodes {
		for {
			files, err := filescan.Find(n.data(), l.hasErased)
			if err != nil {
				return err
			}
			if len(files) == 0 {
				break
			}
			if time.Now().After(end) || ctx.Err() != nil {
				return fmt.Errorf("an erased text is in %q", files)
			}
			mono.Sleep(ctx, time.Second)
		}
	}
	return nil
}

// hasErased reports whether the data contains the marker of a deleted message.
func (l *load) hasErased(b []byte) bool {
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
