package preview_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/preview"
)

func paint(w, h int, at func(x, y int) color.NRGBA) image.Image {
	m := image.NewNRGBA(image.Rect(0, 0, w, h))
	for y := range h {
		for x := range w {
			m.SetNRGBA(x, y, at(x, y))
		}
	}
	return m
}

func asPNG(tb testing.TB, m image.Image) []byte {
	tb.Helper()
	var b bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&b, m); err != nil {
		tb.Fatal(err)
	}
	return b.Bytes()
}

const latitude = "48 deg 51 min 30 sec N.." // as long as three rational numbers

func segment(marker byte, body string) []byte {
	return append(binary.BigEndian.AppendUint16([]byte{0xff, marker}, uint16(len(body)+2)), body...)
}

// photo is white with a black top left quarter and a gray top right one. It has an orientation and a location.
func photo(tb testing.TB, w, h int, orientation uint16, order binary.AppendByteOrder) []byte {
	tb.Helper()
	var b bytes.Buffer
	err := jpeg.Encode(&b, paint(w, h, func(x, y int) color.NRGBA {
		v := uint8(255)
		if y < h/2 {
			v = uint8(128 * (2 * x / w))
		}
		return color.NRGBA{v, v, v, 255}
	}), nil)
	if err != nil {
		tb.Fatal(err)
	}
	entry := func(b []byte, tag, kind uint16, count uint32) []byte {
		return order.AppendUint32(order.AppendUint16(order.AppendUint16(b, tag), kind), count)
	}
	tiff := order.AppendUint32(order.AppendUint16([]byte(map[string]string{"BigEndian": "MM", "LittleEndian": "II"}[order.String()]), 42), 8)
	tiff = order.AppendUint16(order.AppendUint16(entry(order.AppendUint16(tiff, 2), 0x0112, 3, 1), orientation), 0)
	tiff = order.AppendUint32(order.AppendUint32(entry(tiff, 0x8825, 4, 1), 38), 0)
	tiff = order.AppendUint32(order.AppendUint32(entry(order.AppendUint16(tiff, 1), 2, 5, 3), 56), 0)
	return slices.Concat(b.Bytes()[:2], segment(0xe1, "Exif\x00\x00"+string(tiff)+latitude),
		segment(0xe1, "http://ns.adobe.com/xap/1.0/\x00<exif:GPSLatitude>"+latitude), segment(0xe2, "ICC_PROFILE\x00wide"), b.Bytes()[2:])
}

