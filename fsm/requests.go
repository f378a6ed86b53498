package fsm

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// This file stores what the state machine remembers of each [Attempt]. The records form a hash table of fixed size, with one row per
// bucket, so their number is bounded without a counter.
const (
	slotBuckets      = 1024 // for each slot
	groupBuckets     = 16   // for the commands that have no routing key; these rare records leave only by eviction
	bucketRecordsMax = 32

	// resultKeptBytesMax is enough for a flag or a count, but not for user content, which would outlive its deletion here.
	resultKeptBytesMax = 8
)

type recordState uint8

const (
	subjectChanged      recordState = 1
	requestApplied      recordState = 2
	requestAppliedLarge recordState = 3 // without its result
	requestRejected     recordState = 4
)

// record is a remembered request, or the last change of a subject.
type record struct {
	digest         Digest
	state          recordState
	timeMS         int64
	origin, number uint64 // of the attempt that changed a subject
	data           []byte // of a request's result
}

// expired also covers the distant future, so that records do not stay for years after a wrong clock has been corrected.
func expired(timeMS, expiryMS, nowMS int64) bool {
	return max(expiryMS-timeMS, timeMS-nowMS) > RememberMS
}

type bucket struct {
	records   []record // oldest first
	evictedMS int64    // the time of the last record that had to make room; any subject without a record may have changed then
}

// Walk implements [Walker].
func (b *bucket) Walk(f *Codec) {
	List(f, 1, &b.records, bucketRecordsMax, func(r *record, f *Codec) {
		Hash(f, 1, r.digest[:])
		Uint(f, 2, &r.state, uint64(requestRejected))
		Uint(f, 3, &r.timeMS, timeMaxMS)
		Uint(f, 4, &r.origin, math.MaxUint64)
		Uint(f, 5, &r.number, math.MaxUint64)
		Bytes(f, 6, &r.data)
	})
	Uint(f, 2, &b.evictedMS, timeMaxMS)
}

// find returns the zero record if there is none.
func (b *bucket) find(d Digest) record {
	if i := slices.IndexFunc(b.records, func(r record) bool { return r.digest == d }); i >= 0 {
		return b.records[i]
	}
	return record{}
}

// prune removes the expired records, and reports whether there were any.
func (b *bucket) prune(expiryMS, nowMS int64) bool {
	before := len(b.records)
	b.records = slices.DeleteFunc(b.records, func(r record) bool { return expired(r.timeMS, expiryMS, nowMS) })
	return len(b.records) < before
}

func decodeBucket(key, val []byte) (bucket, error) {
	body, err := VerifyChecksum(key, val)
	if err != nil {
		return bucket{}, err
	}
	b, err := Read[bucket](body)
	if err != nil || len(b.records) == 0 {
		return b, chat.E("read requests", chat.Corrupt, "a stored row of remembered requests is malformed", err)
	}
	return b, nil
}

func readBucket(r Reader, key []byte) (bucket, error) {
	val, ok, err := r.Get(key)
	if err != nil || !ok {
		return bucket{}, err
	}
	return decodeBucket(key, val)
}

func writeBucket(w Writer, key []byte, b bucket) error {
	if len(b.records) == 0 {
		return w.Delete(key)
	}
	return w.Set(key, AppendChecksum(key, Write(nil, b)))
}

// memory is the hash table of one slot, or that of the whole Raft group.
type memory struct {
	tx      *Tx
	prefix  []byte
	buckets uint16
}

func memoryOf(tx *Tx, key string, keyed bool) memory {
	if keyed {
		return memory{tx, AppendSlot(AppendPrefix(nil, tx.Group, AreaRequest), shard.SlotOf(key)), slotBuckets}
	}
	return memory{tx, groupMemoryPrefix(tx.Group), groupBuckets}
}

func groupMemoryPrefix(group uint32) []byte { return append(AppendPrefix(nil, group, AreaGroup), 'Q') }

func bucketOf(d Digest, buckets uint16) uint16 { return binary.BigEndian.Uint16(d[:]) % buckets }

func (m memory) key(d Digest) []byte {
	return binary.BigEndian.AppendUint16(slices.Clip(m.prefix), bucketOf(d, m.buckets))
}

