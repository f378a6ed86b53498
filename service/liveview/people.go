package liveview

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/lru"
)

const (
	peopleCached = 10_000
	peopleWait   = time.Second // the timeout for reading names

	// The ages up to which a cached name is used. An update must rarely need a read, whereas a request reads anyway.
	nameAgeInUpdate  = time.Minute
	nameAgeInRequest = time.Second
)

// Person is what a view shows of a user.
type Person struct {
	User chat.UserID `json:"user"`
	Name string      `json:"name"` // the user ID if the profile has no name
	Bot  bool        `json:"bot,omitempty"`
}

type personItem struct {
	header
	Person
}

// profile is the result of reading a [Person]. Views share it, so it is immutable.
type profile struct {
	Person
	item   []byte // nil if the read has failed
	readAt time.Time
}

// profiles is the result of [people.find].
type profiles map[chat.UserID]*profile

// appendItems appends the item of each user whose profile could be read.
func (all profiles) appendItems(items [][]byte) [][]byte {
	for _, p := range all {
		if p.item != nil {
			items = append(items, p.item)
		}
	}
	return items
}

// anyMember is the viewer for whom shared profiles are read.
var anyMember = new(auth.Principal)

// people caches profiles, so that a message needs no read for its sender.
type people struct {
	read func(context.Context, *auth.Principal, []chat.UserID) ([]Person, error)

	mu     sync.Mutex // guards cached; never held during a read
	cached *lru.Map[chat.UserID, *profile]
}

func newPeople(read func(context.Context, *auth.Principal, []chat.UserID) ([]Person, error)) *people {
	return &people{read: read, cached: lru.NewMap[chat.UserID, *profile](peopleCached)}
}

// find returns a profile for each user, and reads those whose cached one is older than maxAge. If that fails, it returns what it has,
// because messages matter more than names. A guest sees only some users, and therefore bypasses the cache.
func (p *people) find(ctx context.Context, viewer *auth.Principal, users []chat.UserID, maxAge time.Duration) profiles {
	found := make(profiles)
	missing := slices.Compact(slices.Sorted(slices.Values(users)))
	if !viewer.Guest {
		missing = p.takeCached(found, missing, maxAge)
	}
	if len(missing) == 0 {
		return found
	}
	for i, user := range missing {
		missing[i] = chat.UserID(strings.Clone(string(user))) // the ID would retain a whole frame or page
		if found[user] == nil {
			found[user] = &profile{Person: Person{User: missing[i]}}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, peopleWait)
	defer cancel()
	batch := len(missing)
	if viewer.Guest {
		batch = reads.AcquaintancesMax
	}
	for some := range slices.Chunk(missing, batch) {
		p.readInto(ctx, found, viewer, some)
	}
	return found
}

func (p *people) readInto(ctx context.Context, found profiles, viewer *auth.Principal, users []chat.UserID) {
	list, err := p.read(ctx, viewer, users)
	if err != nil {
		return // the next check of the view's names tries again
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, person := range list {
		item := encode(personItem{header{Type: "user", Key: "user:" + string(person.User)}, person})
		found[person.User] = &profile{person, item, time.Now()}
		if !viewer.Guest {
			p.cached.Put(person.User, found[person.User])
		}
	}
}

// takeCached copies the cached users into `found`, and returns those that are missing or outdated.
func (p *people) takeCached(found profiles, users []chat.UserID, maxAge time.Duration) []chat.UserID {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(users, func(user chat.UserID) bool {
		cached, ok := p.cached.Get(user)
		if ok {
			found[user] = cached
		}
		return ok && time.Since(cached.readAt) < maxAge
	})
}
