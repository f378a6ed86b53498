package user

import (
	"strings"
	"testing"
)

func TestSearchTextRestoresQuotesOfOperators(t *testing.T) {
	for args, want := range map[string]string{
		"in:Tea time|-hot water|green tea": `in:"Tea time" -"hot water" "green tea"`,
		"kettle|-broken":                   "kettle -broken",
		"rm -rf":                           `"rm -rf"`,
		`"in:ops"|from:me`:                 `"in:ops" from:me`,
		"in:tea has:link":                  "in:tea has:link",
		"in:#tea kettle":                   "in:#tea kettle",
		"in:@bob kettle":                   "in:@bob kettle",
	} {
		if got := searchText(strings.Split(args, "|")); got != want {
			t.Errorf("%s becomes %s, want %s", args, got, want)
		}
	}
}
