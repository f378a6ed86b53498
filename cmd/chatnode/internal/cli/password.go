package cli

import (
	"errors"
	"strings"
	"unicode/utf8"
)

// CheckPassword rejects a password that was read in the wrong encoding.
func CheckPassword(password string) error {
	if !utf8.ValidString(password) {
		return errors.New("the password is not valid UTF-8 (it may be Latin-1 or Windows-1252): save the file as UTF-8, or set the terminal to UTF-8")
	}
	if strings.ContainsRune(password, 0) {
		return errors.New("the password contains a NUL byte (it may be UTF-32, or UTF-16 without a byte order mark): save the file as UTF-8")
	}
	return nil
}
