package backup

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"io"

	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// fileQueue holds attachment rows in a temporary file. The rows name conversations, users and hashes, so the file is encrypted with a key
// that exists only in memory. It is not safe for concurrent use.
type fileQueue struct {
	file    *tempFile
	key     cipher.Block
	encrypt cipher.Stream
	pending []byte // encoded rows that are not yet encrypted, each after its length; one row at a time would be slow to encrypt
}

const rowLengthBytes = 2

func (s *tempSpace) newQueue() *fileQueue {
	q := &fileQueue{file: s.newFile()}
	q.clear()
	return q
}

// clear empties the queue. It also replaces the key, because a key stream must not be used twice.
func (q *fileQueue) clear() {
	q.close()
	var key [32]byte
	rand.Read(key[:])
	q.key, _ = aes.NewCipher(key[:]) // fails only for a wrong length
	q.file, q.encrypt, q.pending = q.file.space.newFile(), q.keyStream(), q.pending[:0]
}

func (q *fileQueue) close() { q.file.close() }

func (q *fileQueue) keyStream() cipher.Stream {
	return cipher.NewCTR(q.key, make([]byte, aes.BlockSize))
}

func (q *fileQueue) add(f rows.File) {
	start := len(q.pending)
	q.pending = flat.Encode(append(q.pending, make([]byte, rowLengthBytes)...), f.Walk)
	binary.LittleEndian.PutUint16(q.pending[start:], uint16(len(q.pending)-start-rowLengthBytes))
	if len(q.pending) >= q.file.space.bufferBytes() {
		q.flush()
	}
}

func (q *fileQueue) flush() {
	q.encrypt.XORKeyStream(q.pending, q.pending)
	q.file.append(q.pending)
	q.pending = q.pending[:0]
}

// eachBatch passes the rows to the function `use`, some at a time, until it fails. The function must not keep the slice.
func (q *fileQueue) eachBatch(use func([]rows.File) error) error {
	q.flush()
	from := cipher.StreamReader{S: q.keyStream(), R: io.NewSectionReader(q.file, 0, q.file.size())}
	var encoded []byte
	var batch []rows.File
	for left := q.file.size(); left > 0; {
		more := make([]byte, min(left, int64(q.file.space.bufferBytes())))
		if _, err := io.ReadFull(from, more); err != nil {
			return err
		}
		left -= int64(len(more))
		encoded, batch = append(encoded, more...), batch[:0]
		for len(encoded) >= rowLengthBytes {
			end := rowLengthBytes + int(binary.LittleEndian.Uint16(encoded))
			if end > len(encoded) { // the row continues in the next read
				break
			}
			batch = append(batch, rows.File{})
			if !flat.Decode(encoded[rowLengthBytes:end], batch[len(batch)-1].Walk) {
				return errTempFileCorrupt
			}
			encoded = encoded[end:]
		}
		if err := use(batch); err != nil {
			return err
		}
	}
	if len(encoded) > 0 {
		return errTempFileCorrupt
	}
	return nil
}

var errTempFileCorrupt = errors.New("a temporary file is corrupt: check the disk of TMPDIR, and run the backup again")
