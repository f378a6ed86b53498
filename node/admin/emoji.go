package admin

import (
	"net/http"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/chat"
)

// EmojiPath is the route that adds a custom emoji.
const EmojiPath = "/v1/admin/emoji"

// emojiBodyMax has room for an image in Base64, and for one that is somewhat too large, which gets a more helpful error.
const emojiBodyMax = 4 * chat.PictureBytesMax

// EmojiRequest is the body of POST /v1/admin/emoji.
type EmojiRequest struct {
	Name    string `json:"name"`
	Image   []byte `json:"image"`
	Replace bool   `json:"replace,omitempty"`
}

// RemoveEmojiRequest is the body of POST /v1/admin/emoji/remove.
type RemoveEmojiRequest struct {
	Name string `json:"name"`
}

func (a *admin) addEmoji(r *http.Request) (any, error) {
	var req EmojiRequest
	if err := decodeStrict(r, &req, `{"name":"shipit","image":"BASE64"}`); err != nil {
		return nil, err
	}
	added, err := a.Accounts.AddEmoji(r.Context(), req.Name, req.Image, req.Replace)
	return api.EmojiOf(added), err
}

func (a *admin) removeEmoji(r *http.Request) (any, error) {
	var req RemoveEmojiRequest
	if err := decodeStrict(r, &req, `{"name":"shipit"}`); err != nil {
		return nil, err
	}
	return req, a.Accounts.RemoveEmoji(r.Context(), req.Name)
}
