package mattermost

import (
	"bytes"
	"image/color"
	"image/png"
	"io"
	"slices"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// For a user without a picture, Mattermost draws an initial on a plain square. It stores and exports that like an uploaded picture.
const (
	initialSide     = 128
	initialBytesMax = 16 << 10
)

var initialBackgrounds = []color.RGBA{
	{0xc5, 0x08, 0x7e, 0xff}, {0xe3, 0xcf, 0x12, 0xff}, {0x1c, 0xb5, 0x69, 0xff}, {0x23, 0xbc, 0xe0, 0xff},
	{0x74, 0x31, 0xc4, 0xff}, {0xc5, 0x13, 0x13, 0xff}, {0xfa, 0x86, 0x06, 0xff}, {0x7b, 0xc9, 0x47, 0xff},
}

// picture returns the profile picture at a path in the export, or nil if the user has not uploaded one.
func (x *export) picture(reference string) *source.File {
	if reference == "" {
		return nil
	}
	content := x.findFile(reference)
	if content != nil && isInitial(content) {
		return nil
	}
	return &source.File{Content: content}
}

// isInitial reports whether an image has the size of a generated one, and a border in one of their colors. It ignores errors, which the
// importer reports when it reads the picture.
func isInitial(f *archive.File) bool {
	r, err := f.Open()
	if err != nil {
		return false
	}
	defer r.Close()
	data, _ := io.ReadAll(io.LimitReader(r, initialBytesMax))
	if size, _ := png.DecodeConfig(bytes.NewReader(data)); size.Width != initialSide || size.Height != initialSide {
		return false
	}
	m, err := png.Decode(bytes.NewReader(data))
	if err != nil {
		return false
	}
	at := func(x, y int) color.Color { return color.RGBAModel.Convert(m.At(x, y)) }
	background := at(0, 0)
	for i := range initialSide {
		border := []color.Color{at(i, 0), at(i, initialSide-1), at(0, i), at(initialSide-1, i)}
		if slices.ContainsFunc(border, func(c color.Color) bool { return c != background }) {
			return false
		}
	}
	return slices.ContainsFunc(initialBackgrounds, func(c color.RGBA) bool { return c == background })
}
