package launch

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Keys are what the nodes of a cluster share: the secret that signs tokens, and the
// join token.
type Keys struct {
	Secret     []byte
	SecretFile string
	TokenFile  string // path of the file that contains the join token
}

// NewKeys generates random keys for a cluster and writes them to files in dir.
func NewKeys(dir string) (Keys, error) {
	return WriteKeys(dir, random(32), random(20))
}

// WriteKeys writes the given keys to files in dir.
func WriteKeys(dir, secret, joinToken string) (Keys, error) {
	k := Keys{Secret: []byte(secret), SecretFile: filepath.Join(dir, "secret"), TokenFile: filepath.Join(dir, "join-token")}
	return k, errors.Join(os.WriteFile(k.SecretFile, k.Secret, 0o600), os.WriteFile(k.TokenFile, []byte(joinToken), 0o600))
}

func random(n int) string {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails: the runtime stops the process instead
	return hex.EncodeToString(b)
}

// Flags returns the flags that every node needs. The arguments `client` and `peer` are HOST:PORT addresses.
func (k Keys) Flags(id, dataDir, client, peer string) []string {
	return []string{
		"--node-id", id, "--data-dir", dataDir, "--listen-client", client, "--listen-peer", peer,
		"--auth-secret-file", k.SecretFile, "--join-token-file", k.TokenFile,
	}
}

// FrontendFlags returns the flags for a front-end that connects to the given peer addresses.
func (k Keys) FrontendFlags(id, client string, peers ...string) []string {
	return []string{
		"--node-id", id, "--listen-client", client, "--peer", strings.Join(peers, ","), "--auth-secret-file", k.SecretFile,
	}
}

// tokenLife is how long a token stays valid. It is long enough for any test run.
const tokenLife = 72 * time.Hour

// Token signs an HS256 token for a user; scope is "" or "admin".
func Token(secret []byte, user, scope string) string { return TokenAt(secret, user, scope, time.Now()) }

// TokenAt is like [Token], for a token that was issued at the given time.
func TokenAt(secret []byte, user, scope string, now time.Time) string {
	claims := map[string]any{"sub": user, "iat": now.Unix(), "exp": now.Add(tokenLife).Unix()}
	if scope != "" {
		claims["scope"] = scope
	}
	body, _ := json.Marshal(claims) // strings and integers
	enc := base64.RawURLEncoding
	text := enc.EncodeToString([]byte(`{"alg":"HS256","typ":"JWT"}`)) + "." + enc.EncodeToString(body)
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(text)) // writing to a hash cannot fail
	return text + "." + enc.EncodeToString(mac.Sum(nil))
}
