// Package pairfile reads the CSV files that pair one name of a user with another, as people type them or save them from a spreadsheet.
//
// A file without a header has exactly two columns. With a header, it may have a title and further columns. Whatever is ignored is reported,
// and a header that leaves the two columns in doubt is an error, because a wrong pair gives one person's history to another.
package pairfile

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/ops/spelling"
)

// titleLinesMax is how many lines may precede the header.
const titleLinesMax = 20

// Layout describes the two columns of a kind of file.
type Layout struct {
	Header   string              // a header that is always understood, for errors
	Headings [2][]*regexp.Regexp // the headings that identify each column, best first
	Generic  *regexp.Regexp      // the headings that either column may have

	IsHeader func(first, second string) bool // recognizes the header of a file that has no other columns
	IsPair   func(cells []string) bool       // reports whether a row names a user, and therefore is no title
}

// Headings compiles patterns that match a whole heading in any letter case. A space stands for any separator, or none.
func Headings(patterns ...string) (all []*regexp.Regexp) {
	for _, pattern := range patterns {
		all = append(all, regexp.MustCompile(`(?i)^(`+strings.ReplaceAll(pattern, " ", `[\s_-]*`)+`)$`))
	}
	return all
}

// Row is a row below the header. If it does not have two cells, the caller reports that.
type Row struct {
	Line  int
	Cells []string
}

// Read returns the rows of a file, and a sentence about each part that it has ignored. Comments begin with #.
func (f *Layout) Read(file []byte) (rows []Row, ignored []string, err error) {
	plain, err := textfile.Plain(file)
	if err != nil {
		return nil, nil, err
	}
	text := string(plain)
	lines := splitLines(text)
	at := f.findHeader(lines)
	if at < 0 {
		return typedRows(lines, false), nil, nil
	}
	for _, l := range lines[:at] {
		if !isBlank(l.cells) {
			ignored = append(ignored, fmt.Sprintf("ignored line %d, which is above the header: %.60q", l.number, strings.Join(filled(l.cells), " ")))
		}
	}
	header := lines[at]
	columns, err := f.chooseColumns(header.cells)
	if err != nil {
		return nil, nil, fmt.Errorf("line %d: %w", header.number, err)
	}
	if len(header.cells) == 2 || header.delimiter == 0 {
		return typedRows(lines[at+1:], columns[0] > columns[1]), ignored, nil
	}
	rows, others, err := tableRows(text[header.end:], header, columns)
	if len(others) > 0 {
		ignored = append(ignored, fmt.Sprintf("used the columns %.60q and %.60q, and ignored %s",
			header.cells[columns[0]], header.cells[columns[1]], strings.Join(others, ", ")))
	}
	return rows, ignored, err
}

// findHeader returns the index of the header, or -1. A title can resemble a header, so the last candidate before the first pair wins.
func (f *Layout) findHeader(lines []line) int {
	at := -1
	for i, l := range lines[:min(len(lines), titleLinesMax+1)] {
		cells := filled(l.cells)
		isTable := len(cells) > 2 && l.delimiter != 0
		switch {
		case isTable && cells[0] == "#" && f.countHeadings(cells) >= 2: // a column of row numbers
			at = i
		case isBlank(cells):
		case len(cells) == 2 && (f.IsHeader(cells[0], cells[1]) || f.isSwapped(cells[0], cells[1])):
			at = i
		case f.IsPair(cells):
			return at
		case isTable && f.countHeadings(cells) >= 2:
			at = i
		}
	}
	return at
}

func (f *Layout) identifies(column int, heading string) bool {
	return slices.ContainsFunc(f.Headings[column], func(r *regexp.Regexp) bool { return r.MatchString(heading) })
}

func (f *Layout) isSwapped(first, second string) bool {
	return f.identifies(1, first) && f.identifies(0, second)
}

func (f *Layout) countHeadings(cells []string) int {
	return len(indexes(cells, func(cell string) bool {
		return f.identifies(0, cell) || f.identifies(1, cell) || f.Generic.MatchString(cell)
	}))
}

