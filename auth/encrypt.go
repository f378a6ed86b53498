package auth

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
)

// saltBytes is the size of the salt from which each message's key is derived. A single key with random nonces would be safe for
// only 2³² messages.
const saltBytes = 24

// Encrypt encrypts and authenticates the given plaintext with AES-256-GCM, under a key derived from the secret. The result
// can be decrypted only with the same purpose, which prevents its reuse in another context.
func (s *HS256) Encrypt(purpose string, plain []byte) []byte {
	salt := make([]byte, saltBytes)
	_, _ = rand.Read(salt) // never fails
	box := boxOf(s.Seeds(purpose)[0], salt)
	return box.Seal(salt, make([]byte, box.NonceSize()), plain, nil)
}

// Decrypt reverses [HS256.Encrypt], trying the signing secret and all accepted secrets. ok is false if none of them matches.
func (s *HS256) Decrypt(purpose string, encrypted []byte) (plain []byte, ok bool) {
	if len(encrypted) < saltBytes {
		return nil, false
	}
	for _, seed := range s.Seeds(purpose) {
		box := boxOf(seed, encrypted[:saltBytes])
		if plain, err := box.Open(nil, make([]byte, box.NonceSize()), encrypted[saltBytes:], nil); err == nil {
			return plain, true
		}
	}
	return nil, false
}

// boxOf derives the cipher for one message. It ignores the errors of the crypto functions, which fail only for a key
// size that is never used here.
func boxOf(seed, salt []byte) cipher.AEAD {
	key, _ := hkdf.Key(sha256.New, seed, salt, "", 32)
	block, _ := aes.NewCipher(key)
	box, _ := cipher.NewGCM(block)
	return box
}
