package user

import (
	"bytes"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// SetPicture replaces a user's avatar image, together with the profile that contains the image's URL. The image is kept
// as long as the profile contains its [chat.PictureVersion], so a [SetProfile] without that version deletes the image.
type SetPicture struct {
	User    chat.UserID
	Picture []byte
	Profile []byte
}

// Walk implements [fsm.Walker].
func (c *SetPicture) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Bytes(f, 2, &c.Picture)
	fsm.Bytes(f, 3, &c.Profile)
}

// Tag implements [fsm.Command].
func (SetPicture) Tag() fsm.Tag { return fsm.TagSetUserPicture }

// Identity implements [fsm.Varying]. Each attempt derives the profile from the current one.
func (c SetPicture) Identity() fsm.Command {
	c.Profile = nil
	return c
}

// AppendBody implements [fsm.Command].
func (c SetPicture) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetPicture) user() chat.UserID { return c.User }

func (in *change) picture(c SetPicture) (fsm.Result, error) {
	switch {
	case len(c.Picture) > chat.PictureBytesMax:
		return overLimit("the image is too large: the limit is %d bytes", chat.PictureBytesMax), nil
	case len(c.Picture) == 0 || !namesPicture(c.Profile, c.Picture):
		return fsm.Refuse(chat.Invalid, "the image is empty or does not match the avatar version in the profile"), nil
	}
	res, err := in.profile(SetProfile{User: c.User, Profile: c.Profile})
	if err != nil || res.Refused() {
		return res, err
	}
	return res, set(in.W, in.key(kindPicture, ""), bytes.Clone(c.Picture))
}

func namesPicture(profile, picture []byte) bool {
	return bytes.Contains(profile, []byte(chat.PictureVersion(picture)))
}

// erasePictureUnless erases the user's avatar image unless the given profile refers to it.
func (in *change) erasePictureUnless(profile []byte) error {
	key := in.key(kindPicture, "")
	picture, ok, err := get(in.W, key)
	if !ok || namesPicture(profile, picture) {
		return err
	}
	in.Erase(key, key)
	return in.W.Delete(key)
}

// PictureQuery asks for a user's avatar image.
type PictureQuery struct{ User chat.UserID }

// Request encodes the query.
func (q PictureQuery) Request() ([]byte, error) {
	return request(aboutPicture, string(q.User), wire.Leader, "")
}

// Decode decodes the response, which is empty if the user has no avatar image.
func (PictureQuery) Decode(b []byte) ([]byte, error) { return bytes.Clone(b), nil }
