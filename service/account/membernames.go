package account

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/content/searchtext"
)

const (
	// Each display name is stored in its user's Raft group, so the names of a channel's members are spread over all groups. Long lists of
	// names are cached briefly, so that only the first keystroke of a search reads them.
	namesLife = 30 * time.Second
	namesMax  = 1 << 16

	namesAtOnce = 1000 // keeps a request to one node within its limits on size and parts, even with the longest IDs and the most Raft groups
)

func (s *Directory) fillNames(ctx context.Context, members []Member) error {
	large := len(members) > chat.GroupMembersMax
	if large {
		s.names.fill(members, s.deps.Now())
	}
	var missing []chat.UserID
	for _, m := range members {
		if m.key == "" {
			missing = append(missing, m.User)
		}
	}
	profiles, standings, err := s.readNames(ctx, missing)
	if err != nil {
		return err
	}
	for i := range members {
		if m := &members[i]; m.key == "" {
			var profile struct{ Name string }
			stored, known := profiles[m.User]
			m.Invited, m.PublicStatus = !known && s.registrable(m.User), standings[m.User]
			_ = json.Unmarshal(stored, &profile) // a user without a profile is listed by ID
			m.Name = chat.CleanName(profile.Name)
			m.key = searchtext.Fold(strings.TrimSpace(m.Name + " " + string(m.User)))
		}
	}
	if large && len(missing) > 0 {
		s.names.keep(members, s.deps.Now())
	}
	return nil
}

// readNames is like [Directory.readPeople] for any number of users.
func (s *Directory) readNames(ctx context.Context, users []chat.UserID) (map[chat.UserID][]byte, map[chat.UserID]user.PublicStatus, error) {
	var mu sync.Mutex
	profiles, standings := make(map[chat.UserID][]byte), make(map[chat.UserID]user.PublicStatus)
	group, ctx := contain.WithContext(ctx)
	for chunk := range slices.Chunk(users, namesAtOnce) {
		group.Go(func() error {
			someProfiles, someStandings, err := s.readPeople(ctx, chunk)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(profiles, someProfiles)
			maps.Copy(standings, someStandings)
			return err
		})
	}
	return profiles, standings, group.Wait()
}

// nameCache caches display names for up to namesLife. The zero value is ready to use.
type nameCache struct {
	mu    sync.Mutex // guards the following fields
	known map[chat.UserID]Member
	since time.Time
}

func (c *nameCache) expire(now time.Time) {
	if c.known == nil || now.Sub(c.since) > namesLife || len(c.known) > namesMax {
		c.known, c.since = make(map[chat.UserID]Member), now
	}
}

func (c *nameCache) fill(members []Member, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expire(now)
	for i := range members {
		known := c.known[members[i].User]
		members[i].Name, members[i].Invited, members[i].PublicStatus, members[i].key = known.Name, known.Invited, known.PublicStatus, known.key
	}
}

func (c *nameCache) keep(members []Member, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expire(now)
	for _, m := range members {
		c.known[m.User] = m
	}
}

func (c *nameCache) forget(u chat.UserID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.known, u)
}
