package search

import "golang.org/x/text/unicode/norm"

// Fold normalizes text as search does, by removing differences in case, accents and character width.
func Fold(text string) string {
	var out []byte
	for _, r := range norm.NFC.String(text) {
		if !ignored(r) {
			out = append(out, folded([]byte(string(r)))...)
		}
	}
	return string(out)
}
