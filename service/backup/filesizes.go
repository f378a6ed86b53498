package backup

import (
	"context"
	"crypto/sha256"
	"math/big"
	"strings"
)

// encryptionOverhead is an upper bound of what encryption has added to an object. The header grows with the number of recipients.
func encryptionOverhead(objectBytes int64) int64 { return min(objectBytes, 8<<10+objectBytes/4096) }

// LargeFileBytes returns a lower bound of the part of Files.Bytes that is in attachments of at least the given size. Manifests have only the
// total, so it is derived from the sizes of the objects that the backups reference.
func (pt *Point) LargeFileBytes(ctx context.Context, from int64) (uint64, error) {
	if pt.Files.Bytes == 0 {
		return 0, nil
	}
	sizes := fileSizes{from: from, encrypted: pt.Base.Key != nil || len(pt.keys) > 1}
	var seen big.Int // a bit for each object, because the walk may visit one twice
	err := pt.repo.objects.walk(ctx, filesDir, func(o object) error {
		switch number, referenced, err := pt.files.find(ctx, pt.repo, o.name); {
		case !referenced:
			return err
		case number < 0:
		case seen.Bit(number) == 0:
			seen.SetBit(&seen, number, 1)
		default:
			return nil
		}
		sizes.add(o)
		return nil
	})
	return sizes.largeBytes(pt.Files), err
}

// fileSizes adds up attachment objects. Several attachments with the same content share one.
type fileSizes struct {
	from      int64
	encrypted bool

	objects  int64 // without previews
	bytes    int64 // at least this much content is in the objects
	small    int64 // at most this much of it is in previews, and in attachments below `from`
	smallMax int64 // the largest of those attachments
}

func (s *fileSizes) add(o object) {
	least, preview := o.size, strings.HasSuffix(o.name, previewSuffix)
	if s.encrypted {
		least -= encryptionOverhead(o.size)
	}
	if preview {
		s.bytes, s.small = s.bytes+max(least-sha256.Size, 0), s.small+o.size
		return
	}
	s.objects, s.bytes = s.objects+1, s.bytes+least
	if least < s.from {
		s.small, s.smallMax = s.small+o.size, max(s.smallMax, o.size)
	}
}

// largeBytes assumes that the attachments without an object of their own repeat the small ones, as far as the totals allow.
func (s *fileSizes) largeBytes(all FileCount) uint64 {
	if s.objects == 0 { // nothing is known
		return 0
	}
	repeated := max(all.Bytes-s.bytes, 0)
	if repeats := max(all.Files-s.objects, 0); s.smallMax == 0 || repeats < repeated/s.smallMax {
		repeated = repeats * s.smallMax
	}
	return uint64(max(all.Bytes-s.small-repeated, 0))
}
