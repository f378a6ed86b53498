package sniff

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/gif"
	"image/jpeg"
	"image/png"
	"math"
	"strings"
	"testing"
	"time"
)

func samples(tb testing.TB) map[string]Info {
	tb.Helper()
	var j, p, g bytes.Buffer
	picture := image.NewGray(image.Rect(0, 0, 30, 20))
	if jpeg.Encode(&j, picture, nil) != nil || png.Encode(&p, picture) != nil || gif.Encode(&g, picture, nil) != nil {
		tb.Fatal("a picture cannot be encoded")
	}
	exif := strings.Repeat("\xff\xe2\xff\xff"+strings.Repeat("x", 0xffff-2), 6) // more than a piece of an upload
	const rotated = "\xff\xe1\x00\x1eExif\x00\x00MM\x00*\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00"
	const webp = "RIFF\x00\x00\x00\x00WEBP"
	return map[string]Info{
		j.String():                         {"image/jpeg", 30, 20},
		"\xff\xd8" + exif + j.String()[2:]: {"image/jpeg", 30, 20},
		p.String():                         {"image/png", 30, 20},
		p.String()[:14]:                    {Type: "image/png"},
		g.String():                         {"image/gif", 30, 20},
		// Decoding this one would take 40 GB.
		p.String()[:16] + "\x00\x01\x86\xa0\x00\x01\x86\xa0":                  {"image/png", 100_000, 100_000},
		webp + "VP8 \x00\x00\x00\x00\x00\x00\x00\x9d\x01\x2a\x1e\x00\x14\x00": {"image/webp", 30, 20},
		webp + "VP8L\x00\x00\x00\x00\x2f\x1d\xc0\x04\x00":                     {"image/webp", 30, 20},
		webp + "VP8X\x0a\x00\x00\x00\x00\x00\x00\x00\x1d\x00\x00\x13\x00\x00": {"image/webp", 30, 20},
		"\x00\x00\x00\x20ftypisom":                                            {Type: "video/mp4"},
		"\x00\x00\x00\x20ftypM4A ":                                            {Type: "audio/mp4"},
		"\x00\x00\x00\x20ftypavif":                                            {Type: "image/avif"},
		"\x00\x00\x00\x20ftypheic":                                            {Type: Opaque},
		"\x1a\x45\xdf\xa3\x9f\x42\x82\x84webm":                                {Type: "video/webm"},
		webp + "VP8X\x0a\x00\x00\x00" + strings.Repeat("\x00", 10) + "VP8L\x00\x00\x00\x00\x2f\xff\xff\xff\x0f": {"image/webp", 16384, 16384},
		"\xff\xd8" + rotated + j.String()[2:]:                  {"image/jpeg", 20, 30},
		"OggS\x00" + strings.Repeat("\x00", 23) + "\x80theora": {Type: "video/ogg"},
		"fLaC\x00\x00\x00\x22":                                 {Type: "audio/flac"},
		"\xff\xf1\x50\x80":                                     {Type: "audio/aac"},
		"\x00\x00\x00\x20ftyp3gp4":                             {Type: "video/mp4"},
		mp4(track("soun", 0, 0, 1)):                            {Type: "audio/mp4"},
		webm(2):                                                {Type: "audio/webm"},
		webm(1):                                                {Type: "video/webm"},
		"OggS\x00\x02":                                         {Type: "audio/ogg"},
		"ID3\x03\x00":                                          {Type: "audio/mpeg"},
		"\xff\xfb\x90\x00":                                     {Type: "audio/mpeg"},
		"\xff\xfeh\x00i\x00":                                   {Type: Opaque}, // text in UTF-16
		"RIFF\x00\x00\x00\x00WAVE":                             {Type: "audio/wav"},
		"<svg onload='alert(1)'/>":                             {Type: Opaque},
		"<!doctype html>":                                      {Type: Opaque},
		"%PDF-1.7":                                             {Type: Opaque},
		"":                                                     {Type: Opaque},
	}
}

func TestAt(t *testing.T) {
	for file, want := range samples(t) {
		if got := At(strings.NewReader(file)); got != want {
			t.Errorf("%.40q: got %v, want %v", file, got, want)
		}
	}
}

func u32(n int) string { return string(binary.BigEndian.AppendUint32(nil, uint32(n))) }

func box(kind, body string) string { return u32(8+len(body)) + kind + body }

// track returns an MP4 track. The parameter cosine is the first element of its transformation matrix.
func track(handler string, width, height, cosine int) string {
	header := strings.Repeat("\x00", 40) + u32(cosine<<16) + strings.Repeat("\x00", 32) + u32(width<<16) + u32(height<<16)
	return box("trak", box("tkhd", header)+box("mdia", box("hdlr", u32(0)+u32(0)+handler)))
}

// mp4 returns a file of 1.5 seconds whose headers follow the media data.
func mp4(tracks string) string {
	return box("ftyp", "isom") + box("mdat", "frames") + box("moov", box("mvhd", u32(0)+u32(0)+u32(0)+u32(600)+u32(900))+tracks)
}

// webm returns a live recording of 1.5 seconds with one track.
func webm(trackType byte) string {
	element := func(id, body string) string { return id + string([]byte{0x80 | byte(len(body))}) + body }
	entry := element("\x83", string([]byte{trackType})) + element("\xe0", element("\xb0", "\x01\x40")+element("\xba", "\xf0"))
	return element("\x1a\x45\xdf\xa3", element("\x42\x82", "webm")) + "\x18\x53\x80\x67\xff" +
		element("\x15\x49\xa9\x66", element("\x44\x89", u32(int(math.Float32bits(1500))))) + element("\x16\x54\xae\x6b", element("\xae", entry))
}

func TestTracksOf(t *testing.T) {
	const duration = 1500 * time.Millisecond
	for file, want := range map[string]Tracks{
		mp4(track("soun", 0, 0, 1) + track("vide", 320, 240, 1)): {true, true, 320, 240, duration},
		mp4(track("vide", 320, 240, 0)):                          {true, false, 240, 320, duration},
		webm(1):                                                  {true, false, 320, 240, duration},
		"plain text":                                             {},
	} {
		if got := TracksOf(strings.NewReader(file)); got != want {
			t.Errorf("%.40q: got %v, want %v", file, got, want)
		}
	}
}

func TestResolveType(t *testing.T) {
	for _, tt := range [][3]string{
		{"image/png", "text/html", "image/png"},
		{"image/png", "image/jpeg", "image/png"},
		{Opaque, "image/png", Opaque},
		{Opaque, "IMAGE/PNG;a=b", Opaque},
		{Opaque, "application/pdf", "application/pdf"},
		{Opaque, "", Opaque},
		{"audio/webm", "video/webm", "audio/webm"},
		{"video/webm", "audio/webm;codecs=opus", "audio/webm"},
	} {
		if got := ResolveType(tt[0], tt[1]); got != tt[2] {
			t.Errorf("found %s, claimed %s: got %s, want %s", tt[0], tt[1], got, tt[2])
		}
	}
}

func FuzzAt(f *testing.F) {
	for file := range samples(f) {
		f.Add([]byte(file[:min(len(file), 1000)]), "image/png")
	}
	f.Fuzz(func(t *testing.T, file []byte, claimed string) {
		info := At(bytes.NewReader(file))
		if info.Width < 0 || info.Height < 0 || Inline(ResolveType(info.Type, claimed)) != (info.Type != Opaque) {
			t.Errorf("%v, claimed %q, settles at %s", info, claimed, ResolveType(info.Type, claimed))
		}
	})
}
