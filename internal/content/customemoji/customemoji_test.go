package customemoji_test

import (
	"bytes"
	"crypto/rand"
	"image"
	"image/color/palette"
	"image/gif"
	"image/png"
	"io"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/customemoji"
)

func TestCheck(t *testing.T) {
	wide := func(pixels int) []byte {
		var b bytes.Buffer
		if err := png.Encode(&b, image.NewGray(image.Rect(0, 0, pixels, 1))); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	small := wide(1)
	for name, want := range map[string]chat.Code{
		"shipit": chat.OK, ":Party-Parrot_2:": chat.OK, "c++": chat.OK, "ありがとー": chat.OK, "شكرا": chat.OK, strings.Repeat("a", 62): chat.OK,
		"": chat.Invalid, "a b": chat.Invalid, "a:b": chat.Invalid, "../a": chat.Invalid, "a,b": chat.Invalid, "a\u202e": chat.Invalid, "a\n": chat.Invalid,
		strings.Repeat("a", 63): chat.Invalid, "tada": chat.Exists, "+1": chat.Exists,
	} {
		if err := customemoji.Check(customemoji.Normalize(name), small); chat.CodeOf(err) != want {
			t.Errorf("the name %q: %v, want %v", name, err, want)
		}
	}
	if got := customemoji.Normalize("Ka\u0308se"); got != "käse" {
		t.Errorf("got the name %+q", got)
	}
	for content, want := range map[string]chat.Code{
		"": chat.Invalid, `<svg xmlns="http://www.w3.org/2000/svg"/>`: chat.Invalid, string(small[:8]): chat.Invalid,
		string(wide(chat.PictureSideMax + 1)): chat.TooLarge, string(small) + strings.Repeat("x", chat.PictureBytesMax): chat.TooLarge,
	} {
		if err := customemoji.Check("shipit", []byte(content)); chat.CodeOf(err) != want {
			t.Errorf("the image %.20q: %v, want %v", content, err, want)
		}
	}
}

func TestLargeAnimationStaysAnimated(t *testing.T) {
	all := gif.GIF{Delay: make([]int, 30)}
	for i := range all.Delay {
		frame := image.NewPaletted(image.Rect(i, i, 200, 100), palette.Plan9)
		rand.Read(frame.Pix)
		all.Image = append(all.Image, frame)
	}
	var large bytes.Buffer
	if err := gif.EncodeAll(&large, &all); err != nil {
		t.Fatal(err)
	}
	small, err := customemoji.ReadImage(io.NopCloser(&large))
	if err != nil || customemoji.Check("noise", small) != nil {
		t.Fatalf("got %d bytes, %v", len(small), err)
	}
	if got, err := gif.DecodeAll(bytes.NewReader(small)); err != nil || len(got.Image) != 30 || got.Config.Width != 2*got.Config.Height {
		t.Errorf("the animation has lost frames or its shape: %v", err)
	}
	if _, err := customemoji.ReadImage(io.NopCloser(rand.Reader)); chat.CodeOf(err) != chat.TooLarge {
		t.Errorf("an endless file: %v", err)
	}
}
