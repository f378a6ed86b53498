package chaos

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
)

// Erased texts leave the files of a node within eraseWithin, a day in production. In this run that
// happens while nodes fail, too.
const eraseWithin = 6 * time.Second

// awaitErased waits until no file of any node has a text that was erased.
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

// hasErased reports whether there is the mark of an erased text.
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
