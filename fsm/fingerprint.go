package fsm

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
)

// Fingerprint returns a hash of all rows of a Raft group that stores conversations, and verifies each row's checksum. The hash
// excludes the group ID. Replicas at the same Raft log index have the same fingerprint, because the rows depend only on the log
// (invariant F1).
func Fingerprint(r Reader, group uint32) (chat.Hash, error) {
	sum := sha256.New()
	var size [8]byte
	err := r.Scan(AppendPrefix(nil, group, AreaGroup), AppendPrefix(nil, group, AreaEnd), false, func(k, val []byte) (bool, error) {
		if _, err := VerifyChecksum(k, val); err != nil {
			return false, err
		}
		binary.BigEndian.PutUint32(size[:], uint32(len(k)-GroupBytes))
		binary.BigEndian.PutUint32(size[4:], uint32(len(val)))
		sum.Write(size[:])
		sum.Write(k[GroupBytes:])
		sum.Write(val)
		return true, nil
	})
	return chat.Hash(sum.Sum(nil)), err
}
