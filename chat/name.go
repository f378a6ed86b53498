package chat

import "strings"

// NameRunesMax is the maximum length of the display name of a user, device or contact, in Unicode code points.
const NameRunesMax = 100

// accentsMax is the maximum number of combining accents kept per letter. Taller stacks would overlap adjacent
// lines.
const accentsMax = 4

// runeRanges is a set of code points, given as inclusive ranges. The sets below are listed explicitly because
// package unicode changes between Go releases, and all replicas must clean a name in the same way.
type runeRanges [][2]rune

func (set runeRanges) has(r rune) bool {
	for _, span := range set {
		if span[0] <= r && r <= span[1] {
			return true
		}
	}
	return false
}

var (
	// White space, and the letters and symbols that are drawn as a gap.
	blankRunes = runeRanges{
		{'\t', '\r'}, {' ', ' '}, {0x85, 0x85}, {0xa0, 0xa0}, {0x115f, 0x1160}, {0x1680, 0x1680}, {0x2000, 0x200a}, {0x2028, 0x2029},
		{0x202f, 0x202f}, {0x205f, 0x205f}, {0x2800, 0x2800}, {0x3000, 0x3000}, {0x3164, 0x3164}, {0xffa0, 0xffa0}, {0x1d159, 0x1d159},
	}
	// Control characters and Unicode's default-ignorable characters. They include every character that changes the
	// direction of text.
	invisibleRunes = runeRanges{
		{0, 0x1f}, {0x7f, 0x9f}, {0xad, 0xad}, {0x34f, 0x34f}, {0x61c, 0x61c}, {0x17b4, 0x17b5}, {0x180b, 0x180f}, {0x200b, 0x200f},
		{0x202a, 0x202e}, {0x2060, 0x206f}, {0xfe00, 0xfe0f}, {0xfeff, 0xfeff}, {0xfff0, 0xfffc}, {0x1bca0, 0x1bca3},
		{0x1d173, 0x1d17a}, {0xe0000, 0xe0fff},
	}
	accentRunes    = runeRanges{{0x300, 0x36f}, {0x483, 0x489}, {0x1ab0, 0x1aff}, {0x1dc0, 0x1dff}, {0x20d0, 0x20ff}, {0xfe20, 0xfe2f}}
	cursiveRunes   = runeRanges{{0x620, 0x8ff}, {0x1820, 0x18af}} // Arabic and its neighbours, Mongolian
	brahmicRunes   = runeRanges{{0x900, 0xdff}, {0x1000, 0x109f}, {0x1780, 0x17b3}, {0x17b6, 0x17ff}}
	ideographRunes = runeRanges{{0x3400, 0x9fff}, {0xf900, 0xfaff}, {0x20000, 0x3ffff}}
	pictureRunes   = runeRanges{
		{0xa9, 0xa9}, {0xae, 0xae}, {0x203c, 0x2049}, {0x2122, 0x27bf}, {0x2934, 0x2b55}, {0x3030, 0x303d}, {0x3297, 0x3299}, {0x1f000, 0x1faff},
	}
)

// CleanName normalizes a display name or title. It trims the name, collapses each run of white space into one
// space, and removes invisible characters except those that scripts and emoji require. It returns "" if no
// visible character remains.
//
// For valid UTF-8, the result is never longer than the input, and cleaning it again does not change it.
func CleanName(name string) string {
	var out []rune
	last, accents := ' ', 0
	in := []rune(name + " ") // the appended space ensures that another character follows the last one
	for i := 0; i < len(in)-1; i++ {
		r := in[i]
		keep := true
		switch {
		case blankRunes.has(r):
			r, keep = ' ', last != ' '
		case invisibleRunes.has(r):
			keep = shapesText(last, r, in[i+1])
		case accentRunes.has(r):
			accents++
			keep = last != ' ' && accents <= accentsMax
		default:
			accents = 0
		}
		if keep {
			tags := flagTags(r, in[i+1:])
			out = append(append(out, r), tags...)
			last = out[len(out)-1]
			i += len(tags)
		}
	}
	return strings.TrimSuffix(string(out), " ")
}

// OpaqueID reports whether a user ID looks machine-generated, such as "staff:8f2c1b9e-…", and is therefore not
// useful to show to people.
func OpaqueID(u UserID) bool {
	const opaqueLeast, chosenMax, digitsLeast = 20, 30, 2
	prefix := strings.IndexByte(string(u), ':') + 1
	local, digits := string(u[prefix:]), 0
	for _, c := range local {
		if '0' <= c && c <= '9' {
			digits++
		}
	}
	return len(local) >= opaqueLeast && (prefix > 0 || len(local) > chosenMax) && digits >= digitsLeast && !strings.Contains(local, "@")
}

// shapesText reports whether the invisible character r changes how its neighbours are drawn.
func shapesText(before, r, after rune) bool {
	const nonJoiner, joiner, asText, asEmoji, keycap = 0x200c, 0x200d, 0xfe0e, 0xfe0f, 0x20e3
	switch {
	case r == joiner && pictureRunes.has(after):
		return pictureRunes.has(before) || before == asEmoji || brahmicRunes.has(before)
	case r == joiner, r == nonJoiner: // Persian needs these joiners within words, and Malayalam also needs them at the end of a word
		return cursiveRunes.has(before) && cursiveRunes.has(after) || brahmicRunes.has(before)
	case r == asText, r == asEmoji:
		return pictureRunes.has(before) || after == keycap && strings.ContainsRune("0123456789#*", before)
	case 0x180b <= r && r <= 0x180f: // variants of Mongolian letters
		return 0x1820 <= before && before <= 0x18af
	case 0xfe00 <= r && r <= 0xfe02, 0xe0100 <= r && r <= 0xe01ef: // variants of ideographs, common in Japanese names
		return ideographRunes.has(before)
	}
	return false
}

// flagTags returns the Unicode tag characters at the start of `rest` if they turn the black flag emoji r into a
// regional flag, such as the flag of Wales.
func flagTags(r rune, rest []rune) []rune {
	const blackFlag, tagZero, tagZ, tagEnd, tagsMax = 0x1f3f4, 0xe0030, 0xe007a, 0xe007f, 7
	for n, tag := range rest {
		switch {
		case tag == tagEnd && n > 0:
			return rest[:n+1]
		case r != blackFlag, n == tagsMax, tag < tagZero, tag > tagZ:
			return nil
		}
	}
	return nil
}
