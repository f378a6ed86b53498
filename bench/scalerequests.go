package bench

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/dataset"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/wire"
)

// settleAfterSetup is the pause in which the node finishes the work that follows a connection or a message.
const settleAfterSetup = 300 * time.Millisecond

// connect opens one connection for each user. The caller closes them, also after an error.
func (s *scaled) connect(ctx context.Context, users []chat.UserID) ([]*client.Client, error) {
	clients := make([]*client.Client, len(users))
	err := each(len(users), atOnce, func(i int) (err error) {
		clients[i], err = s.dialOne(ctx, 0, string(users[i]), lean)
		return err
	})
	mono.Sleep(ctx, settleAfterSetup)
	return clients, err
}

// connectWarm is like connect, but each user also sends a note to themselves. A connection's first request costs more than later ones,
// whether or not its data is cached.
func (s *scaled) connectWarm(ctx context.Context, users []chat.UserID) ([]*client.Client, error) {
	clients, err := s.connect(ctx, users)
	if err == nil {
		err = sendAll(ctx, "warm-up", len(users), func(i int) (*client.Client, client.Message) {
			return clients[i], client.Message{To: users[i], Text: s.texts[0]}
		})
		mono.Sleep(ctx, settleAfterSetup)
	}
	return clients, err
}

// pick returns up to n different random conversations and their creators. With groupsOnly, the creators may delete any message.
func (s *scaled) pick(n int, groupsOnly bool) (convs []chat.ConvID, creators []chat.UserID) {
	for _, i := range s.rnd.Perm(s.set.Conversations) {
		if id, kind, members := s.set.Conversation(i); kind == chat.Group || !groupsOnly {
			convs, creators = append(convs, id), append(creators, members[0])
			if len(convs) == n {
				break
			}
		}
	}
	return convs, creators
}

// appends sends a message to each of many random conversations, and then another one, which finds the conversation in memory. The messages
// are sent at once, so that they share Raft log entries.
func (s *scaled) appends(ctx context.Context) error {
	convs, senders := s.pick(s.w.Requests, false)
	clients, err := s.connectWarm(ctx, senders)
	defer closeAll(clients)
	for _, name := range []string{"append_uncached_cpu_us", "append_cached_cpu_us"} {
		if err != nil {
			break
		}
		var used float64
		used, err = s.cpu(func() error {
			return sendAll(ctx, "send", len(convs), func(i int) (*client.Client, client.Message) {
				return clients[i], client.Message{Conv: convs[i], Text: s.texts[s.rnd.IntN(len(s.texts))]}
			})
		})
		s.add(name, used*1e6, float64(len(convs)))
	}
	return err
}

// buildUserFilters requests lists until the node has built each Raft group's filter of its users. Until then, every list also scans 256 of the
// group's memberships.
func (s *scaled) buildUserFilters(ctx context.Context) error {
	const membersMax, scanned = 5, 256 // the first is an upper bound of the average per conversation
	clients, err := s.connect(ctx, []chat.UserID{loadUser})
	defer closeAll(clients)
	for i := 0; i <= s.set.Conversations*membersMax/s.set.Groups/scanned && err == nil; i++ {
		_, err = clients[0].Feed(ctx, client.FeedQuery{})
	}
	return err
}

// lists loads the conversation lists of random users, and then equally many lists of a few of these users, which stay in the cache. The
// users are in about 15 conversations each, and share almost none.
func (s *scaled) lists(ctx context.Context) error {
	const cachedUsers = 4
	users := make([]chat.UserID, max(cachedUsers, s.w.Requests/5))
	for i := range users {
		users[i] = dataset.User(s.set.Accounts/100 + s.rnd.IntN(s.set.Accounts/20))
	}
	clients, err := s.connect(ctx, users)
	defer closeAll(clients)
	if err != nil {
		return err
	}
	var rows atomic.Int64
	load := func(lists, users int) (float64, error) {
		return s.cpu(func() error {
			return each(lists, cachedUsers, func(i int) error {
				list, err := clients[len(clients)-1-i%users].Feed(ctx, client.FeedQuery{Limit: wire.FeedRowsMax})
				rows.Add(int64(len(list.Rows)))
				return err
			})
		})
	}
	used, err := load(len(users), len(users))
	s.add("list_uncached_cpu_us", used*1e6, float64(len(users)))
	s.add("list_uncached_cpu_us_per_row", used*1e6, float64(rows.Load()))
	s.add("list_rows", float64(rows.Load()), float64(len(users)))
	if err == nil {
		_, err = load(cachedUsers, cachedUsers)
	}
	if err == nil {
		used, err = load(len(users), cachedUsers)
		s.add("list_cached_cpu_us", used*1e6, float64(len(users)))
	}
	return err
}

// incrementalLists counts the rows that a list reads after one new message, for users with 50 and 500 conversations.
func (s *scaled) incrementalLists(ctx context.Context) error {
	if _, ok, err := s.metric(ctx, rowsReadMetric); !ok { // 0.5.0 lacks it
		return err
	}
	clients, err := s.connect(ctx, []chat.UserID{dataset.UserIn50, dataset.UserIn500})
	defer closeAll(clients)
	var rows [2]float64
	for i := 0; i < len(rows) && err == nil; i++ {
		rows[i], err = s.incrementalRows(ctx, clients[i])
	}
	if err == nil {
		s.add("incremental_rows_50", rows[0], 1)
		s.add("incremental_rows_500", rows[1], 1)
		s.add("incremental_rows_growth", rows[1], rows[0])
	}
	return err
}

const rowsReadMetric = "chatnode_state_rows_read_total"

// incrementalRows returns the median of several lists, because background jobs also read rows.
func (s *scaled) incrementalRows(ctx context.Context, c *client.Client) (float64, error) {
	list, err := c.Feed(ctx, client.FeedQuery{})
	if err != nil {
		return 0, err
	}
	var counts []float64
	for _, row := range list.Rows[:min(len(list.Rows), 5)] {
		if _, err := c.Send(ctx, client.Message{Conv: row.Conv, Text: s.texts[0]}); err != nil {
			return 0, err
		}
		mono.Sleep(ctx, settleAfterSetup)
		before, _, err := s.metric(ctx, rowsReadMetric)
		if err == nil {
			list, err = c.Feed(ctx, client.FeedQuery{Token: list.Token})
		}
		if err != nil {
			return 0, err
		}
		after, _, err := s.metric(ctx, rowsReadMetric)
		if err != nil {
			return 0, err
		}
		counts = append(counts, after-before)
	}
	if len(counts) == 0 {
		return 0, errors.New("the conversation list is empty")
	}
	slices.Sort(counts)
	return counts[len(counts)/2], nil
}
