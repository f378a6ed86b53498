// Package preview prepares images for upload. It creates a small preview image, a ThumbHash placeholder to show
// while the preview loads, and a downscaled copy of a large photo. It can also remove the GPS location from a
// photo.
//
// The server never decodes images, so the sender must create these. The package is separate from package client
// because it links the JPEG, PNG, GIF and WebP decoders. See docs/guides/attachments.md.
//
// Invariants:
//
//   - V1: An image is not decoded if its header shows that decoding would exceed the limits.
//   - V2: Generated images are upright and contain none of the source's Exif data.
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

// Decoding limits. They protect against decompression bombs: a file of a few kilobytes can declare gigabytes of
// pixels or thousands of passes.
const (
	SourceBytesMax = 64 << 20   // largest file that Decode accepts
	pixelsMax      = 52_000_000 // phone cameras produce 50 megapixels
	scansMax       = 64         // scans in a progressive JPEG; encoders write about 10
)

// Sizes and JPEG qualities of the generated images.
const (
	photoPixels    = 2048 // the longer side
	photoQuality   = 85
	previewPixels  = 640
	previewQuality = 75
	blurPixels     = 100
)

// Errors returned by [Decode]. The file can still be sent, but without a preview.
var (
	ErrFormat   = errors.New("the file is not a valid JPEG, PNG, GIF or WebP image")
	ErrTooLarge = errors.New("the image is too large to decode safely")
)

// Picture is a decoded image, from which previews can be generated.
type Picture struct {
	Width, Height int // size of the source in pixels, after applying its Exif orientation

	pixels *image.RGBA // upright, at most photoPixels on each side
	isJPEG bool
	colors []byte // the JPEG segments with the source's color profile
}

// Decode decodes a JPEG, PNG, GIF or WebP image. For an animation, it decodes the first frame. Its errors match
// [ErrFormat] or [ErrTooLarge].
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
	if _, rgb := source.(*image.YCbCr); rgb { // a grayscale or CMYK profile would not match the RGB output
		p.colors = meta.colors
	}
	return p, nil
}

// Shrunk scales the photo down to at most 2,048 pixels on each side, and returns the resulting JPEG and its
// dimensions. It returns nil if the photo is already that small. It also returns nil if the source is not a JPEG,
// because recompression would degrade screenshots and animations.
func (p *Picture) Shrunk() (data []byte, width, height int) {
	if !p.isJPEG || max(p.Width, p.Height) <= photoPixels {
		return nil, 0, 0
	}
	plain := encodeJPEG(p.pixels, photoQuality)
	return bytes.Join([][]byte{plain[:2], p.colors, plain[2:]}, nil), p.pixels.Rect.Dx(), p.pixels.Rect.Dy()
}

// Preview returns a preview image of at most 640 pixels on each side and at most 128 KiB. The preview is a PNG if the
// source has transparency and the PNG is within that size limit. Otherwise it is a JPEG.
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

// Blur returns the image's ThumbHash in base64, for [chat.Attachment.Blur].
func (p *Picture) Blur() string {
	return base64.StdEncoding.EncodeToString(thumbHash(fit(p.pixels, blurPixels)))
}

func encodeJPEG(m *image.RGBA, quality int) []byte {
	var b bytes.Buffer
	_ = jpeg.Encode(&b, m, &jpeg.Options{Quality: quality}) // fails only on a write error or for more than 65,535 pixels per side
	return b.Bytes()
}

func onWhite(m *image.RGBA) *image.RGBA {
	out := image.NewRGBA(m.Rect)
	draw.Draw(out, m.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(out, m.Rect, m, m.Rect.Min, draw.Over)
	return out
}

// fit scales an image down until neither its width nor its height exceeds `side` pixels. It halves the size
// repeatedly, because the fast filter reads only four source pixels per output pixel and would skip pixels in a
// larger step.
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

// upright rotates and mirrors an image according to its Exif orientation (1 to 8).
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
