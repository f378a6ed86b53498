package user

import (
	"strings"
	"unicode"
)

// laterCapitals are the capital letters that Unicode has added since version 15, which the releases up to 0.8.0 use.
var laterCapitals = &unicode.RangeTable{
	R16: []unicode.Range16{
		{Lo: 0x1c89, Hi: 0x1c89, Stride: 1},
		{Lo: 0xa7cb, Hi: 0xa7cc, Stride: 1},
		{Lo: 0xa7ce, Hi: 0xa7ce, Stride: 1},
		{Lo: 0xa7d2, Hi: 0xa7d4, Stride: 2},
		{Lo: 0xa7da, Hi: 0xa7dc, Stride: 2},
	},
	R32: []unicode.Range32{
		{Lo: 0x10d50, Hi: 0x10d65, Stride: 1},
		{Lo: 0x16ea0, Hi: 0x16eb8, Stride: 1},
	},
}

// lowerForKey is [strings.ToLower] as of Unicode 15. Replicas that were built with different versions of Go must derive the same keys.
func lowerForKey(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(laterCapitals, r) {
			return r
		}
		return unicode.ToLower(r)
	}, text)
}