// read returns the bucket of a digest. Expired records count until [ForgetRequests] removes them, so a brief jump of the clock loses none.
func (m memory) read(d Digest) (bucket, error) { return readBucket(m.tx.W, m.key(d)) }

// add stores a record with the current time.
func (m memory) add(r record) error {
	b, err := m.read(r.digest)
	if err != nil {
		return err
	}
	r.timeMS = m.tx.TimeMS
	b.records = append(slices.DeleteFunc(b.records, func(old record) bool { return old.digest == r.digest }), r)
	if len(b.records) > bucketRecordsMax {
		b.evictedMS, b.records = b.records[0].timeMS, b.records[1:]
	}
	return writeBucket(m.tx.W, m.key(r.digest), b)
}

// Bucket identifies a row of remembered requests: it is the part of the key that follows [AreaRequest].
type Bucket uint32

func (b Bucket) key(group uint32) []byte {
	return binary.BigEndian.AppendUint32(AppendPrefix(nil, group, AreaRequest), uint32(b))
}

// forgetBucketsMax limits the rows that one [ForgetRequests] covers.
const forgetBucketsMax = 1024

// ForgetRequests removes the records that have expired. It skips the slots that the group does not serve.
type ForgetRequests struct {
	Buckets  []Bucket
	ExpiryMS int64 // see [Tx.Expiry]
}

// Tag implements [Command].
func (ForgetRequests) Tag() Tag { return TagForgetRequests }

// AppendBody implements [Command].
func (c ForgetRequests) AppendBody(b []byte) []byte { return Write(b, c) }

// Walk implements [Walker].
func (c *ForgetRequests) Walk(f *Codec) {
	List(f, 1, &c.Buckets, forgetBucketsMax, func(b *Bucket, f *Codec) { Uint(f, 1, b, math.MaxUint32) })
	Uint(f, 2, &c.ExpiryMS, timeMaxMS)
}

func (b *Tx) forgetRequests(body []byte) error {
	c, err := Read[ForgetRequests](body)
	if err != nil {
		return err
	}
	for _, id := range c.Buckets {
		key := id.key(b.Group)
		if slot, _ := bySlot(key[GroupBytes+1:]); !b.holding.Serves(slot) {
			continue
		}
		row, err := readBucket(b.W, key)
		if err == nil && row.prune(b.Expiry(c.ExpiryMS), b.TimeMS) {
			err = writeBucket(b.W, key, row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// ExpiredRequests examines a limited number of rows, beginning with the bucket `from`, and returns the command that removes their expired
// records. The result `next` is where to continue, or 0 after the last row.
func ExpiredRequests(r Reader, group uint32, from Bucket, expiryMS, nowMS int64) (c ForgetRequests, next Bucket, err error) {
	c.ExpiryMS = expiryMS
	examined := 0
	err = r.Scan(from.key(group), AppendPrefix(nil, group, AreaRequest+1), false, func(key, val []byte) (bool, error) {
		row, err := decodeBucket(key, val)
		if err != nil {
			return false, err
		}
		id := Bucket(binary.BigEndian.Uint32(key[len(key)-4:]))
		if examined++; examined > forgetBucketsMax {
			next = id
			return false, nil
		}
		if row.prune(expiryMS, nowMS) {
			c.Buckets = append(c.Buckets, id)
		}
		return true, nil
	})
	return c, next, err
}

// VerifyRequests checks that every row of remembered requests is well-formed, and that its records are in the right bucket.
func VerifyRequests(r Reader, group uint32) error {
	verify := func(prefix []byte, keyBytes int, buckets uint16) error {
		end := slices.Clone(prefix)
		end[len(end)-1]++
		return r.Scan(prefix, end, false, func(key, val []byte) (bool, error) {
			row, err := decodeBucket(key, val)
			misplaced := func(r record) bool { return bucketOf(r.digest, buckets) != binary.BigEndian.Uint16(key[len(key)-2:]) }
			if err == nil && (len(key) != len(prefix)+keyBytes || slices.ContainsFunc(row.records, misplaced)) {
				err = chat.E("verify requests", chat.Corrupt, "a remembered request is stored under the wrong key", nil)
			}
			return true, err
		})
	}
	if err := verify(groupMemoryPrefix(group), 2, groupBuckets); err != nil {
		return err
	}
	return verify(AppendPrefix(nil, group, AreaRequest), 4, slotBuckets)
}
