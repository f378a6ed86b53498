package customemoji

import (
	"bytes"
	"image"
	"image/gif"
	_ "image/jpeg" // for image.Decode
	"image/png"
	"io"

	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp" // for image.Decode

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/sniff"
)

const (
	originalBytesMax   = 8 << 20
	originalPixelsMax  = 16 << 20
	animationPixelsMax = 256 << 20 // of all frames, at one byte each

	scaledSide    = 128 // even an incompressible image of this size fits
	scaledSideMin = 32
)

// ReadImage reads and closes an image, and scales it down if it is too large for a custom emoji. Of the scaled images, only a GIF can stay
// animated.
func ReadImage(r io.ReadCloser) ([]byte, error) {
	defer r.Close()
	b, err := io.ReadAll(io.LimitReader(r, originalBytesMax+1))
	found := sniff.At(bytes.NewReader(b))
	if err != nil || len(b) <= chat.PictureBytesMax && max(found.Width, found.Height) <= chat.PictureSideMax {
		return b, err
	}
	unscalable := chat.E(op, chat.TooLarge,
		"the image is too large, and only a JPEG, PNG, GIF or still WebP file of up to 8 MiB and 16 megapixels can be scaled down: choose a smaller one", nil)
	c, format, err := image.DecodeConfig(bytes.NewReader(b))
	width, height := max(c.Width, found.Width, 1), max(c.Height, found.Height, 1) // a WebP frame can exceed its canvas
	if err != nil || len(b) > originalBytesMax || width > originalPixelsMax/height {
		return nil, unscalable
	}
	const nextFrame = "\x00," // the end of a block and the start of an image descriptor, so its count bounds the number of frames
	if format == "gif" && bytes.Count(b, []byte(nextFrame)) < animationPixelsMax/(width*height) {
		if small := scaleAnimation(b); small != nil {
			return small, nil
		}
	}
	from, _, err := image.Decode(bytes.NewReader(b))
	if err != nil {
		return nil, unscalable
	}
	to := image.NewRGBA(scaleRect(from.Bounds(), scaledSide, max(width, height, scaledSide)))
	draw.BiLinear.Scale(to, to.Rect, from, from.Bounds(), draw.Src, nil)
	var out bytes.Buffer
	err = png.Encode(&out, to)
	return out.Bytes(), err
}

// scaleRect multiplies a rectangle by num/den, and rounds outwards so that it cannot become empty.
func scaleRect(r image.Rectangle, num, den int) image.Rectangle {
	return image.Rectangle{Min: r.Min.Mul(num).Div(den), Max: r.Max.Mul(num).Add(image.Pt(den-1, den-1)).Div(den)}
}

// scaleAnimation returns a GIF that is small enough, or nil. It copies palette indexes, which preserves how the frames overlay each other.
func scaleAnimation(b []byte) []byte {
	all, err := gif.DecodeAll(bytes.NewReader(b))
	if err != nil {
		return nil
	}
	frames, canvas := all.Image, image.Rect(0, 0, all.Config.Width, all.Config.Height)
	longest := max(canvas.Dx(), canvas.Dy())
	for side := min(scaledSide, longest); side >= scaledSideMin; side = side * 3 / 4 {
		size := scaleRect(canvas, side, longest).Max
		all.Image, all.Config.Width, all.Config.Height = nil, size.X, size.Y
		for _, from := range frames {
			to := image.NewPaletted(scaleRect(from.Rect, side, longest), from.Palette)
			for y := to.Rect.Min.Y; y < to.Rect.Max.Y; y++ {
				for x := to.Rect.Min.X; x < to.Rect.Max.X; x++ {
					to.SetColorIndex(x, y, from.ColorIndexAt(max(x*longest/side, from.Rect.Min.X), max(y*longest/side, from.Rect.Min.Y)))
				}
			}
			all.Image = append(all.Image, to)
		}
		var out bytes.Buffer
		if gif.EncodeAll(&out, all) == nil && out.Len() <= chat.PictureBytesMax {
			return out.Bytes()
		}
	}
	return nil
}
