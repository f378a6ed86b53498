package textfile

import (
	"encoding/csv"
	"iter"
	"strings"
	"unicode"
)

// Rows yields the line number and the cells of each row of a table that was typed or saved from a spreadsheet. It skips empty lines, and
// comments that begin with #.
func Rows(text []byte) iter.Seq2[int, []string] {
	return func(yield func(int, []string) bool) {
		number := 0
		for line := range strings.Lines(string(Lines(text))) {
			number++
			cells := cellsOf(line)
			if len(cells) == 0 || strings.HasPrefix(cells[0], "#") || strings.HasPrefix(line, "sep=") { // Excel's hint at the delimiter
				continue
			}
			if !yield(number, cells) {
				return
			}
		}
	}
}

// cellsOf returns the cells of a line that are not empty. They are separated by commas, semicolons, tabs or spaces, and may be quoted.
func cellsOf(line string) (cells []string) {
	row := strings.Fields(line)
	for _, delimiter := range ",;\t" {
		if strings.ContainsRune(line, delimiter) {
			r := csv.NewReader(strings.NewReader(line))
			r.Comma, r.LazyQuotes = delimiter, true
			row, _ = r.Read() // with lazy quotes, every line is valid
			break
		}
	}
	for _, cell := range row {
		cell = strings.TrimFunc(cell, func(r rune) bool { return r == '"' || unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
		if cell != "" {
			cells = append(cells, cell)
		}
	}
	return cells
}
