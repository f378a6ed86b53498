package slackmsg

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// joiner is the invisible word joiner. The Markdown of chatnode has no backslash escapes, so that paths and emoticons stay as they
// were typed. A joiner next to a sign has the same effect. It also lets a style start or end where clients would otherwise ignore
// the sign.
const joiner = "\u2060"

// blockStart matches a line of literal text that would start a quote, a heading, a bulleted list or the body of a table.
var blockStart = regexp.MustCompile(`^(?:>|\s*#+\s|\* |[\s:-]*\|[\s|:-]*$)`)

// write returns the document as plain text if it has no formatting, and as Markdown otherwise, in at most room characters.
func (d *document) write(room int) Result {
	r := d.result
	for i := range d.blocks {
		d.blocks[i].spans = normalize(d.blocks[i].spans)
	}
	if slices.ContainsFunc(d.blocks, block.formatted) {
		r.ContentType = "text/markdown"
	}
	var out strings.Builder
	for i, b := range d.blocks {
		lineBreak := "\n"
		switch {
		case i == 0:
			lineBreak = ""
		case b.gap && b.quoted && d.blocks[i-1].quoted:
			lineBreak = "\n>\n"
		case b.gap, d.blocks[i-1].kind == tableBlock:
			lineBreak = "\n\n"
		}
		text, cut := flatten(b.spans).text, false
		if r.ContentType != "" {
			text, cut = b.markdown(room)
		}
		text, tooLong := truncate(lineBreak+text, room)
		out.WriteString(text)
		room -= utf8.RuneCountInString(text)
		if cut || tooLong {
			r.Truncated = true
			break
		}
	}
	if r.Text = strings.TrimRightFunc(strings.TrimLeft(out.String(), "\n"), unicode.IsSpace); r.Text == "" {
		return Result{}
	}
	return r
}

// truncate shortens text to at most n characters, of which the last is an ellipsis.
func truncate(text string, n int) (_ string, cut bool) {
	switch {
	case utf8.RuneCountInString(text) <= n:
		return text, false
	case n < 1:
		return "", true
	}
	return string([]rune(text)[:n-1]) + "…", true
}

// normalize joins adjacent spans that have the same style, removes empty spans and detects URLs.
func normalize(spans []span) (out []span) {
	spans = slices.DeleteFunc(spans, func(s span) bool { return s.text == "" })
	for len(spans) > 0 {
		s, n := spans[0], 1
		for s.url == "" && n < len(spans) && spans[n].url == "" && spans[n].style == s.style {
			n++
		}
		s.text, spans = flatten(spans[:n]).text, spans[n:]
		out = append(out, detectLinks(s)...)
	}
	return slices.DeleteFunc(out, func(s span) bool { return s.text == "" })
}

func (b block) formatted() bool {
	for i, s := range b.spans {
		if s.style != 0 || s.needsMarkup(textAfter(b.spans, i)) {
			return true
		}
	}
	return b.kind != lineBlock || b.quoted || b.marker != ""
}

// textAfter returns the text of the span that follows the given one, as far as it matters for the end of a URL.
func textAfter(spans []span, i int) string {
	switch {
	case i+1 == len(spans):
		return ""
	case i+2 == len(spans) && spans[i+1].style == 0:
		return spans[i+1].text
	case spans[i+1].style == 0:
		return spans[i+1].text + "*" // unknown markup follows
	}
	return "*"
}

// markdown returns a block as Markdown. It shortens code to fit into the given number of characters, so that the fence is closed.
func (b block) markdown(room int) (text string, cut bool) {
	switch b.kind {
	case codeBlock:
		const fencesRunes = 16
		longest := fence + "``" // clients accept fences of 3 to 5 backticks
		text, cut = truncate(strings.ReplaceAll(b.text, longest, "````"+joiner+"`"+joiner), room-fencesRunes)
		delimiter := fence
		for len(delimiter) < len(longest) && strings.Contains(text, delimiter) {
			delimiter += "`"
		}
		return delimiter + "\n" + text + "\n" + delimiter, cut
	case markdownBlock:
		return b.text, false
	case tableBlock:
		return writeTable(b.rows), false
	}
	text = writeLine(b.spans)
	if b.marker == "" && blockStart.MatchString(text) || b.quoted && b.marker == "" && unicode.IsDigit(firstRune(text)) { // "> 5" is a comparison
		text = joiner + text
	}
	text = b.marker + text
	if b.quoted {
		text = strings.TrimSuffix("> "+text, " ")
	}
	return text, false
}

func writeTable(rows [][][]span) string {
	columns := 0
	for _, row := range rows {
		columns = max(columns, len(row))
	}
	var lines []string
	for _, row := range rows {
		cells := make([]string, columns)
		for i, cell := range row {
			cells[i] = strings.ReplaceAll(writeLine(normalize(cell)), "|", `\|`)
		}
		lines = append(lines, "| "+strings.Join(cells, " | ")+" |")
	}
	return strings.Join(slices.Insert(lines, 1, "|"+strings.Repeat(" --- |", columns)), "\n")
}
