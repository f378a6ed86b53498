package bench

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/bench/dataset"
)

// DatasetTexts returns the texts for the messages of a data set, from a file or, if the path is empty, from generated words. The messages
// reuse them, which is harmless as long as a storage block is unlikely to contain a text twice.
func DatasetTexts(path string, set dataset.Set) ([]string, error) {
	n := min(set.Messages, 32<<20/set.Characters)
	if path == "" {
		var words strings.Builder
		for l := newLanguage(set.Seed); words.Len() < n*(set.Characters+1); {
			if word := l.words[l.zipf.Uint64()]; word[0] < utf8.RuneSelf {
				words.WriteString(word)
			}
		}
		return cutTexts(strings.NewReader(words.String()), n, set.Characters)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	texts, err := cutTexts(f, n, set.Characters)
	const charactersMin = 1 << 20
	if err != nil && len(texts)*set.Characters < charactersMin {
		return nil, fmt.Errorf("the file must have at least %d characters of UTF-8 text: %w", charactersMin, err)
	}
	return texts, nil
}

// cutTexts splits the beginning of a UTF-8 text into n messages of the given number of characters. A run of spaces and control
// characters counts as one space. No passage is reused, because a duplicate would compress to almost nothing. If the text is too short, the
// error comes with the messages that it was enough for.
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
			return texts, fmt.Errorf(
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
