package account

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// largeSearch is a user search among the members of a large channel.
type largeSearch struct {
	Search
	candidates func() (matches, error) // see [Directory.candidatesOnce]
	outside    bool                    // it is part of a search among all users, to which visibility settings and blocks apply
	blockers   []fsm.UserKey           // the users who have blocked the caller, sorted
}

func (q *largeSearch) hides(p usersearch.Person) bool {
	_, blocks := slices.BinarySearch(q.blockers, fsm.KeyOfUser(p.User))
	return q.outside && (blocks || p.Reach == usersearch.Nobody)
}

// matches is the result of a search, from best to worst.
type matches struct {
	people  []usersearch.Person
	roles   map[chat.UserID]chat.Role
	partial bool
	more    bool // there may be worse matches
}

// findInLarge searches all users, and then asks the channel's leader which of the best matches are members. That cost does not depend on the
// size of the channel. Only if non-members may have displaced members does it also search by the keys of all members.
func (s *Directory) findInLarge(ctx context.Context, q largeSearch) (matches, error) {
	candidates, err := q.candidates()
	if err != nil {
		return matches{}, err
	}
	found, err := s.keepMembers(ctx, q, candidates)
	if err != nil || !candidates.more || len(found.people) == q.Limit {
		return found, err
	}
	if s.keySearches.Take(string(q.Conv)) > 0 {
		found.partial = true
		return found, nil
	}
	if candidates, err = s.findByKeys(ctx, q); err != nil {
		return found, err
	}
	candidates.people = bestOf(append(candidates.people, found.people...), reads.RosterMax) // the keys may lack the newest members
	return s.keepMembers(ctx, q, candidates)
}

// candidatesOnce lets the searches in several channels share one call of [Directory.candidates].
func (s *Directory) candidatesOnce(ctx context.Context, text string) func() (matches, error) {
	return sync.OnceValues(func() (matches, error) { return s.candidates(ctx, text) })
}

// candidates returns the best matches among all users, including hidden ones.
func (s *Directory) candidates(ctx context.Context, text string) (found matches, err error) {
	q := usersearch.Query{Text: text, Limit: usersearch.FoundMax, IncludeHidden: true}
	var ends []usersearch.Person // the last match of each Raft group that may have more
	found.partial, err = s.readSome(ctx, func(m *shard.Map) ([]router.GroupRead, error) { return directoryParts(m, q) }, func(answer []byte) error {
		some, err := q.Decode(answer)
		found.people = append(found.people, some...)
		if len(some) == q.Limit {
			ends = append(ends, some[q.Limit-1])
		}
		return err
	})
	if len(ends) > 0 { // beyond the first of them, the merged list has gaps
		end := slices.MinFunc(ends, usersearch.Compare)
		found.people = slices.DeleteFunc(found.people, func(p usersearch.Person) bool { return usersearch.Compare(p, end) > 0 })
	}
	found.people = bestOf(found.people, reads.RosterMax)
	found.more = len(ends) > 0 || len(found.people) == reads.RosterMax
	return found, err
}

// keepMembers returns the best candidates who are members and visible to the caller. It fails if the caller cannot read the channel.
func (s *Directory) keepMembers(ctx context.Context, q largeSearch, candidates matches) (matches, error) {
	roles := reads.RolesQuery{Conv: q.Conv, User: q.Asker, Limit: q.Limit}
	for _, p := range candidates.people {
		if !q.hides(p) {
			roles.Users = append(roles.Users, p.User)
		}
	}
	members, err := router.Ask(ctx, s.deps.Store, roles)
	found := matches{roles: make(map[chat.UserID]chat.Role), partial: candidates.partial}
	for _, m := range members.List {
		found.roles[m.User] = m.Role
	}
	for _, p := range candidates.people {
		if _, p.Shared = found.roles[p.User]; p.Shared {
			found.people = append(found.people, p)
		}
	}
	return found, err
}

// newKeySearchRate returns the limit on calls of [Directory.findByKeys] per channel.
func newKeySearchRate() *ratelimit.Rate { return ratelimit.New(10, time.Second, 20) }

// findByKeys sends the keys of all members to the user search, which takes eight bytes per member. All callers share the cached keys, so
// the result must pass through [Directory.keepMembers].
func (s *Directory) findByKeys(ctx context.Context, q largeSearch) (found matches, err error) {
	c, ok := s.circles.Get(reads.CircleQuery{Conv: q.Conv})
	if now := s.deps.Now(); !ok || now.Sub(c.read) >= circleLife {
		c.read = now
		if c.Members, err = router.Ask(ctx, s.deps.Store, reads.MemberKeysQuery{Conv: q.Conv, User: q.Asker}); err != nil {
			return found, err
		}
		slices.Sort(c.Members)
		s.circles.Put(reads.CircleQuery{Conv: q.Conv}, c)
	}
	for keys := range slices.Chunk(c.Members, usersearch.KeysMax) {
		query := usersearch.Query{Text: q.Text, Limit: usersearch.FoundMax, Reach: usersearch.Shared, Within: !q.outside, Circle: keys, Blockers: q.blockers}
		people, partial, err := s.askDirectories(ctx, query)
		if err != nil {
			return found, err
		}
		found.people, found.partial = append(found.people, people...), found.partial || partial
	}
	return found, nil
}
