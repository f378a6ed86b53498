package account

import (
	"context"
	"net/url"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// avatarPath returns the avatar in the profile of a user whose image has the given [chat.PictureVersion], or "" if there is none.
func avatarPath(u chat.UserID, version string) string {
	if version == "" {
		return ""
	}
	return "/v1/users/" + url.PathEscape(string(u)) + "/picture?v=" + version
}

// Picture returns a user's avatar image, which is empty if there is none.
func (s *Directory) Picture(ctx context.Context, u chat.UserID) ([]byte, error) {
	return ask(ctx, s.backend, user.PictureQuery{User: u})
}

// PictureFor is like [Directory.Picture], but may return another user's image from the cache. If the viewer expects a [chat.PictureVersion],
// a cached image of another version is not used.
func (s *Directory) PictureFor(ctx context.Context, viewer *auth.Principal, u chat.UserID, version string) ([]byte, error) {
	if needsFresh(viewer, u) {
		return s.Picture(ctx, u)
	}
	return s.cachedPicture(ctx, u, version, s.Picture)
}

func (s *Directory) cachedPicture(
	ctx context.Context, key chat.UserID, version string, read func(context.Context, chat.UserID) ([]byte, error),
) ([]byte, error) {
	wasCached := s.caches.avatars.Has(key)
	picture, err := cachedOne(ctx, s.caches.avatars, key, read)
	if err == nil && wasCached && version != "" && version != chat.PictureVersion(picture) {
		s.caches.avatars.Forget(key)
		return cachedOne(ctx, s.caches.avatars, key, read)
	}
	return picture, err
}

// SetPicture replaces a user's avatar image and profile. The profile must contain the image's [chat.PictureVersion].
func (s *Directory) SetPicture(ctx context.Context, u chat.UserID, picture, profile []byte) error {
	_, err := s.do(ctx, "picture", string(u), user.SetPicture{User: u, Picture: picture, Profile: profile})
	s.names.forget(u)
	return err
}
