package geotag

import (
	"bytes"
	"testing"
)

// Every TIFF header of a crafted picture leads to a full directory. The vectors for real files are tested in client/preview.
func TestWorkIsBounded(t *testing.T) {
	crafted := append([]byte("\xff\xd8\xff"), bytes.Repeat([]byte("II*\x00\x08\x00\x00\x00"), 16<<10)...)
	var s scrubber
	s.exif(crafted)
	if s.visited > 2*visitedMax || Remove(crafted) != MayRemain {
		t.Errorf("visited %d entries, with the outcome %d", s.visited, Remove(crafted))
	}
}
