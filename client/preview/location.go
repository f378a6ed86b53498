package preview

import (
	"fmt"
	"io"

	"github.com/chatnode/chatnode/internal/content/geotag"
)

// Location is the outcome of [WithoutLocation].
type Location int

// Outcomes of [WithoutLocation].
const (
	LocationNotFound  Location = iota // no location was found, or the file is not a photo or video in a supported format
	LocationRemoved                   // a location was removed, and there is no sign of another one
	LocationMayRemain                 // the file may still have a location, such as the GPS track of an action camera
)

// RemoveLocation is like [WithoutLocation], but modifies data in place. It reports whether the outcome is [LocationRemoved].
func RemoveLocation(data []byte) (found bool) { return geotag.Remove(data) == geotag.Removed }

// WithoutLocation returns a view of a photo or video from which the GPS location is erased. The view has the same size as the file, and
// the pixels and the orientation do not change. Only metadata of a video is held in memory, so a video may have any size.
//
// It supports JPEG (including motion photos), PNG, GIF, WebP, HEIC, AVIF, JPEG XL, TIFF, most camera raw formats, MP4, QuickTime and
// Matroska (WebM). Other files are returned unchanged.
func WithoutLocation(file io.ReaderAt, size int64) (io.ReaderAt, Location, error) {
	view, outcome, err := geotag.Without(file, size)
	if err != nil {
		return nil, LocationMayRemain, fmt.Errorf("cannot read the file to remove its location: %w", err)
	}
	return view, Location(outcome), nil
}
