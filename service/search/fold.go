package search

import "golang.org/x/text/unicode/norm"

// Fold returns a text without case, accents and width, as a search compares it.
func Fold(text string) string {
	var out []byte
	for _, r := range norm.NFC.String(text) {
		if !ignored(r) {
			out = append(out, folded([]byte(string(r)))...)
		}
	}
	return string(out)
}
