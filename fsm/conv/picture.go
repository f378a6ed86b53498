package conv

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// SetPicture uploads a conversation's avatar image. Clients see the command as an [Alter] that sets the avatar to the image's
// URL path. The image is kept until the avatar changes again or the conversation is deleted.
type SetPicture struct {
	Conv     chat.ConvID
	Actor    chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID
	Picture  []byte
}

// Tag implements [fsm.Command].
func (SetPicture) Tag() fsm.Tag { return fsm.TagSetPicture }

// AppendBody implements [fsm.Command].
func (c SetPicture) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *SetPicture) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.Actor, &c.Device, &c.ClientID)
	fsm.Bytes(f, 5, &c.Picture)
}

// setPicture applies [SetPicture].
func (m *Machine) setPicture(c *SetPicture) (fsm.Result, error) {
	if len(c.Picture) == 0 || len(c.Picture) > chat.PictureBytesMax {
		return fsm.Refuse(chat.Invalid, "the image must not be empty or larger than 128 KiB"), nil
	}
	change := Alter{Conv: c.Conv, Actor: c.Actor, Device: c.Device, ClientID: c.ClientID, Fields: chat.AlterAvatar}
	change.Avatar = chat.PicturePath(c.Conv, chat.PictureVersion(c.Picture))
	return m.alterWith(&AlterWithPermissions{Alter: change}, c.Picture)
}

// followAvatar erases the stored image if the avatar setting no longer refers to that image. If picture is not nil,
// followAvatar then stores it as the new image.
func (m *Machine) followAvatar(h *hot, picture []byte) error {
	key := h.Prefix.Numbered(rows.KindPicture)
	var err error
	if h.Picture != "" && h.Avatar != chat.PicturePath(h.ID, h.Picture) {
		h.Picture = ""
		m.tx.Erase(key, key)
		err = m.tx.W.Delete(key)
	}
	if picture == nil {
		return err
	}
	h.Picture = chat.PictureVersion(picture)
	return cmp.Or(err, m.put(key, &rows.Picture{Bytes: string(picture)}))
}
