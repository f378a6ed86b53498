package shard

import (
	"encoding/binary"
	"fmt"
	"iter"

	"github.com/cespare/xxhash/v2"
	"google.golang.org/protobuf/encoding/protowire"
)

const (
	chunkBytes     = 1024 // on average
	chunkSumBytes  = 4
	chunksMax      = 1 << 14 // in a signature
	deltaHeadBytes = 8
)

// Chunked is an encoded [Map] that is cut into chunks, so that a process can fetch only the chunks that it lacks. As in rsync, the
// receiver sends the checksums of its chunks. The sender therefore needs no earlier map, which it would often lack: while
// replicas move, each process skips different epochs.
type Chunked struct {
	encoded []byte
	bounds  []int // chunk i is encoded[bounds[i]:bounds[i+1]]
	sums    []byte
}

// Chunk cuts an encoded map into chunks. It keeps the slice.
func Chunk(encoded []byte) *Chunked {
	c := &Chunked{encoded: encoded, bounds: []int{0}}
	for end := range chunkEnds(encoded) {
		c.sums = binary.LittleEndian.AppendUint32(c.sums, uint32(xxhash.Sum64(encoded[c.bounds[len(c.bounds)-1]:end])>>32))
		c.bounds = append(c.bounds, end)
	}
	return c
}

// chunkEnds lets the content of each field decide whether a chunk ends with it, so that a change leaves all other chunks as they are.
// The epoch always ends a chunk, because it always changes.
func chunkEnds(b []byte) iter.Seq[int] {
	return func(yield func(int) bool) {
		for at := 0; at < len(b); {
			num, _, n := protowire.ConsumeField(b[at:])
			if n < 0 {
				n = len(b) - at
			}
			ends := num == mapEpoch || xxhash.Sum64(b[at:at+n])%chunkBytes < uint64(n)
			if at += n; (ends || at == len(b)) && !yield(at) {
				return
			}
		}
	}
}

// Encoded returns the whole map.
func (c *Chunked) Encoded() []byte { return c.encoded }

// Signature returns the checksums of the chunks, for [Chunked.Delta].
func (c *Chunked) Signature() []byte { return c.sums[:min(len(c.sums), chunksMax*chunkSumBytes)] }

// Delta encodes this map for the process that sent the signature of its own map:
//
//	xxhash of the map u64 ‖ any number of (first uvarint ‖ count uvarint ‖ length uvarint ‖ bytes)
//
// Each element copies count chunks from the receiver's map, and then adds its own bytes.
func (c *Chunked) Delta(signature []byte) []byte {
	places := make(map[uint32]int)
	for i := min(len(signature)/chunkSumBytes, chunksMax) - 1; i >= 0; i-- {
		places[binary.LittleEndian.Uint32(signature[i*chunkSumBytes:])] = i
	}
	sum := func(sums []byte, i int) uint32 { return binary.LittleEndian.Uint32(sums[i*chunkSumBytes:]) }
	delta, chunks := binary.LittleEndian.AppendUint64(nil, xxhash.Sum64(c.encoded)), len(c.bounds)-1
	for i := 0; i < chunks; {
		first, count := places[sum(c.sums, i)], 0
		for ; i < chunks && first+count < len(signature)/chunkSumBytes && sum(signature, first+count) == sum(c.sums, i); i++ {
			count++
		}
		from := c.bounds[i]
		for ; i < chunks; i++ {
			if _, has := places[sum(c.sums, i)]; has {
				break
			}
		}
		delta = binary.AppendUvarint(binary.AppendUvarint(delta, uint64(first)), uint64(count))
		delta = protowire.AppendBytes(delta, c.encoded[from:c.bounds[i]])
	}
	return delta
}

var errDelta = fmt.Errorf("%w: the difference does not match this process's map", errMap)

// Patch returns the encoded map that a delta against this map describes. It fails if two different chunks had the same checksum,
// and the caller must then fetch the whole map.
func (c *Chunked) Patch(delta []byte) ([]byte, error) {
	if len(delta) < deltaHeadBytes {
		return nil, errDelta
	}
	out, chunks := make([]byte, 0, len(c.encoded)+len(delta)), uint64(len(c.bounds)-1)
	for b := delta[deltaHeadBytes:]; len(b) > 0; {
		first, n := binary.Uvarint(b)
		if n <= 0 || first > chunks {
			return nil, errDelta
		}
		count, m := binary.Uvarint(b[n:])
		if m <= 0 || count > chunks-first {
			return nil, errDelta
		}
		copied := c.encoded[c.bounds[first]:c.bounds[first+count]]
		added, k := protowire.ConsumeBytes(b[n+m:])
		if k < 0 || len(out)+len(copied)+len(added) > EncodedBytesMax {
			return nil, errDelta
		}
		out, b = append(append(out, copied...), added...), b[n+m+k:]
	}
	if xxhash.Sum64(out) != binary.LittleEndian.Uint64(delta) {
		return nil, errDelta
	}
	return out, nil
}
