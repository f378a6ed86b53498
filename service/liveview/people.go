package liveview

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/lru"
)

const (
	peopleCached = 10_000
	peopleLife   = time.Minute
	peopleWait   = time.Second // the timeout for reading a sender's name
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

type cachedPerson struct {
	Person
	item   []byte
	readAt time.Time
}

// people caches profiles, so that a message needs no read for its sender.
type people struct {
	read func(context.Context, *auth.Principal, []chat.UserID) ([]Person, error)

	mu     sync.Mutex // guards cached; never held during a read
	cached *lru.Map[chat.UserID, cachedPerson]
}

func newPeople(read func(context.Context, *auth.Principal, []chat.UserID) ([]Person, error)) *people {
	return &people{read: read, cached: lru.NewMap[chat.UserID, cachedPerson](peopleCached)}
}

// known is the result of [people.find].
type known map[chat.UserID]cachedPerson

// items returns an item for each user.
func (k known) items() (list [][]byte) {
	for _, p := range k {
		list = append(list, p.item)
	}
	return list
}

// find returns those of the users whom the viewer may see. If their profiles are unavailable, it returns what it has, because messages
// matter more than names. A guest sees only some users, and therefore bypasses the cache.
func (p *people) find(ctx context.Context, viewer *auth.Principal, users []chat.UserID) known {
	found := make(known)
	missing := slices.Compact(slices.Sorted(slices.Values(users)))
	if !viewer.Guest {
		missing = p.takeCached(found, missing)
	}
	if len(missing) == 0 {
		return found
	}
	ctx, cancel := context.WithTimeout(ctx, peopleWait)
	defer cancel()
	list, err := p.read(ctx, viewer, missing)
	if err != nil {
		return found
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, person := range list {
		item := encode(personItem{header{Type: "user", Key: "user:" + string(person.User)}, person})
		found[person.User] = cachedPerson{person, item, time.Now()}
		if !viewer.Guest {
			p.cached.Put(person.User, found[person.User])
		}
	}
	return found
}

// takeCached copies the cached users into `found`, and returns those that are missing or outdated.
func (p *people) takeCached(found known, users []chat.UserID) []chat.UserID {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(users, func(user chat.UserID) bool {
		person, ok := p.cached.Get(user)
		if ok {
			found[user] = person
		}
		return ok && time.Since(person.readAt) < peopleLife
	})
}
