package workload

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// listRetryMax is the longest pause after which a node reads a list again that it could not read completely.
const listRetryMax = 30 * time.Second

// mirror is a conversation list that is built only from the first response and the updates, as an application builds it. It must end up
// equal to a list that is read afresh.
type mirror struct {
	cl    *client.Client
	query client.FeedQuery

	mu     sync.Mutex // guards the following fields
	rows   map[chat.ConvID]wire.FeedRow
	unread uint64
}

// newMirrors follows the lists of a few users: one who writes, and one each who is removed, blocked or banned again and again.
func (l *Workload) newMirrors(ctx context.Context) error {
	users := []string{l.workers[0].user}
	if len(l.guests) > 0 {
		users = append(users, l.guests[0].user)
	}
	if len(l.pairs) > 0 {
		users = append(users, l.pairs[0].blocker)
	}
	if l.bans != nil {
		users = append(users, string(l.bans.suspects[0].Welcome().User))
	}
	for i, user := range users {
		cl, err := l.connect(ctx, user, "mirror", from(i+1, l.c.addresses()), patient)
		if err != nil {
			return err
		}
		whole := wholeList()
		whole.Last = true
		l.mirrors = append(l.mirrors, &mirror{cl: cl, query: whole})
		if i == 0 {
			whole.Filter = &wire.FeedFilter{Unread: true}
			l.mirrors = append(l.mirrors, &mirror{cl: cl, query: whole})
		}
	}
	return nil
}

// startMirrors keeps the mirrors up to date until [Workload.Close].
func (l *Workload) startMirrors(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	l.stopMirrors = func() {
		cancel()
		watching.Wait()
	}
	for _, m := range l.mirrors {
		watching.Go(func() {
			for ctx.Err() == nil {
				m.watch(ctx)
				l.pause(ctx, 200*time.Millisecond) // the node may be down, or lack the feature level
			}
		})
	}
}

// watch rebuilds the list, and updates it until an error occurs.
func (m *mirror) watch(ctx context.Context) {
	m.mu.Lock()
	m.rows = make(map[chat.ConvID]wire.FeedRow)
	m.mu.Unlock()
	for f, err := range m.cl.WatchFeed(ctx, m.query) {
		if err == nil {
			m.apply(&f)
		}
	}
}

func (m *mirror) apply(f *wire.Feed) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.unread = f.TotalUnread
	for _, row := range f.Rows {
		old := m.rows[row.Conv]
		if row.Version < old.Version {
			continue
		}
		if row.Kind == 0 {
			row.Kind, row.Title, row.Members, row.Avatar = old.Kind, old.Title, old.Members, old.Avatar
			row.Data, row.Open, row.Others = old.Data, old.Open, old.Others
		}
		m.rows[row.Conv] = row
	}
}

// shown returns what an application shows of the list. A delivery position changes a row and its version, but causes no update. Neither
// does the upgrade that adds a salt and a device to last messages.
func (m *mirror) shown() (rows map[chat.ConvID]wire.FeedRow, unread uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	rows = make(map[chat.ConvID]wire.FeedRow)
	for conv, row := range m.rows {
		if !row.Deleted && !row.Excluded {
			row.Version, row.Delivered = 0, 0
			if row.Last != nil {
				row.Last = new(*row.Last)
				row.Last.Salt, row.Last.Device = chat.Salt{}, ""
			}
			rows[conv] = row
		}
	}
	return rows, m.unread
}

// compare returns an error unless the list equals a fresh one.
func (m *mirror) compare(ctx context.Context) error {
	f, err := m.cl.Feed(ctx, m.query)
	if reason, _ := chat.ReasonOf(err); reason == chat.ReasonUpgradeRequired {
		return nil // the cluster has no filters yet
	}
	if err != nil || f.Partial {
		return fmt.Errorf("cannot read a whole list: %w", err)
	}
	fresh := &mirror{rows: make(map[chat.ConvID]wire.FeedRow)}
	fresh.apply(&f)
	want, wantUnread := fresh.shown()
	got, unread := m.shown()
	for _, conv := range slices.AppendSeq(slices.Sorted(maps.Keys(want)), maps.Keys(got)) {
		if a, b := got[conv], want[conv]; !reflect.DeepEqual(a, b) {
			return fmt.Errorf("the updates have built the row %+v with %+v, but a read returns %+v with %+v", a, a.Last, b, b.Last)
		}
	}
	// A filtered list gets the total only together with a row.
	if m.query.Filter == nil && unread != wantUnread {
		return fmt.Errorf("the updates have counted %d unread messages, but a read returns %d", unread, wantUnread)
	}
	return nil
}

// finalMirrors waits until every mirror equals a fresh list. Nobody may write in the meantime.
func (l *Workload) finalMirrors(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness+listRetryMax)
	defer cancel()
	for _, m := range l.mirrors {
		what := fmt.Sprintf("the list of %s with the filter %+v", m.cl.Welcome().User, m.query.Filter)
		if err := launch.Until(ctx, what, func() error { return m.compare(ctx) }); err != nil {
			return err
		}
	}
	return nil
}
