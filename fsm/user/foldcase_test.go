package user

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"unicode"
	"unicode/utf8"
)

// A new version of Go may know more capital letters, which must not change the keys that the releases have stored.
func TestKeysIgnoreLaterUnicodeVersions(t *testing.T) {
	const released = "137590953b837f1ec8b7c02b3a0425d0789df789a59ad256e7a63416f9fc4c11"
	var all []rune
	for r := range unicode.MaxRune + 1 {
		if utf8.ValidRune(r) {
			all = append(all, r)
		}
	}
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(lowerForKey(string(all))))); got != released {
		t.Errorf("the lowercase forms have the hash %s: add the new capital letters of Unicode %s to laterCapitals", got, unicode.Version)
	}
}
