package backup

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

// Recipients are the age public keys for which a backup is encrypted. Any one of the matching secret keys can decrypt it.
type Recipients []age.Recipient

// Identities are the age secret keys used to decrypt a backup.
type Identities []age.Identity

// recipientsMax limits the number of recipients, and with it the header size of each encrypted object.
const recipientsMax = 16

// Add adds a public key, or all public keys in a file. Its errors avoid quoting the key, because the user may have passed a
// secret key by mistake.
func (r *Recipients) Add(keyOrFile string) error {
	content := []byte(keyOrFile)
	if strings.Contains(strings.ToUpper(keyOrFile), "AGE-SECRET-KEY-") {
		return errors.New("the recipient is a secret key: pass the public key, which begins with age1")
	}
	if !strings.HasPrefix(keyOrFile, "age1") || strings.ContainsAny(keyOrFile, "./") {
		var err error
		if content, err = readText(keyOrFile); err != nil {
			return fmt.Errorf("the recipient is neither an age public key (age1…) nor a readable file of public keys: %w", err)
		}
	}
	more, err := age.ParseRecipients(bytes.NewReader(trimLines(content)))
	if err != nil {
		return fmt.Errorf("invalid recipient%s: expected age public keys (age1…), one per line; age-keygen -y prints the public key of a secret key",
			textfile.Suspect(content))
	}
	if *r = append(*r, more...); len(*r) > recipientsMax {
		return fmt.Errorf("too many recipients: a backup can have at most %d", recipientsMax)
	}
	_, err = age.Encrypt(io.Discard, *r...) // age rejects some combinations of key types
	return err
}

// Add adds the secret keys from an identity file in the format that age-keygen writes.
func (i *Identities) Add(file string) error {
	if strings.Contains(strings.ToUpper(file), "AGE-SECRET-KEY-") {
		return errors.New("pass the path of the identity file, not the secret key itself, which other users could see on the command line")
	}
	content, err := readText(file)
	if err != nil {
		return err
	}
	more, err := age.ParseIdentities(bytes.NewReader(trimLines(content)))
	if err != nil {
		return fmt.Errorf("%s is not an age identity file: %s; expected lines that begin with AGE-SECRET-KEY-, as written by age-keygen",
			file, identityFault(content))
	}
	*i = append(*i, more...)
	return nil
}

// identityFault returns the reason why age rejects an identity file. The library's own error may quote a key.
func identityFault(content []byte) string {
	number := 0
	for line := range strings.Lines(string(content)) {
		number++
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		switch _, err := age.ParseIdentities(strings.NewReader(line)); {
		case err == nil:
		case textfile.Unseen(line) != "":
			return fmt.Sprintf("line %d begins or ends with %s", number, textfile.Unseen(line))
		case strings.HasPrefix(line, "age1"):
			return fmt.Sprintf("line %d is a public key", number)
		case strings.HasPrefix(line, "AGE-SECRET-KEY-"):
			return fmt.Sprintf("the key on line %d is incomplete, mistyped or followed by other text", number)
		default:
			return fmt.Sprintf("line %d is neither a secret key nor a comment", number)
		}
	}
	return "it is empty, or has only comments"
}

// MarshalText encodes the secret keys as an identity file.
func (i Identities) MarshalText() (text []byte, _ error) {
	for _, key := range i {
		text = fmt.Appendln(text, key)
	}
	return text, nil
}

// UnmarshalText is the inverse of [Identities.MarshalText].
func (i *Identities) UnmarshalText(text []byte) (err error) {
	if len(text) == 0 {
		return nil
	}
	if *i, err = age.ParseIdentities(bytes.NewReader(text)); err != nil {
		return errors.New("the age private keys are malformed") // the library's error may quote a key
	}
	return nil
}

func readText(file string) ([]byte, error) {
	content, err := textfile.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if content, err = textfile.Plain(content); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return content, nil
}

func trimLines(content []byte) (out []byte) {
	for line := range bytes.Lines(content) {
		out = append(append(out, bytes.TrimSpace(line)...), '\n')
	}
	return out
}

// Key holds the salt from which attachment object names are derived, for one set of encryption recipients (age public keys). Without the
// salt, the names would reveal attachment hashes, and anyone who has a file could confirm that it was sent in this cluster. The salt also
// changes the names when the recipients change, so that attachments are encrypted again for the new recipients.
type Key struct {
	ID     string `json:"id"`     // a prefix of the salt's hash
	Sealed []byte `json:"sealed"` // the salt, encrypted
}

// salt is the HMAC key from which the object names of attachments are derived. It is nil for unencrypted backups.
type salt []byte

func (s salt) id() string {
	sum := sha256.Sum256(s)
	return hex.EncodeToString(sum[:8])
}

func (s salt) hide(sum []byte) []byte {
	if s == nil {
		return sum
	}
	mac := hmac.New(sha256.New, s)
	mac.Write(sum) // writing to a hash never fails
	return mac.Sum(nil)
}

// newKey derives the salt from the recipients' public keys, so that every run computes the same salt. The public keys are not
// stored in the repository.
func (p *Repository) newKey(cluster string) (*Key, salt, error) {
	if len(p.o.Recipients) == 0 {
		return nil, nil, nil
	}
	var keys []string
	for _, r := range p.o.Recipients {
		keys = append(keys, fmt.Sprint(r))
	}
	slices.Sort(keys)
	sum := sha256.Sum256([]byte("chatnode backup files\n" + cluster + "\n" + strings.Join(slices.Compact(keys), "\n")))
	s := salt(sum[:])
	sealed, err := p.encrypt(s)
	return &Key{ID: s.id(), Sealed: sealed}, s, err
}

// openKey decrypts and returns the salt of k, or nil if k is nil. Success shows that the configured secret keys can decrypt the backups
// that use k.
func (p *Repository) openKey(k *Key) (salt, error) {
	if k == nil {
		return nil, nil
	}
	if len(p.o.Identities) == 0 {
		return nil, newError(opRead, chat.Invalid, "the backups in %s are encrypted: pass the secret key file with --identity", p)
	}
	s, err := p.decrypt(k.Sealed)
	if err != nil || salt(s).id() != k.ID {
		return nil, newError(opRead, chat.Forbidden, "a backup in %s was encrypted for a different key: pass --identity once for each key that has been used", p)
	}
	return s, nil
}

// encrypting returns a writer that encrypts for the recipients. Without recipients, it passes data through unchanged.
func (p *Repository) encrypting(to io.Writer) (io.WriteCloser, error) {
	if len(p.o.Recipients) == 0 {
		return nopCloser{to}, nil
	}
	return age.Encrypt(to, p.o.Recipients...)
}

type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }

func (p *Repository) encrypt(plain []byte) ([]byte, error) {
	if len(p.o.Recipients) == 0 {
		return plain, nil
	}
	out := bytes.NewBuffer(make([]byte, 0, len(plain)+len(plain)/1024+4096))
	w, err := p.encrypting(out)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(plain)
	err = errors.Join(err, w.Close())
	return out.Bytes(), err
}

func (p *Repository) decrypting(from io.Reader) (io.Reader, error) {
	return age.Decrypt(from, p.o.Identities...)
}

func (p *Repository) decrypt(stored []byte) ([]byte, error) {
	r, err := p.decrypting(bytes.NewReader(stored))
	if err != nil {
		return nil, err
	}
	out := bytes.NewBuffer(make([]byte, 0, len(stored)+bytes.MinRead))
	_, err = out.ReadFrom(r)
	return out.Bytes(), err
}
