package tui

import (
	"strings"

	"github.com/clipperhouse/uax29/v2/graphemes"
	"golang.org/x/text/unicode/bidi"

	"github.com/chatnode/chatnode/chat"
)

// Name makes a name or a title safe within a line. One that runs right to left is isolated, or terminals that
// reorder text would draw the numbers behind it on its other side.
func Name(s string) string {
	s = chat.CleanName(s)
	if strings.ContainsFunc(s, rightToLeft) {
		return "\u2068" + s + "\u2069"
	}
	return s
}

func rightToLeft(r rune) bool {
	p, _ := bidi.LookupRune(r)
	return p.Class() == bidi.R || p.Class() == bidi.AL
}

// fitName is [Name] in exactly width cells. It cuts first, so that the isolation keeps its end.
func fitName(s string, width int) string { return fit(Name(fit(chat.CleanName(s), width)), width) }

// dropLast removes the last character as people see it: a whole flag, or a letter with its accents.
func dropLast(s string) string {
	last := 0
	for g := graphemes.FromString(s); g.Next(); {
		last = g.Start()
	}
	return s[:last]
}

// tabSign stands for a tab in the input, which would turn a real one into spaces.
const tabSign = "␉"

// pasted prepares a text for the input, which would also make two line breaks of one from Windows.
var pasted = strings.NewReplacer("\r\n", "\n", "\t", tabSign)
