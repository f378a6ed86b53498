package credentials

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/reload"
	"github.com/chatnode/chatnode/shard/store"
)

// Secrets holds the auth secrets that sign and verify the cluster's own tokens. Its methods that change the secrets may be called only
// during startup. After that, only the [reload.Watcher] changes them.
type Secrets struct {
	audience string
	verifier *auth.Verifier
	file     string
	cluster  string
	issuers  []*auth.Issuer

	former formerKeys

	mu        sync.Mutex // guards followers, and orders their calls
	followers []func(*auth.HS256)

	signer atomic.Pointer[auth.HS256]
	keyIDs atomic.Pointer[[]string]
}

// NewSecrets returns a Secrets that keeps verifier up to date. It has no secret until [Secrets.Load] is called.
func NewSecrets(audience string, verifier *auth.Verifier) *Secrets {
	return &Secrets{audience: audience, verifier: verifier}
}

// Load starts to use a secret that was read from file, which may be "", and the secrets in acceptFiles. It has all files watched. The
// secret is not read again here, because its file may be a pipe.
func (s *Secrets) Load(secret, file string, acceptFiles []string, watcher *reload.Watcher) error {
	accepted, err := reload.ReadFiles(acceptFiles)
	if err != nil {
		return fmt.Errorf("auth.accept_secret_files: %w", err)
	}
	s.file = file
	if file == "" {
		watcher.Watch("auth.accept_secret_files", acceptFiles, accepted, func(c [][]byte) error { return s.use([]byte(secret), c) })
	} else {
		contents := append([][]byte{[]byte(secret)}, accepted...)
		watcher.Watch("auth.secret_file", append([]string{file}, acceptFiles...), contents, func(c [][]byte) error {
			if _, odd := Weaknesses(string(c[0])); odd != nil {
				return odd
			}
			return s.use(c[0], c[1:])
		})
	}
	return s.use([]byte(secret), accepted)
}

// use signs tokens with secret from now on, and accepts tokens of secret and of the accepted secrets. Empty accepted secrets are ignored,
// so that operators can create their files ahead of a rotation.
func (s *Secrets) use(secret []byte, accepted [][]byte) error {
	accepted = slices.DeleteFunc(slices.Clone(accepted), func(b []byte) bool { return secretfile.Word(b) == "" })
	signer, err := auth.NewHS256(secret, s.audience, accepted...)
	if err != nil {
		return err
	}
	s.former.add(signer.StorageKey())
	s.mu.Lock()
	defer s.mu.Unlock()
	s.signer.Store(signer.WithFormerKeys(s.former.keys))
	s.updateVerifier()
	s.SetKeyIDs(secret, accepted...)
	for _, changed := range s.followers {
		changed(s.Signer())
	}
	return nil
}

// Follow calls changed with the current secrets, and again whenever they change. It may be called at any time after [Secrets.Load].
func (s *Secrets) Follow(changed func(*auth.HS256)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.followers = append(s.followers, changed)
	changed(s.Signer())
}

// Trust makes the verifier accept the account tokens of a cluster, and the tokens of external issuers.
func (s *Secrets) Trust(cluster string, issuers []*auth.Issuer) {
	s.cluster, s.issuers = cluster, issuers
	s.updateVerifier()
}

func (s *Secrets) updateVerifier() {
	s.verifier.Use(&auth.Schemes{Own: s.Signer(), Cluster: s.cluster, Others: s.issuers})
}

// Signer returns the current token signer, which changes when the secret is reloaded.
func (s *Secrets) Signer() *auth.HS256 { return s.signer.Load() }

// Prover returns a [peer.Prover] for the current secret.
func (s *Secrets) Prover() peer.Prover { return s.Signer() }

// File returns the path of the signing secret, or "" if the secret did not come from a file.
func (s *Secrets) File() string { return s.file }

// SetKeyIDs computes the key IDs (fingerprints) of the signing secret and the accepted secrets. Nodes compare key IDs to detect different
// token settings, also while they wait for a cluster. A key ID reveals no more about a secret than a token does.
func (s *Secrets) SetKeyIDs(secret []byte, accepted ...[]byte) {
	var ids []string
	for _, secret := range append([][]byte{secret}, accepted...) {
		h := hmac.New(sha256.New, auth.Key(secret))
		h.Write([]byte("chatnode: the same secret and audience: " + s.audience)) // a hash never fails
		ids = append(ids, hex.EncodeToString(h.Sum(nil)[:4]))
	}
	s.keyIDs.Store(&ids)
}

// KeyIDs returns the key IDs of the signing secret and the accepted secrets, or nil if there is no secret yet.
func (s *Secrets) KeyIDs() []string {
	if ids := s.keyIDs.Load(); ids != nil {
		return *ids
	}
	return nil
}

// KeyID returns the key ID of the signing secret, or "" if there is none.
func (s *Secrets) KeyID() string {
	if ids := s.KeyIDs(); len(ids) > 0 {
		return ids[0]
	}
	return ""
}

// Weaknesses returns warnings about a questionable auth secret. Such a secret is still accepted, because existing
// clusters use it. The result `short` is set if the secret is too short, and the result `odd` is set if the secret's
// content looks unintended.
func Weaknesses(secret string) (short, odd error) {
	if n := len(secretfile.Word([]byte(secret))); secret != "" && n < auth.SecretBytesNew {
		short = fmt.Errorf("auth.secret: a secret of %d bytes is too easy to guess: "+
			"use at least %d (head -c 32 /dev/urandom | base64 > FILE)", n, auth.SecretBytesNew)
	}
	if doubt := secretfile.Doubt([]byte(secret)); doubt != "" {
		odd = errors.New("auth.secret: " + doubt)
	}
	return short, odd
}

// DevSecret returns the auth secret that is stored in a file. If the file does not exist, it generates a secret and stores it there.
func DevSecret(file string) (string, error) {
	b, err := os.ReadFile(file)
	if err == nil {
		return string(b), nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("read the dev node's auth secret: %w", err)
	}
	secret := datadir.RandomHex(32) + "\n"
	return secret, store.ReplaceFile(disk.OS, filepath.Dir(file), filepath.Base(file), []byte(secret))
}
