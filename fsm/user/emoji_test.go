package user_test

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestEmoji(t *testing.T) {
	add := func(name, image string) user.SetEmoji { return user.SetEmoji{Name: name, Image: []byte(image)} }
	replace := user.SetEmoji{Name: "a", Image: []byte("y"), Replace: true}
	if got, want := hex.EncodeToString(fsm.Encode(nil, replace)), "c2200f0a05656d6f6a691201611a01792001"; got != want {
		t.Errorf("the command is %s, want %s", got, want)
	}
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level6}, chat.OK)
	answer := func(req []byte, _ error) []byte {
		t.Helper()
		b, err := user.Answer(nil, l.Store, group, req)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	expect := func(name, image string) {
		t.Helper()
		q := user.EmojiQuery{Names: []string{name, "unknown"}}
		found, err := q.Decode(answer(q.Request()))
		described := image == "" && len(found) == 0 || len(found) == 1 && found[0].Version == chat.PictureVersion([]byte(image))
		if got := answer(user.EmojiImageQuery{Name: name}.Request()); err != nil || !described || string(got) != image {
			t.Errorf(":%s: is %+v with the image %q, %v, want %q", name, found, got, err, image)
		}
	}
	l.do(add("a", "x"), chat.OK)
	l.do(add("a", "x"), chat.OK)
	l.do(add("a", "y"), chat.Exists)
	expect("a", "x")
	l.do(replace, chat.OK)
	expect("a", "y")
	l.do(add("a", ""), chat.OK)
	l.do(add("a", ""), chat.NotFound)
	expect("a", "")
	l.do(add("", "x"), chat.Invalid)
	l.do(add(strings.Repeat("a", user.EmojiNameBytesMax+1), "x"), chat.Invalid)
	l.do(add("a", strings.Repeat("x", chat.PictureBytesMax+1)), chat.TooLarge)

	l.do(add("a", "x"), chat.OK)
	for i := range user.EmojiMax - 1 {
		l.do(add(fmt.Sprint("e", i), "x"), chat.OK)
	}
	l.do(add("b", "x"), chat.TooLarge)
	l.do(replace, chat.OK)
	l.do(add("e0", ""), chat.OK)
	l.do(add("b", "x"), chat.OK)
	listed := 0
	for q := (user.EmojiQuery{}); ; {
		page, err := q.Decode(answer(q.Request()))
		if err != nil || len(page) == 0 || len(page) > user.ListMax {
			break
		}
		listed, q.After = listed+len(page), page[len(page)-1].Name
	}
	if listed != user.EmojiMax {
		t.Errorf("the pages have %d emoji, want %d", listed, user.EmojiMax)
	}
}
