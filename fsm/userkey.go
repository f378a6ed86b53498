package fsm

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// UserKey is a compact stand-in for a user ID, for requests that list many users. It consists of the ID's 12-bit slot followed
// by 52 bits of the ID's SHA-256 hash. The hash makes it impractical to choose an ID that has the same UserKey as another
// user's ID.
type UserKey uint64

const userKeySumBits = 52

// KeyOfUser returns the UserKey of a user ID.
func KeyOfUser(u chat.UserID) UserKey {
	sum := sha256.Sum256([]byte(u))
	return userKeyOf(xxhash.Sum64String(string(u)), sum[:])
}

// PlaceKey returns the key prefix for an ID: group u32 ‖ area u8 ‖ hash64 u64 ‖ the first 8 bytes of the ID's SHA-256.
// The first 12 bits of hash64 are the slot, so each slot is one contiguous key range.
func PlaceKey(group uint32, area byte, id string) []byte {
	sum := sha256.Sum256([]byte(id))
	k := binary.BigEndian.AppendUint64(AppendPrefix(make([]byte, 0, 32), group, area), xxhash.Sum64String(id))
	return append(k, sum[:8]...)
}

// KeyAt returns the UserKey of the user whose rows have the given key prefix.
func KeyAt(place [16]byte) UserKey { return userKeyOf(binary.BigEndian.Uint64(place[:]), place[8:]) }

func userKeyOf(hash uint64, sum []byte) UserKey {
	const low = 1<<userKeySumBits - 1
	return UserKey(hash&^low | binary.BigEndian.Uint64(sum)&low)
}

// Slot returns the slot of the user.
func (k UserKey) Slot() uint16 { return uint16(k >> userKeySumBits) }

// WalkUserKeys encodes or decodes a list of user keys.
func WalkUserKeys(c *flat.Codec, keys *[]UserKey, most int) {
	var b [8]byte
	for i := range flat.List(c, keys, most) {
		binary.BigEndian.PutUint64(b[:], uint64((*keys)[i]))
		c.Fixed(b[:])
		if k := UserKey(binary.BigEndian.Uint64(b[:])); k != (*keys)[i] { // do not modify the list when encoding, because it may be shared
			(*keys)[i] = k
		}
	}
}
