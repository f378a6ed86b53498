package user

import (
	"bytes"
	"fmt"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// EmojiKey routes all custom emoji to one Raft group, so that their limits are enforced together and they can be listed in order. They
// are not in the meta group, because a restored cluster starts without its rows.
const EmojiKey = "emoji"

// The limits of custom emoji. Each image is also limited by [chat.PictureBytesMax].
const (
	EmojiMax           = 10_000
	EmojiTotalBytesMax = 256 << 20
	EmojiNameBytesMax  = chat.ReactionBytesMax - len("::")
)

const aboutEmoji, aboutEmojiImage byte = 140, 141

// The kinds of rows. Names and images are separate, so that a list does not read the images.
const (
	emojiUsageRow byte = iota
	emojiNameRow
	emojiImageRow
)

// Emoji describes a custom emoji.
type Emoji struct {
	Name    string
	Version string // the [chat.PictureVersion] of the image
	Bytes   uint64
}

// Walk implements [fsm.Walker].
func (e *Emoji) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &e.Name)
	fsm.Text(f, 2, &e.Version)
	fsm.Uint(f, 3, &e.Bytes, math.MaxUint32)
}

type emojiUsage struct{ count, bytes uint64 }

// Walk implements [fsm.Walker].
func (u *emojiUsage) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &u.count, math.MaxUint32)
	fsm.Uint(f, 2, &u.bytes, math.MaxInt64)
}

// SetEmoji adds a custom emoji, or removes it if Image is empty. It requires feature level 6. The caller checks the characters of the
// name, because Unicode tables and the standard emoji differ between releases.
type SetEmoji struct {
	Name    string
	Image   []byte
	Replace bool // otherwise a name that has another image is rejected
}

// Walk implements [fsm.Walker].
func (c *SetEmoji) Walk(f *fsm.Codec) {
	key := EmojiKey
	fsm.Text(f, 1, &key)
	if key != EmojiKey {
		f.Refuse()
	}
	fsm.Text(f, 2, &c.Name)
	fsm.Bytes(f, 3, &c.Image)
	fsm.Bool(f, 4, &c.Replace)
}

// Tag implements [fsm.Command].
func (SetEmoji) Tag() fsm.Tag { return fsm.TagSetEmoji }

// Subjects implements [fsm.Overwriter].
func (c SetEmoji) Subjects() []string { return fsm.SubjectOf("emoji", c.Name) }

// AppendBody implements [fsm.Command].
func (c SetEmoji) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func emojiKey(group uint32, kind byte, name string) []byte {
	return append(append(placeKey(group, fsm.AreaEmoji, EmojiKey), kind), name...)
}

