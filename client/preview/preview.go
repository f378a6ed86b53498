// Package preview prepares pictures for sending: a small preview, a ThumbHash that shows until the preview has
// loaded, and a photo of the usual size. Nodes decode no pictures, so this is the sender's work. It is apart from
// package client because it links the decoders of JPEG, PNG, GIF and WebP.
//
// Invariants:
//
//	V1  Nothing is decoded whose header promises more work than the limits allow.
//	V2  What is made is upright, and has none of the source's Exif data.
package preview

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // for image.Decode
	"image/jpeg"
	"image/png"

	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp" // for image.Decode

	"github.com/chatnode/chatnode/chat"
)

// Limits of what is decoded. A few kilobytes can claim gigabytes of pixels, or thousands of passes over them.
const (
	SourceBytesMax = 64 << 20
	pixelsMax      = 52_000_000 // cameras of phones make 50 million
	scansMax       = 64         // of a progressive JPEG; encoders write about 10
)

// Sizes of what is made.
const (
	photoPixels    = 2048 // the longer side
	photoQuality   = 85
	previewPixels  = 640
	previewQuality = 75
	blurPixels     = 100
)

// Errors of [Decode]. Such a file can still be sent, without a preview.
var (
	ErrFormat   = errors.New("the file is not a valid JPEG, PNG, GIF or WebP image")
	ErrTooLarge = errors.New("the image is too large to decode safely")
)

// Picture is a decoded picture.
type Picture struct {
	Width, Height int // of the source, upright

	pixels *image.RGBA // upright, at most photoPixels on each side
	isJPEG bool
	colors []byte // the JPEG segments with the source's color profile
}

// Decode reads a picture, or the first frame of an animation.
func Decode(data []byte) (*Picture, error) {
	size, format, err := image.DecodeConfig(bytes.NewReader(data))
	if err != nil || size.Width < 1 || size.Height < 1 {
		return nil, ErrFormat
	}
	meta := readJPEG(data)
	if len(data) > SourceBytesMax || size.Width > pixelsMax/size.Height || meta.scans > scansMax {
		return nil, ErrTooLarge
	}
	source, _, err := image.Decode(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFormat, err)
	}
	if source.Bounds().Empty() {
		return nil, ErrFormat
	}
	orientation := meta.exif.orientation()
	p := &Picture{Width: size.Width, Height: size.Height, pixels: upright(fit(source, photoPixels), orientation), isJPEG: format == "jpeg"}
	if transposes(orientation) {
		p.Width, p.Height = p.Height, p.Width
	}
	if _, rgb := source.(*image.YCbCr); rgb { // a profile for gray or CMYK does not fit what is encoded here
		p.colors = meta.colors
	}
	return p, nil
}

// Shrunk returns a photo as a JPEG of at most 2,048 pixels on each side. It returns nil for what is that small
// already, and for other formats than JPEG: screenshots and animations would suffer.
func (p *Picture) Shrunk() (data []byte, width, height int) {
	if !p.isJPEG || max(p.Width, p.Height) <= photoPixels {
		return nil, 0, 0
	}
	plain := encodeJPEG(p.pixels, photoQuality)
	return bytes.Join([][]byte{plain[:2], p.colors, plain[2:]}, nil), p.pixels.Rect.Dx(), p.pixels.Rect.Dy()
}

// Preview returns a picture of at most 640 pixels on each side and 128 KiB: a PNG where the source is transparent
// and that fits, else a JPEG.
func (p *Picture) Preview() []byte {
	small := fit(p.pixels, previewPixels)
	if !small.Opaque() {
		var b bytes.Buffer
		if png.Encode(&b, small) == nil && b.Len() <= chat.PreviewBytesMax {
			return b.Bytes()
		}
		small = onWhite(small)
	}
	for {
		if data := encodeJPEG(small, previewQuality); len(data) <= chat.PreviewBytesMax {
			return data
		}
		small = fit(small, max(small.Rect.Dx(), small.Rect.Dy())*3/4)
	}
}

// Blur returns the picture's ThumbHash in base64, for the field of an attachment.
func (p *Picture) Blur() string {
	return base64.StdEncoding.EncodeToString(thumbHash(fit(p.pixels, blurPixels)))
}

func encodeJPEG(m *image.RGBA, quality int) []byte {
	var b bytes.Buffer
	_ = jpeg.Encode(&b, m, &jpeg.Options{Quality: quality}) // fails only for the writer, or beyond 65,535 pixels
	return b.Bytes()
}

func onWhite(m *image.RGBA) *image.RGBA {
	out := image.NewRGBA(m.Rect)
	draw.Draw(out, m.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(out, m.Rect, m, m.Rect.Min, draw.Over)
	return out
}

// fit scales a picture down until no side is longer than side. It halves step by step: the fast filter reads
// four pixels for each that it makes, and would skip the others in a larger step.
func fit(m image.Image, side int) *image.RGBA {
	w, h := m.Bounds().Dx(), m.Bounds().Dy()
	if longer := max(w, h); longer > side {
		w, h = max(1, (w*side+longer/2)/longer), max(1, (h*side+longer/2)/longer)
	}
	for {
		from := m.Bounds()
		out := image.NewRGBA(image.Rect(0, 0, max(w, (from.Dx()+1)/2), max(h, (from.Dy()+1)/2)))
		draw.ApproxBiLinear.Scale(out, out.Rect, m, from, draw.Src, nil)
		if out.Rect.Dx() == w && out.Rect.Dy() == h {
			return out
		}
		m = out
	}
}

// transposes reports whether an Exif orientation exchanges width and height.
func transposes(orientation int) bool { return orientation >= 5 }

// upright turns and mirrors a picture as its Exif orientation, 1 to 8, asks for.
func upright(m *image.RGBA, orientation int) *image.RGBA {
	if orientation == 1 {
		return m
	}
	w, h := m.Rect.Dx(), m.Rect.Dy()
	out := image.NewRGBA(m.Rect)
	if transposes(orientation) {
		out = image.NewRGBA(image.Rect(0, 0, h, w))
	}
	mirrorX := orientation == 2 || orientation == 3 || orientation == 7 || orientation == 8
	mirrorY := orientation == 3 || orientation == 4 || orientation == 6 || orientation == 7
	for y := range h {
		for x := range w {
			toX, toY := x, y
			if mirrorX {
				toX = w - 1 - x
			}
			if mirrorY {
				toY = h - 1 - y
			}
			if transposes(orientation) {
				toX, toY = toY, toX
			}
			out.SetRGBA(toX, toY, m.RGBAAt(x, y))
		}
	}
	return out
}
