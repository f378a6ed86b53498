package auth

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"strings"
	"time"
)

// An API key does not expire, so it must remain valid after the secret that signed it is rotated. The cluster therefore stores
// a digest of each key, and accepts a key with an unknown signature if it finds the digest (ADR 0060).

const (
	keyRemembered  = time.Hour   // how long a [Verifier] caches an API key
	keyInDoubt     = time.Minute // the same, if its record cannot be read
	keyRandomBytes = 16
)

// NewKey returns a new API key for a bot. The key ends with random bytes, so that an attacker cannot reconstruct the key
// from a leaked auth secret.
func (s *HS256) NewKey(cluster string, t SessionToken) string {
	var random [keyRandomBytes]byte
	_, _ = rand.Read(random[:]) // never fails
	return s.NewKeyFrom(cluster, t, random)
}

// NewKeyFrom is like [HS256.NewKey] with the caller's random bytes, so that a retry can return the same key.
func (s *HS256) NewKeyFrom(cluster string, t SessionToken, random [16]byte) string {
	return s.SignValue(kindKey, cluster, append(t.encode(), random[:]...))
}

// ReleasedKeys returns the API keys that release 0.2.0 may have issued for a session, one for each accepted secret. Those keys
// contain no random bytes.
func (s *HS256) ReleasedKeys(cluster string, t SessionToken) (all []string) {
	for _, key := range s.keys.Keys {
		all = append(all, sign(key.([]byte), kindKey, cluster, t.encode()))
	}
	return all
}

// KeyDigest returns the hash under which the cluster records an API key. The hash covers the cluster ID, so a cluster
// that was restored from a backup accepts no old keys. That cluster cannot know which keys were revoked after the backup.
func KeyDigest(cluster, key string) string {
	sum := sha256.Sum256([]byte(cluster + "\x00" + key))
	return hex.EncodeToString(sum[:])
}

// keptKey verifies an API key whose signature matches no current auth secret. It looks for the key's hash among the
// hashes that the cluster has stored.
func (v *Verifier) keptKey(key string, now time.Time) (Principal, error) {
	b, err := base64.RawURLEncoding.Strict().DecodeString(strings.TrimPrefix(key, kindKey))
	if v.Kept == nil || err != nil || len(b) <= macBytes {
		return Principal{}, errForged
	}
	switch kept, err := v.Kept(key); {
	case err != nil:
		return Principal{}, err
	case !kept:
		return Principal{}, errForged
	}
	return decodeSession(b[macBytes:]).principal(now), nil
}

// signerOfKey returns the fingerprint of the secret that has signed a verified API key.
func (s *HS256) signerOfKey(cluster, key string) string {
	b, _ := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(key, kindKey))
	return s.signerOf(func(secret []byte) bool { return hmac.Equal(b[:macBytes], mac(secret, kindKey, cluster, b[macBytes:])) })
}

// detachKey makes a correctly signed API key independent of its secret, if the cluster has issued it. Any other key may have been forged
// with a leaked secret.
func (v *Verifier) detachKey(key string, p Principal, now time.Time) Principal {
	if v.Kept == nil {
		return p
	}
	switch kept, err := v.Kept(key); {
	case err != nil:
		p.Expires = now.Add(keyInDoubt)
	case kept:
		p.Signer = ""
	}
	return p
}

func (t SessionToken) principal(now time.Time) Principal {
	return Principal{User: t.User, Device: t.Device, Epoch: t.Epoch, Key: true, Scopes: Scopes(t.Scopes), Expires: now.Add(keyRemembered)}
}