func setEmoji(tx *fsm.Tx, c SetEmoji) (fsm.Result, error) {
	usageKey, nameKey, imageKey := emojiKey(tx.Group, emojiUsageRow, ""), emojiKey(tx.Group, emojiNameRow, c.Name), emojiKey(tx.Group, emojiImageRow, c.Name)
	old, exists, err := find[Emoji](tx.W, nameKey)
	if err != nil {
		return fsm.Result{}, err
	}
	usage, _, err := find[emojiUsage](tx.W, usageKey)
	if err != nil {
		return fsm.Result{}, err
	}
	if exists {
		usage = emojiUsage{usage.count - 1, usage.bytes - old.Bytes}
	}
	e := Emoji{c.Name, chat.PictureVersion(c.Image), uint64(len(c.Image))}
	switch {
	case c.Name == "" || len(c.Name) > EmojiNameBytesMax:
		return fsm.Refuse(chat.Invalid, fmt.Sprintf("the name of an emoji must have 1 to %d bytes", EmojiNameBytesMax)), nil
	case e.Bytes == 0 && !exists:
		return fsm.Refuse(chat.NotFound, "there is no custom emoji with this name"), nil
	case e.Bytes == 0:
		for _, key := range [][]byte{nameKey, imageKey} {
			tx.Erase(key, key)
			if err := tx.W.Delete(key); err != nil {
				return fsm.Result{}, err
			}
		}
		return fsm.Result{}, set(tx.W, usageKey, fsm.Write(nil, usage))
	case exists && old != e && !c.Replace:
		return fsm.Refuse(chat.Exists, "a custom emoji with this name exists: choose another name, or replace it"), nil
	case e.Bytes > chat.PictureBytesMax:
		return overLimit("the image is too large: the limit is %d bytes", chat.PictureBytesMax), nil
	case usage.count >= EmojiMax:
		return overLimit("there are too many custom emoji: the limit is %d; remove some first", EmojiMax), nil
	case usage.bytes+e.Bytes > EmojiTotalBytesMax:
		return overLimit("the custom emoji are too large in total: the limit is %d MiB; remove some first", EmojiTotalBytesMax>>20), nil
	case exists:
		tx.Erase(imageKey, imageKey)
	}
	if err := set(tx.W, imageKey, bytes.Clone(c.Image)); err != nil {
		return fsm.Result{}, err
	}
	if err := set(tx.W, nameKey, fsm.Write(nil, e)); err != nil {
		return fsm.Result{}, err
	}
	return fsm.Result{}, set(tx.W, usageKey, fsm.Write(nil, emojiUsage{usage.count + 1, usage.bytes + e.Bytes}))
}

// EmojiQuery asks for the custom emoji that have the given names. Without names, it asks for the first [ListMax] whose names sort after
// the field After. It requires feature level 6.
type EmojiQuery struct {
	Names []string
	After string
}

// Walk implements [fsm.Walker].
func (q *EmojiQuery) Walk(f *fsm.Codec) {
	fsm.List(f, 1, &q.Names, ListMax, func(name *string, f *fsm.Codec) { fsm.Text(f, 1, name) })
	fsm.Text(f, 2, &q.After)
}

// Request encodes the query.
func (q EmojiQuery) Request() ([]byte, error) {
	b, err := request(aboutEmoji, EmojiKey, wire.Leader, "")
	return fsm.Write(b, q), err
}

// Decode decodes the response.
func (EmojiQuery) Decode(b []byte) ([]Emoji, error) {
	return readList(b, func(_ string, val []byte) (Emoji, error) { return readRow[Emoji](val) })
}

func answerEmoji(dst []byte, r fsm.Reader, group uint32, query []byte) ([]byte, error) {
	q, err := fsm.Read[EmojiQuery](query)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	for _, name := range q.Names {
		val, ok, err := get(r, emojiKey(group, emojiNameRow, name))
		if err != nil {
			return dst, err
		}
		if ok {
			dst = appendRow(dst, "", val)
		}
	}
	if len(q.Names) > 0 {
		return dst, nil
	}
	n := 0
	err = r.Scan(emojiKey(group, emojiNameRow, q.After+"\x00"), emojiKey(group, emojiNameRow+1, ""), false, func(key, val []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(key, slices.Clone(val))
		dst = appendRow(dst, "", val)
		n++
		return n < ListMax, err
	})
	return dst, err
}

// EmojiImageQuery asks for the image of a custom emoji. It requires feature level 6.
type EmojiImageQuery struct{ Name string }

// Request encodes the query.
func (q EmojiImageQuery) Request() ([]byte, error) {
	b, err := request(aboutEmojiImage, EmojiKey, wire.Leader, "")
	return append(b, q.Name...), err
}

// Decode decodes the response, which is empty if there is no such emoji.
func (EmojiImageQuery) Decode(b []byte) ([]byte, error) { return bytes.Clone(b), nil }

func answerEmojiImage(dst []byte, r fsm.Reader, group uint32, name []byte) ([]byte, error) {
	image, _, err := get(r, emojiKey(group, emojiImageRow, string(name)))
	return append(dst, image...), err
}
