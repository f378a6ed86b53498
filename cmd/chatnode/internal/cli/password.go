package cli

import (
	"errors"
	"unicode/utf8"
)

// CheckPassword rejects a password that JSON cannot carry unchanged.
func CheckPassword(password string) error {
	if !utf8.ValidString(password) {
		return errors.New("the password is not valid UTF-8 (it may be Latin-1 or Windows-1252): save the file as UTF-8, or set the terminal to UTF-8")
	}
	return nil
}
