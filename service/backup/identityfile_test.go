package backup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
)

// An identity file was damaged on its way out of a password manager. The error names the damage, and never quotes the key.
func TestDamagedIdentityFileIsExplained(t *testing.T) {
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	key := identity.String()
	for want, content := range map[string]string{
		"it is empty":                     "",
		"has only comments":               "# created: today " + key,
		"the key on line 2 is incomplete": "# created: today\r\n" + key[:len(key)-3],
		"line 2 is a public key":          key + "\n" + identity.Recipient().String(),
		"line 1 is neither":               "Key: " + key,
		"U+200B":                          key + "\u200b\n",
		"a curly quote":                   "“" + key + "”",
	} {
		file := filepath.Join(t.TempDir(), "backup.key")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := new(Identities).Add(file); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), key[20:40]) {
			t.Errorf("got %v, want an error with %q and without the key", err, want)
		}
	}
	if err := new(Recipients).Add(identity.Recipient().String() + "\u200b"); err == nil || !strings.Contains(err.Error(), "U+200B") {
		t.Errorf("got %v, want an error that names the recipient's invisible character", err)
	}
}
