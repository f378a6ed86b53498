package auth

import (
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"
)

// The cluster must be able to read some of the secrets that it stores, such as those of authenticator apps and webhooks. They are sealed
// with a storage key, which is derived from the auth secret, so that a backup alone does not reveal them (ADR 0141).

const (
	sealedPrefix     = "sealed:" // followed by the fingerprint, a colon, and the salt and ciphertext in base64
	fingerprintChars = 8
	sealedSaltBytes  = 16
)

// StorageKey seals stored secrets. It cannot sign tokens, and does not depend on the audience.
type StorageKey [sha256.Size]byte

func storageKeyOf(secret []byte) StorageKey {
	return StorageKey(hash(secret, "\x00chatnode\x00storage key", nil))
}

func (k StorageKey) fingerprint() string {
	return hex.EncodeToString(hash(k[:], "fingerprint", nil))[:fingerprintChars]
}

func (k StorageKey) box(salt []byte) cipher.AEAD { return boxOf(k[:], salt) }

func hash(key []byte, label string, data []byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write(slices.Concat([]byte(label), []byte{0}, data)) // writing to a hash never fails
	return h.Sum(nil)
}

// StorageKey returns the storage key of the signing secret.
func (s *HS256) StorageKey() StorageKey { return s.storage[0] }

// WithFormerKeys returns a copy of s that also opens what the given keys have sealed. It accepts no additional tokens.
func (s *HS256) WithFormerKeys(former []StorageKey) *HS256 {
	next := *s
	next.storage = slices.Concat(s.storage, former)
	return &next
}

// Fingerprint identifies the signing secret; see [Principal.Signer].
func (s *HS256) Fingerprint() string { return s.fingerprints[0] }

// Withdrawn reports whether a fingerprint belongs to a secret that s does not accept. It returns false for "".
func (s *HS256) Withdrawn(signer string) bool {
	return signer != "" && !slices.Contains(s.fingerprints, signer)
}

// Adopt returns the fingerprint to store with something that the holder of a secret has set up. The signing secret takes over from every
// other accepted secret, so that a rotation stops nothing. It never takes over from a withdrawn one, which may have leaked.
func (s *HS256) Adopt(signer string) string {
	if signer == "" || s.Withdrawn(signer) {
		return signer
	}
	return s.Fingerprint()
}

// signerOf returns the fingerprint of the secret whose key has signed a token that is already verified.
func (s *HS256) signerOf(signed func(key []byte) bool) string {
	for i, key := range s.keys.Keys {
		if signed(key.([]byte)) {
			return s.fingerprints[i]
		}
	}
	return s.Fingerprint()
}

// SealStored encrypts a secret for storage. The result is the same every time, so that a retried command equals its first attempt.
func (s *HS256) SealStored(purpose, plain string) string {
	key := s.StorageKey()
	salt := hash(key[:], "salt "+purpose, []byte(plain))[:sealedSaltBytes]
	box := key.box(salt)
	sealed := box.Seal(slices.Clone(salt), make([]byte, box.NonceSize()), []byte(plain), []byte(purpose))
	return sealedPrefix + s.Fingerprint() + ":" + base64.RawURLEncoding.EncodeToString(sealed)
}

// OpenStored reverses [HS256.SealStored]. It returns a secret that is not sealed as it is. ok is false if s lacks the storage key.
func (s *HS256) OpenStored(purpose, stored string) (plain string, ok bool) {
	rest, isSealed := strings.CutPrefix(stored, sealedPrefix)
	if !isSealed {
		return stored, true
	}
	fingerprint, text, _ := strings.Cut(rest, ":")
	sealed, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(sealed) < sealedSaltBytes {
		return "", false
	}
	for _, key := range s.storage {
		if key.fingerprint() != fingerprint {
			continue
		}
		box := key.box(sealed[:sealedSaltBytes])
		if b, err := box.Open(nil, make([]byte, box.NonceSize()), sealed[sealedSaltBytes:], []byte(purpose)); err == nil {
			return string(b), true
		}
	}
	return "", false
}

// ResealStored returns a stored secret as the signing secret seals it. If it cannot be opened, it is returned as it is, and ok is false.
func (s *HS256) ResealStored(purpose, stored string) (resealed string, ok bool) {
	plain, ok := s.OpenStored(purpose, stored)
	if !ok || stored == "" {
		return stored, ok
	}
	return s.SealStored(purpose, plain), true
}
