package account

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/readcache"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	profileLife = 2500 * time.Millisecond // from the start of the read

	profileCacheBytes = 32 << 20                                         // for the cards, and again for the avatar images
	cardBytesMax      = user.ProfileBytesMax + chat.DataBytesMax + 1<<10 // the last term covers the status and the address
)

// profileCaches holds what a front-end has recently read about users. On a node, the caches are disabled.
type profileCaches struct {
	cards   *readcache.Cache[chat.UserID, Card]
	avatars *readcache.Cache[chat.UserID, []byte]
}

func newProfileCaches(enabled bool) profileCaches {
	bytesMax := 0
	if enabled {
		bytesMax = memlimit.Scale(profileCacheBytes)
	}
	return profileCaches{
		cards: readcache.New(readcache.Config[chat.UserID, Card]{
			BytesMax: bytesMax, Life: profileLife, Reserve: func(chat.UserID) int { return cardBytesMax },
			Size: func(c Card) int {
				return len(c.Profile) + len(c.Data) + len(c.Status.Emoji) + len(c.Status.Text) + len(c.Address)
			},
		}),
		avatars: readcache.New(readcache.Config[chat.UserID, []byte]{
			BytesMax: bytesMax, Life: profileLife, Reserve: func(chat.UserID) int { return chat.PictureBytesMax },
			Size: func(image []byte) int { return len(image) },
		}),
	}
}

func (c profileCaches) forget(u chat.UserID) {
	c.cards.Forget(u)
	c.avatars.Forget(u)
}

// ProfileCaches returns the caches of cards and of avatar images. If they are enabled, the caller must close them.
func (s *Directory) ProfileCaches() (cards, avatars readcache.Control) {
	return s.caches.cards, s.caches.avatars
}

// needsFresh reports whether the viewer may have just changed a user's profile through another server, and so must not get a cached one.
func needsFresh(viewer *auth.Principal, u chat.UserID) bool {
	return viewer.User == u || viewer.IsApp()
}

// cached reads a value for each of the distinct users, through the cache if it has room.
func cached[V any](ctx context.Context, cache *readcache.Cache[chat.UserID, V], users []chat.UserID, read readcache.Fetch[chat.UserID, V]) ([]V, error) {
	keys := make([]chat.UserID, len(users))
	for i, u := range users {
		keys[i] = chat.UserID(strings.Clone(string(u))) // an ID may be a substring of a long URL
	}
	values, release, err := cache.Get(ctx, keys, time.Now(), read)
	switch {
	case err == nil:
		release()
	case errors.Is(err, readcache.ErrNoRoom):
		return read(ctx, users)
	case ctx.Err() != nil:
		err = router.ContextError(ctx, "profiles")
	}
	return values, err
}

// cachedOne is [cached] for a single user.
func cachedOne[V any](
	ctx context.Context, cache *readcache.Cache[chat.UserID, V], u chat.UserID, read func(context.Context, chat.UserID) (V, error),
) (none V, err error) {
	values, err := cached(ctx, cache, []chat.UserID{u}, func(ctx context.Context, _ []chat.UserID) ([]V, error) {
		value, err := read(ctx, u)
		return []V{value}, err
	})
	if err != nil {
		return none, err
	}
	return values[0], nil
}