func decode(t *testing.T, data []byte) *preview.Picture {
	t.Helper()
	p, err := preview.Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func pixels(t *testing.T, data []byte) image.Image {
	t.Helper()
	m, _, err := image.Decode(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestUpright(t *testing.T) {
	// The quarters in reading order: black, gray or white.
	for orientation, want := range map[uint16]string{0: "bgww", 1: "bgww", 2: "gbww", 3: "wwgb", 4: "wwbg", 5: "bwgw", 6: "wbwg", 7: "wgwb", 8: "gwbw"} {
		for _, order := range []binary.AppendByteOrder{binary.BigEndian, binary.LittleEndian} {
			p := decode(t, photo(t, 64, 32, orientation, order))
			m, got := pixels(t, p.Preview()), ""
			for i := range 4 {
				v, _, _, _ := m.At(p.Width*(1+i%2*2)/4, p.Height*(1+i/2*2)/4).RGBA()
				got += string("bgw"[v*3>>16])
			}
			if got != want || m.Bounds().Size() != image.Pt(p.Width, p.Height) || (p.Height > p.Width) != (orientation >= 5) {
				t.Errorf("orientation %d, %v: got %s in %d × %d, want %s", orientation, order, got, p.Width, p.Height, want)
			}
		}
	}
}

func TestAvatar(t *testing.T) {
	avatar := decode(t, photo(t, 1600, 800, 6, binary.BigEndian)).Avatar()
	m := pixels(t, avatar)
	if topRight, _, _, _ := m.At(400, 100).RGBA(); topRight > 0x1000 || m.Bounds().Size() != image.Pt(512, 512) || bytes.Contains(avatar, []byte(latitude)) {
		t.Errorf("a rotated photo with a location became %v, with the color %x", m.Bounds(), topRight)
	}
	random := rand.New(rand.NewPCG(1, 2))
	noise := paint(600, 600, func(_, _ int) color.NRGBA {
		return color.NRGBA{uint8(random.Uint32()), uint8(random.Uint32()), 0, uint8(random.Uint32())}
	})
	if avatar := decode(t, asPNG(t, noise)).Avatar(); len(avatar) > chat.PictureBytesMax {
		t.Errorf("an incompressible image became %d bytes", len(avatar))
	}
}

func TestShrunk(t *testing.T) {
	data, w, h := decode(t, photo(t, 2304, 1215, 6, binary.BigEndian)).Shrunk()
	if got := pixels(t, data).Bounds().Size(); got != image.Pt(1080, 2048) || got != image.Pt(w, h) {
		t.Errorf("got %v, said to be %d × %d; want 1080 × 2048", got, w, h)
	}
	if bytes.Contains(data, []byte(latitude)) || !bytes.Contains(data, []byte("ICC_PROFILE\x00wide")) {
		t.Error("want the color profile, and no location")
	}
	screenshot := asPNG(t, image.NewGray(image.Rect(0, 0, 4200, 1)))
	for _, stays := range [][]byte{photo(t, 64, 32, 1, binary.BigEndian), photo(t, 42, 4200, 1, binary.BigEndian), screenshot} {
		if data, _, _ := decode(t, stays).Shrunk(); data != nil {
			t.Errorf("a picture that begins with %q was encoded again", stays[:4])
		}
	}
}

func TestRemoveLocation(t *testing.T) {
	data := photo(t, 64, 32, 6, binary.LittleEndian)
	before := decode(t, data).Preview()
	if !preview.RemoveLocation(data) || bytes.Contains(data, []byte(latitude)) {
		t.Error("the location stays")
	}
	if preview.RemoveLocation(data) {
		t.Error("a location is found a second time")
	}
	if !bytes.Equal(decode(t, data).Preview(), before) {
		t.Error("the picture has changed")
	}
}

func TestTransparency(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	noise := func(x, _ int) color.NRGBA {
		v := uint8(rnd.IntN(2) * 255)
		return color.NRGBA{v, uint8(rnd.Uint32()), ^v, uint8(min(x/16, 1) * 255)}
	}
	if _, _, _, alpha := pixels(t, decode(t, asPNG(t, paint(32, 32, noise))).Preview()).At(0, 0).RGBA(); alpha != 0 {
		t.Error("a small picture has lost its transparency")
	}
	data := decode(t, asPNG(t, paint(640, 640, noise))).Preview()
	if _, _, _, alpha := pixels(t, data).At(0, 0).RGBA(); len(data) > 128<<10 || alpha != 0 {
		t.Errorf("the preview of noise has %d bytes and an alpha of %#x; want at most 128 KiB, and transparency", len(data), alpha)
	}
}

func TestExtremeProportions(t *testing.T) {
	for size, want := range map[image.Point]image.Point{{1, 30000}: {1, 1278}, {30000, 1}: {1278, 1}, {100, 2556}: {50, 1278}} {
		p := decode(t, asPNG(t, image.NewNRGBA(image.Rectangle{Max: size})))
		if got := pixels(t, p.Preview()).Bounds().Size(); got != want || p.Blur() == "" {
			t.Errorf("the preview of %v is %v, want %v and a placeholder", size, got, want)
		}
	}
}

// The hashes are those that the reference implementation, thumbhash 0.1.1 of npm, gives for the same pixels.
func TestBlur(t *testing.T) {
	for _, tt := range []struct {
		w, h, transparentBelow int
		want                   string
	}{{100, 60, 0, "GBYOfI6Rh4egeXhniHeAehj8hQ=="}, {37, 90, 0, "0cMFMwiB1giKooNUg1HP+IQ="}, {80, 80, 70, "WcWJPQo8cIfkeJanlbBqXf10c3dAeGNpeA=="}} {
		m := paint(tt.w, tt.h, func(x, y int) color.NRGBA {
			if x+2*y < tt.transparentBelow {
				return color.NRGBA{}
			}
			return color.NRGBA{uint8((x*x + y) / 40), uint8(x * y / 20), uint8(255 - 2*y + x), 255}
		})
		if got := decode(t, asPNG(t, m)).Blur(); got != tt.want {
			t.Errorf("%d × %d: got %s, want %s", tt.w, tt.h, got, tt.want)
		}
	}
}

func TestLimits(t *testing.T) {
	declaring := func(side uint32, padding int) []byte {
		b := asPNG(t, image.NewGray(image.Rect(0, 0, 1, 1)))
		binary.BigEndian.PutUint32(b[16:], side)
		binary.BigEndian.PutUint32(b[20:], side)
		binary.BigEndian.PutUint32(b[29:], crc32.ChecksumIEEE(b[12:29]))
		return append(b, make([]byte, padding)...)
	}
	const hugeFrame = "RIFF\x24\x00\x00\x00WEBPVP8X\x0a\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00VP8L\x05\x00\x00\x00\x2f\xff\xff\xff\x0f\x00"
	small := photo(t, 64, 32, 1, binary.BigEndian)
	scans := slices.Concat(small[:len(small)-2], bytes.Repeat(small[bytes.Index(small, []byte{0xff, 0xda}):len(small)-2], 100), []byte{0xff, 0xd9})
	for name, tt := range map[string]struct {
		data []byte
		want error
	}{
		"more pixels than the bytes can hold": {declaring(7000, 0), preview.ErrTooLarge},
		"a frame larger than its canvas":      {[]byte(hugeFrame), preview.ErrTooLarge},
		"many pixels":                         {declaring(8000, 1<<20), preview.ErrTooLarge}, "many scans": {scans, preview.ErrTooLarge},
		"cut short": {small[:len(small)-30], preview.ErrFormat}, "text": {[]byte("<svg/>"), preview.ErrFormat},
		"a film behind the photo": {slices.Concat(small, bytes.Repeat([]byte{0xff, 0xda, 0, 2}, 100)), nil},
	} {
		if _, err := preview.Decode(tt.data); !errors.Is(err, tt.want) {
			t.Errorf("%s: got %v, want %v", name, err, tt.want)
		}
	}
}

func FuzzPhoto(f *testing.F) {
	f.Add(photo(f, 16, 8, 6, binary.BigEndian))
	f.Add(photo(f, 16, 8, 3, binary.LittleEndian)[:60])
	f.Fuzz(func(t *testing.T, data []byte) {
		preview.RemoveLocation(data)
		if size, _, _ := image.DecodeConfig(bytes.NewReader(data)); size.Width*size.Height > 1<<16 {
			return // allowed, but slow
		}
		if p, err := preview.Decode(data); err == nil {
			pixels(t, p.Preview())
			p.Blur()
		}
	})
}
