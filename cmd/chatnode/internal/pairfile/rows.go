package pairfile

import (
	"encoding/csv"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// line is a row whose cells were found without knowing the file's delimiter.
type line struct {
	number    int
	end       int  // the offset of the next line in the text
	delimiter rune // 0 if the cells are separated by spaces
	cells     []string
}

// filled returns the cells that are not empty.
func filled(cells []string) []string {
	return slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return cell == "" })
}

// isBlank reports whether a row is empty or a comment.
func isBlank(cells []string) bool {
	cells = filled(cells)
	return len(cells) == 0 || strings.HasPrefix(cells[0], "#")
}

var quoted = regexp.MustCompile(`"[^"]*"`)

// splitLines splits each line at its most frequent delimiter, so that a typed file may mix commas, semicolons, tabs and spaces.
func splitLines(text string) (lines []line) {
	var l line
	for text := range strings.Lines(text) {
		l = line{number: l.number + 1, end: l.end + len(text), cells: strings.Fields(text)}
		unquoted, most := quoted.ReplaceAllString(text, ""), 0
		for _, delimiter := range ",;\t" {
			if n := strings.Count(unquoted, string(delimiter)); n > most {
				l.delimiter, most = delimiter, n
			}
		}
		if l.delimiter != 0 {
			r := csv.NewReader(strings.NewReader(text))
			r.Comma, r.LazyQuotes = l.delimiter, true
			l.cells, _ = r.Read() // with lazy quotes, every line is valid
		}
		trim(l.cells)
		if !strings.HasPrefix(text, "sep=") { // Excel's hint at the delimiter
			lines = append(lines, l)
		}
	}
	return lines
}

func trim(cells []string) {
	for i, cell := range cells {
		cells[i] = strings.TrimFunc(cell, func(r rune) bool { return r == '"' || unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
	}
}
