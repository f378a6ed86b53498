// Package spelling recognizes misspelled field names in requests.
package spelling

import (
	"slices"
	"strings"
)

var separators = strings.NewReplacer("_", "", "-", "")

func letters(name string) []rune { return []rune(separators.Replace(strings.ToLower(name))) }

// shortName is the length up to which most neighbors of a name are other words, such as "ip" for "id".
const shortName = 3

// Resembles reports whether name differs from field by the prefix "is", or by at most one edit or transposition. It ignores case,
// underscores and hyphens. A short field allows only a missing or doubled letter.
func Resembles(name, field string) bool {
	got, want := letters(name), letters(field)
	if slices.Equal(got, want) || string(got) == "is"+string(want) {
		return true
	}
	i := 0 // the first difference
	for i < min(len(got), len(want)) && got[i] == want[i] {
		i++
	}
	long := len(want) > shortName
	switch len(got) - len(want) {
	case -1:
		return slices.Equal(got[i:], want[i+1:])
	case 1:
		doubled := i > 0 && got[i] == got[i-1]
		return (long || doubled) && slices.Equal(got[i+1:], want[i:])
	case 0:
		if i+1 < len(got) && got[i] == want[i+1] && got[i+1] == want[i] {
			i++
		}
		return long && slices.Equal(got[i+1:], want[i+1:])
	}
	return false
}