func indexes(cells []string, match func(string) bool) (found []int) {
	for i, cell := range cells {
		if match(cell) {
			found = append(found, i)
		}
	}
	return found
}

// chooseColumns returns the positions of the two columns in a header.
func (f *Layout) chooseColumns(header []string) (columns [2]int, err error) {
	if named := indexes(header, func(cell string) bool { return cell != "" }); len(named) == 2 {
		if f.isSwapped(header[named[0]], header[named[1]]) {
			slices.Reverse(named)
		}
		return [2]int(named), nil
	}
	doubt := fmt.Errorf("cannot tell which two of the columns %.300q to use: name them %s", strings.Join(filled(header), ", "), f.Header)
	generic, guessed := indexes(header, f.Generic.MatchString), false
	for column, headings := range f.Headings {
		var found []int
		for i := 0; i < len(headings) && len(found) == 0; i++ {
			found = indexes(header, headings[i].MatchString)
		}
		if len(found) == 0 && len(generic) > 0 {
			found, generic, guessed = generic[:1], generic[1:], true
		}
		if len(found) != 1 {
			return columns, doubt
		}
		columns[column] = found[0]
	}
	if guessed && len(generic) > 0 {
		return columns, doubt
	}
	for i, heading := range header {
		if !slices.Contains(columns[:], i) && mayLimitAccess(heading) {
			return columns, fmt.Errorf("the column %.60q would have no effect, because this file cannot set rights or skip users: "+
				"remove the column, and the lines that must not apply", heading)
		}
	}
	return columns, nil
}

// accessWords are those with which someone would try to limit a user's access.
var accessWords = strings.Fields(`guest admin administrator role disabled disable active inactive activated deactivated activation deactivation
	restrict restricted restriction access permission skip skipped exclude excluded exclusion`)

// mayLimitAccess reports whether a heading has one of the [accessWords], also misspelled or in the plural.
func mayLimitAccess(heading string) bool {
	for word := range strings.FieldsFuncSeq(heading, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if slices.ContainsFunc(accessWords, func(known string) bool { return spelling.Resembles(word, known) }) {
			return true
		}
	}
	return false
}

// typedRows returns the rows of a file that has only the two columns.
func typedRows(lines []line, swapped bool) (rows []Row) {
	for _, l := range lines {
		if cells := filled(l.cells); !isBlank(cells) {
			if swapped {
				slices.Reverse(cells)
			}
			rows = append(rows, Row{l.number, cells})
		}
	}
	return rows
}

// tableRows picks two columns from the text below a header, and names the others. Their cells may contain any delimiter, and line breaks.
func tableRows(text string, header line, columns [2]int) (rows []Row, others []string, err error) {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord, r.TrimLeadingSpace = header.delimiter, -1, header.delimiter != '\t'
	hasValues := make([]bool, len(header.cells))
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if wrong, ok := errors.AsType[*csv.ParseError](err); ok {
			return nil, nil, fmt.Errorf("line %d: %w: put the cell in quotes, and double the quotes in it", header.number+wrong.StartLine, wrong.Err)
		}
		trim(cells)
		if isBlank(cells) {
			continue
		}
		number, _ := r.FieldPos(0)
		number += header.number
		cells = append(cells, make([]string, max(len(header.cells)-len(cells), 0))...)
		if len(filled(cells[len(header.cells):])) > 0 {
			return nil, nil, fmt.Errorf("line %d has more columns than the header: put a cell that contains %q in quotes", number, header.delimiter)
		}
		for i := range hasValues {
			hasValues[i] = hasValues[i] || cells[i] != ""
		}
		for _, i := range columns {
			if cells[i] == "" {
				return nil, nil, fmt.Errorf("line %d has nothing in the column %.60q: fill it in, or delete the line", number, header.cells[i])
			}
		}
		rows = append(rows, Row{number, []string{cells[columns[0]], cells[columns[1]]}})
	}
	for i, heading := range header.cells {
		switch {
		case slices.Contains(columns[:], i):
		case heading != "":
			others = append(others, fmt.Sprintf("%.60q", heading))
		case hasValues[i]:
			others = append(others, fmt.Sprint("column ", i+1))
		}
	}
	return rows, others, nil
}
