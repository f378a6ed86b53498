// Package preview prepares images for upload. It creates a small preview image, a ThumbHash placeholder to show
// while the preview loads, and a downscaled copy of a large photo. It can also remove the GPS location from a
// photo or video.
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

	_ "golang.org/x/image/webp" // for image.Decode

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/sniff"
)

// Decoding limits. They protect against decompression bombs: a file of a few kilobytes can declare gigabytes of
// pixels or thousands of passes.
const (
	SourceBytesMax = 64 << 20   // largest file that Decode accepts
	pixelsMax      = 52_000_000 // phone cameras produce 50 megapixels
	pixelsFree     = 4 << 20    // pixels that a file of any size may have
	pixelsPerByte  = 2048       // further pixels for each byte of the file; only a blank image compresses better
	scansMax       = 64         // scans in a progressive JPEG; encoders write about 10
)

// Sizes and JPEG qualities of the generated images.
const (
	photoQuality   = 85
	previewQuality = 75
	blurPixels     = 100
	avatarSide     = 512 // as in the web client
)

// Errors returned by [Decode]. The file can still be sent, but without a preview.
var (
	ErrFormat   = errors.New("the file is not a valid JPEG, PNG, GIF or WebP image")
	ErrTooLarge = errors.New("the image is too large to decode safely")
)

// Picture is a decoded image, from which previews can be generated.
type Picture struct {
	Width, Height int // size of the source in pixels, after applying its Exif orientation

	pixels *image.RGBA // upright, scaled by photoScale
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
	found := sniff.At(bytes.NewReader(data)) // DecodeConfig reports only the canvas of a WebP file, which may be smaller than its frame
	pixels := max(int64(size.Width)*int64(size.Height), int64(found.Width)*int64(found.Height))
	if format == "webp" && found.Width == 0 {
		return nil, ErrFormat
	}
	if len(data) > SourceBytesMax || pixels > min(pixelsMax, pixelsFree+pixelsPerByte*int64(len(data))) || meta.scans > scansMax {
		return nil, ErrTooLarge
	}
	source, _, err := image.Decode(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFormat, err)
	}
	if source.Bounds().Empty() {
		return nil, ErrFormat
	}
	orientation, scaled := sniff.Orientation(bytes.NewReader(data)), resize(source, photoScale(source.Bounds().Size()))
	p := &Picture{Width: size.Width, Height: size.Height, pixels: upright(scaled, orientation), isJPEG: format == "jpeg"}
	if transposes(orientation) {
		p.Width, p.Height = p.Height, p.Width
	}
	if _, rgb := source.(*image.YCbCr); rgb { // a grayscale or CMYK profile would not match the RGB output
		p.colors = meta.colors
	}
	return p, nil
}

// Shrunk scales the photo down to 2,048 pixels on the longer side, but not below 1,080 pixels on the shorter side, so
// that a panorama or a long screenshot stays readable. It returns the resulting JPEG and its dimensions.
//
// It returns nil if the photo is already that small. It also returns nil if the source is not a JPEG,
// because recompression would degrade screenshots and animations.
func (p *Picture) Shrunk() (data []byte, width, height int) {
	if !p.isJPEG || p.pixels.Rect.Size() == image.Pt(p.Width, p.Height) {
		return nil, 0, 0
	}
	plain := encodeJPEG(p.pixels, photoQuality)
	return bytes.Join([][]byte{plain[:2], p.colors, plain[2:]}, nil), p.pixels.Rect.Dx(), p.pixels.Rect.Dy()
}

// Preview returns a preview image of at most 128 KiB. It has 840 pixels on the longer side, or up to 1,280 if the image
// is very tall or wide. The preview is a PNG if the source has transparency, and otherwise a JPEG.
func (p *Picture) Preview() []byte {
	for small := resize(p.pixels, previewScale(p.pixels.Rect.Size())); ; small = resize(small, 0.75) {
		if data := encodePreview(small); len(data) <= chat.PreviewBytesMax {
			return data
		}
	}
}

// Avatar returns the central square of the image, within the limits for the avatar of a user or conversation.
func (p *Picture) Avatar() []byte {
	size := p.pixels.Rect.Size()
	side := min(size.X, size.Y)
	square := image.Rect(0, 0, side, side).Add(size.Sub(image.Pt(side, side)).Div(2))
	for small := resize(p.pixels.SubImage(square), scaleTo(square.Size(), avatarSide, 0)); ; small = resize(small, 0.75) {
		if data := encodePreview(small); len(data) <= chat.PictureBytesMax {
			return data
		}
	}
}

// encodePreview never fills in a background, because a drawing of the same color would become invisible.
func encodePreview(m *image.RGBA) []byte {
	if m.Opaque() {
		return encodeJPEG(m, previewQuality)
	}
	var b bytes.Buffer
	_ = png.Encode(&b, m) // fails only on a write error or for an empty image
	return b.Bytes()
}

// Blur returns the image's ThumbHash in base64, for [chat.Attachment.Blur].
func (p *Picture) Blur() string {
	return base64.StdEncoding.EncodeToString(thumbHash(resize(p.pixels, scaleTo(p.pixels.Rect.Size(), blurPixels, 0))))
}

func encodeJPEG(m *image.RGBA, quality int) []byte {
	var b bytes.Buffer
	_ = jpeg.Encode(&b, m, &jpeg.Options{Quality: quality}) // fails only on a write error or for more than 65,535 pixels per side
	return b.Bytes()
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
