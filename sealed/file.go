package sealed

import (
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"math/bits"
	"sync"

	"github.com/chatnode/chatnode/chat"
)

const (
	pieceBytes  = 64 << 10
	storedPiece = pieceBytes + tagBytes
)

// ErrChanged is returned by the reader from [SealFile] if the source returns different bytes when a chunk is
// read again.
const ErrChanged Reason = "the file has changed while it was read"

// padded rounds a file size up by less than one sixteenth, to hide the exact length of a file.
func padded(size int64) int64 {
	step := int64(1) << max(0, bits.Len64(uint64(size))-5)
	return (size + step - 1) / step * step
}

func pieces(size int64) int64 { return max(1, (padded(size)+pieceBytes-1)/pieceBytes) }

// StoredSize returns the size of the ciphertext for a file of the given size in bytes, including padding and
// authentication tags.
func StoredSize(size int64) int64 { return padded(size) + pieces(size)*tagBytes }

// pieceIV returns the IV for a chunk. It encodes the chunk's number and marks the last chunk, so that reordering
// and truncation are detected.
func pieceIV(piece, size int64) []byte {
	iv := make([]byte, ivBytes)
	binary.BigEndian.PutUint64(iv[3:], uint64(piece))
	if piece == pieces(size)-1 {
		iv[ivBytes-1] = 1
	}
	return iv
}

// NewFileKey generates a random key. Use each key for only one file.
func NewFileKey() [32]byte { return *newSecret() }

// FileKey derives a file key from the device's private key, the upload ID and the hash of the plaintext (the
// parameter `sum`). The same inputs give the same key, so an interrupted upload can be resumed, and different
// contents never share a key.
func (d *Device) FileKey(upload chat.ClientID, sum []byte) [32]byte {
	mac := hmac.New(sha256.New, d.sign.Seed())
	mac.Write(append(append([]byte("chatnode file key 1"), upload[:]...), sum...))
	return [32]byte(mac.Sum(nil))
}

// SealFile returns a reader for the encrypted form of `data`. The parameter `size` is the length of the plaintext in
// bytes. The ciphertext has [StoredSize] bytes. The reader supports random access and is safe for concurrent use.
func SealFile(key [32]byte, data io.ReaderAt, size int64) io.ReaderAt {
	return &fileSealer{aead: gcm(key), data: data, size: size, tags: make(map[int64][tagBytes]byte)}
}

type fileSealer struct {
	aead cipher.AEAD
	data io.ReaderAt
	size int64

	mu     sync.Mutex               // guards all below
	tags   map[int64][tagBytes]byte // tags of the chunks encrypted so far; used to refuse IV reuse with different plaintext
	piece  []byte                   // the last encrypted chunk, cached because callers read less than a chunk at a time
	number int64
}

func (f *fileSealer) ReadAt(p []byte, at int64) (n int, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for n < len(p) {
		if at < 0 || at >= StoredSize(f.size) {
			return n, io.EOF
		}
		if err := f.seal(at / storedPiece); err != nil {
			return n, err
		}
		copied := copy(p[n:], f.piece[at%storedPiece:])
		n, at = n+copied, at+int64(copied)
	}
	return n, nil
}

func (f *fileSealer) seal(number int64) error {
	if f.piece != nil && f.number == number {
		return nil
	}
	from := number * pieceBytes
	plain := make([]byte, min(pieceBytes, padded(f.size)-from), storedPiece)
	if data := plain[:max(0, min(pieceBytes, f.size-from))]; len(data) > 0 {
		if n, err := f.data.ReadAt(data, from); n < len(data) {
			return err
		}
	}
	piece := f.aead.Seal(plain[:0], pieceIV(number, f.size), plain, nil)
	tag := [tagBytes]byte(piece[len(piece)-tagBytes:])
	if was, again := f.tags[number]; again && was != tag {
		return ErrChanged
	}
	f.tags[number], f.piece, f.number = tag, piece, number
	return nil
}

// OpenFile returns a writer that decrypts the ciphertext written to it and writes the plaintext to w. The parameter
// `size` is the length of the plaintext. Write and Close return [ErrMalformed] if the ciphertext is modified or
// incomplete.
//
// The caller must also check the SHA-256 of the ciphertext against the signed message, because any member who
// has the key can produce a different valid ciphertext.
func OpenFile(key [32]byte, size int64, w io.Writer) io.WriteCloser {
	return &fileOpener{aead: gcm(key), size: size, to: w}
}

type fileOpener struct {
	aead   cipher.AEAD
	size   int64
	to     io.Writer
	piece  []byte
	number int64
}

func (f *fileOpener) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		if f.number == pieces(f.size) {
			return 0, ErrMalformed
		}
		from := f.number * pieceBytes
		whole := int(min(pieceBytes, padded(f.size)-from)) + tagBytes
		n := min(len(rest), whole-len(f.piece))
		f.piece, rest = append(f.piece, rest[:n]...), rest[n:]
		if len(f.piece) < whole {
			break
		}
		plain, err := f.aead.Open(f.piece[:0], pieceIV(f.number, f.size), f.piece, nil)
		data := max(0, min(pieceBytes, f.size-from))
		if err != nil || !allZero(plain[data:]) {
			return 0, ErrMalformed
		}
		if _, err := f.to.Write(plain[:data]); err != nil {
			return 0, err
		}
		f.piece, f.number = f.piece[:0], f.number+1
	}
	return len(p), nil
}

func (f *fileOpener) Close() error {
	if f.number != pieces(f.size) {
		return ErrMalformed
	}
	return nil
}
