package sealed

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/hpke"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/chatnode/chatnode/chat"
)

const (
	ivBytes  = 12
	tagBytes = 16
)

// secret is the value that a wrapped key contains. All keys of a user or conversation are derived from a secret.
type secret [32]byte

// link is an older secret, encrypted with a newer one.
type link [ivBytes + len(secret{}) + tagBytes]byte

// must panics if err is not nil. It wraps calls that fail only for a wrong key length, which the types in this
// file rule out.
func must[T any](v T, err error) T {
	if err != nil {
		panic("sealed: " + err.Error())
	}
	return v
}

func random(b []byte) { _, _ = rand.Read(b) } // never fails: the runtime stops the process instead

func newSecret() *secret {
	s := new(secret)
	random(s[:])
	return s
}

// place identifies the position of a statement: the log that contains it and that log's preceding state. Derived and
// wrapped keys are bound to a place, so they cannot be reused elsewhere.
type place struct {
	conv   chat.ConvID
	before chat.Hash
}

func (p place) label(use string) []byte {
	return append(str8([]byte("chatnode "+use+" 1"), p.conv), p.before[:]...)
}

// derive derives the key for the given purpose from a secret that was created at the log position p.
func (p place) derive(s *secret, use string) [32]byte {
	return [32]byte(must(hkdf.Expand(sha256.New, s[:], string(p.label(use)), 32)))
}

func gcm(key [32]byte) cipher.AEAD { return must(cipher.NewGCM(must(aes.NewCipher(key[:])))) }

// encrypt returns a random IV followed by the AES-GCM ciphertext.
func encrypt(key [32]byte, plain, aad []byte) []byte {
	iv := make([]byte, ivBytes, ivBytes+len(plain)+tagBytes)
	random(iv)
	return gcm(key).Seal(iv, iv, plain, aad)
}

func decrypt(key [32]byte, b, aad []byte) ([]byte, bool) {
	if len(b) < ivBytes {
		return nil, false
	}
	plain, err := gcm(key).Open(nil, b[:ivBytes], b[ivBytes:], aad)
	return plain, err == nil
}

func (p place) link(s, older *secret) link {
	return link(encrypt(p.derive(s, "link"), older[:], p.before[:]))
}

// follow decrypts a link, which is an older secret encrypted with a newer one. It returns nil if decryption fails.
func (p place) follow(s *secret, l *link) *secret {
	older, ok := decrypt(p.derive(s, "link"), l[:], p.before[:])
	if !ok {
		return nil
	}
	return (*secret)(older)
}

func boxKey(private [32]byte) *ecdh.PrivateKey { return must(ecdh.X25519().NewPrivateKey(private[:])) }

func publicOf(k *ecdh.PrivateKey) [32]byte { return [32]byte(k.PublicKey().Bytes()) }

// box wraps a secret for a public key, which must have passed [usableBoxKey].
func (p place) box(s *secret, public [32]byte) string {
	to := must(hpke.DHKEM(ecdh.X25519()).NewPublicKey(public[:]))
	return encode(must(hpke.Seal(to, hpke.HKDFSHA256(), hpke.AES256GCM(), p.label("box"), s[:])))
}

// unbox unwraps a secret, and returns nil if decryption fails. Anyone can create a wrapped key that decrypts, so the
// caller must check the result against the signed check value or public key (invariant S3 in the package
// documentation).
func (p place) unbox(box string, k *ecdh.PrivateKey) *secret {
	b, ok := decode(box)
	if !ok {
		return nil
	}
	s, err := hpke.Open(must(hpke.NewDHKEMPrivateKey(k)), hpke.HKDFSHA256(), hpke.AES256GCM(), p.label("box"), b)
	if err != nil || len(s) != len(secret{}) {
		return nil
	}
	return (*secret)(s)
}

// Coordinates of points of small order, little-endian and without the highest bit.
var (
	smallOnBoth = []string{
		"0000000000000000000000000000000000000000000000000000000000000000",
		"0100000000000000000000000000000000000000000000000000000000000000",
		"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", // p − 1
		"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", // p
		"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", // p + 1
	}
	smallEd25519 = append([]string{
		"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
		"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
	}, smallOnBoth...)
	smallX25519 = append([]string{
		"e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
		"5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
	}, smallOnBoth...)
)

func among(small []string, point [32]byte) bool {
	point[31] &= 0x7f
	return slices.Contains(small, hex.EncodeToString(point[:]))
}

// usableBoxKey reports whether HPKE accepts an X25519 public key. An unusable key in a log would prevent all
// members from creating the next key.
func usableBoxKey(public [32]byte) bool { return !among(smallX25519, public) }

// verify checks an Ed25519 signature and rejects points of small order. If a public key is a point of small order, one
// signature is valid for every message, and libraries disagree on whether to accept it.
func verify(public [32]byte, message []byte, signature *[64]byte) bool {
	return !among(smallEd25519, public) && !among(smallEd25519, [32]byte(signature[:32])) && ed25519.Verify(public[:], message, signature[:])
}
