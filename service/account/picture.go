package account

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// Picture returns the picture of a user, which is empty if there is none.
func (s *Service) Picture(ctx context.Context, u chat.UserID) ([]byte, error) {
	return ask(ctx, s, user.PictureQuery{User: u})
}

// SetPicture replaces the picture of a user, and the profile, which has to contain the picture's [chat.PictureVersion].
func (s *Service) SetPicture(ctx context.Context, u chat.UserID, picture, profile []byte) error {
	_, err := s.do(ctx, "picture", string(u), user.SetPicture{User: u, Picture: picture, Profile: profile})
	s.names.forget(u)
	return err
}
