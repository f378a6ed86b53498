package bench

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"
)

// cutTexts splits the beginning of a UTF-8 text into n messages of the given number of characters. A run of spaces and control
// characters counts as one space. No passage is reused, because a duplicate would compress to almost nothing.
func cutTexts(r io.Reader, n, chars int) ([]string, error) {
	in := bufio.NewReader(r)
	if start, _ := in.Peek(3); bytes.Equal(start, []byte("\ufeff")) { // an error comes again below
		_, _ = in.Discard(len(start))
	}
	var texts []string
	var text strings.Builder
	for at, has, last := 0, 0, ' '; len(texts) < n; {
		c, size, err := in.ReadRune()
		switch {
		case errors.Is(err, io.EOF):
			return nil, fmt.Errorf(
				"the text is enough for %d messages of %d characters, but not for %d: use more text or fewer messages", len(texts), chars, n)
		case err != nil:
			return nil, err
		case c == 0 || c == utf8.RuneError && size == 1:
			return nil, fmt.Errorf("invalid UTF-8 at byte %d", at)
		case unicode.IsSpace(c) || unicode.IsControl(c):
			c = ' '
		}
		at += size
		if c == ' ' && last == ' ' {
			continue
		}
		text.WriteRune(c)
		last, has = c, has+1
		if has == chars {
			texts = append(texts, text.String())
			text.Reset()
			has, last = 0, ' '
		}
	}
	return texts, nil
}
