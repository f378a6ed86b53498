package rows

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Picture is the row that stores a conversation's avatar image. It exists if and only if [Conv.Picture] is set.
type Picture struct{ Bytes string }

func (p *Picture) walk(c *flat.Codec) { flat.Str(c, &p.Bytes, chat.PictureBytesMax) }

// ReadPicture returns a conversation's avatar image, or an empty slice if there is none.
func ReadPicture(r fsm.Reader, p *Prefix) ([]byte, error) {
	var row Picture
	_, err := Get(r, p.Numbered(KindPicture), &row)
	return []byte(row.Bytes), err
}
