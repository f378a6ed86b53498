package api

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/chatnode/chatnode/fsm/user"
)

// EmojiPath is the route that lists custom emoji.
const EmojiPath = "/v1/emoji"

const emojiNamesMax = 100 // in one lookup

// Emoji is a custom emoji.
type Emoji struct {
	Name string `json:"name"`
	URL  string `json:"url"` // the path of the image, which changes with its content
}

// EmojiPage is the response of GET /v1/emoji.
type EmojiPage struct {
	Emoji []Emoji `json:"emoji"`
	Next  string  `json:"next,omitempty"`
}

// EmojiOf converts a stored emoji to its public form.
func EmojiOf(e user.Emoji) Emoji {
	return Emoji{e.Name, EmojiPath + "/" + url.PathEscape(e.Name) + "?v=" + e.Version}
}

func (s *Server) emoji(c *call) error {
	q := user.EmojiQuery{Names: strings.FieldsFunc(c.query.Get("names"), func(r rune) bool { return r == ',' }), After: c.query.Get("page")}
	switch {
	case len(q.Names) > emojiNamesMax:
		return invalid(fmt.Sprintf("names must list at most %d emoji", emojiNamesMax))
	case c.query.Has("names") && (len(q.Names) == 0 || q.After != ""):
		return invalid("names must list at least one emoji, and cannot be combined with page")
	}
	found, err := timed(c, func(ctx context.Context) ([]user.Emoji, error) { return s.deps.Accounts.Emoji(ctx, q) })
	if err != nil {
		return err
	}
	page := EmojiPage{Emoji: make([]Emoji, len(found))}
	for i, e := range found {
		page.Emoji[i] = EmojiOf(e)
	}
	if len(found) == user.ListMax {
		page.Next = found[len(found)-1].Name
	}
	return c.json(http.StatusOK, page)
}

func (s *Server) emojiImage(c *call) error {
	return c.picture(func(ctx context.Context) ([]byte, error) {
		return s.deps.Accounts.EmojiImage(ctx, c.name, c.query.Get("v"))
	})
}
