package workload

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// place is where a message stands.
type place struct {
	conv string
	seq  uint64
}

// mentions returns the positions of the messages that mention the auditor.
func mentions(log []chat.Entry) (at []place) {
	for i := range log {
		if e := &log[i]; e.Type == chat.Message && slices.Contains(e.Structure().Mentions, auditor) {
			at = append(at, place{string(e.Conv), uint64(e.Seq)})
		}
	}
	return at
}

// finalSearches searches every node for mentions of the auditor, and for messages by their unique word. Existing messages must
// be found, and deleted messages must not.
func (l *Workload) finalSearches(ctx context.Context, mentioned []place) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	l.mu.Lock()
	words := map[string][]place{}
	for conv, all := range l.written {
		for _, m := range all[max(0, len(all)-searched):] {
			if !m.touched {
				words[m.marks[0]] = []place{{conv, m.seq}}
			}
		}
	}
	for _, mark := range slices.Sorted(maps.Keys(l.gone)) {
		if len(words) == 2*searched*len(l.convs) {
			break
		}
		words[mark] = nil
	}
	l.mu.Unlock()
	for i, cl := range l.byNode {
		at := l.c.Nodes()[i].Node
		err := found(ctx, fmt.Sprintf("%s finds what mentions a user", at), mentioned, func(before string) (wire.Found, error) {
			return cl.Mentions(ctx, before, wire.HitsMax)
		})
		for _, mark := range slices.Sorted(maps.Keys(words)) {
			if err != nil {
				return err
			}
			err = found(ctx, fmt.Sprintf("%s finds %s", at, mark), words[mark], func(before string) (wire.Found, error) {
				return cl.Search(ctx, client.SearchQuery{Text: strings.TrimPrefix(mark, markPrefix), Before: before})
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// searched is the number of messages per conversation to search for.
const searched = 4

// found waits until a search, across all its pages, returns exactly the given positions. The index may lag briefly.
func found(ctx context.Context, what string, want []place, ask func(before string) (wire.Found, error)) error {
	return launch.Until(ctx, what, func() error {
		var got []place
		for before := ""; ; {
			f, err := ask(before)
			if err != nil {
				return err
			}
			for i := range f.Hits {
				got = append(got, place{string(f.Hits[i].Conv), uint64(f.Hits[i].Seq)})
			}
			if before = f.Before; before == "" {
				break
			}
		}
		for _, p := range want {
			if !slices.Contains(got, p) {
				return fmt.Errorf("seq %d of %s is not among the %d answers", p.seq, p.conv, len(got))
			}
		}
		if len(got) != len(want) {
			return fmt.Errorf("%d messages are found where there are %d", len(got), len(want))
		}
		return nil
	})
}
